namespace Masterplan.Activities.Pki;

public static class Kubeconfig
{
    private const string Scopes = "--oidc-extra-scope=email, --oidc-extra-scope=groups";

    public static string Render(string cluster, string server, string authority, string user, IssuedCertificate certificate) =>
        Render(cluster, server, authority, user, $"""
            client-certificate-data: {Base64(certificate.Certificate)}
            client-key-data: {Base64(certificate.PrivateKey)}
        """);

    /// <summary>kubectl needs the plugin oidc-login.</summary>
    public static string RenderSignIn(string cluster, string server, string authority, OidcSpec oidc) =>
        Render(cluster, server, authority, "oidc", $"""
            exec:
              apiVersion: client.authentication.k8s.io/v1
              command: kubectl
              args: [oidc-login, get-token, '--oidc-issuer-url={oidc.Issuer}', '--oidc-client-id={oidc.ClientId}', {Scopes}{Trust(oidc)}]
              interactiveMode: IfAvailable
        """);

    private static string Trust(OidcSpec oidc) =>
        oidc.CertificateAuthority.Length == 0 ? "" : $", --certificate-authority-data={Base64(oidc.CertificateAuthority)}";

    private static string Render(string cluster, string server, string authority, string user, string credentials) =>
        $"""
        apiVersion: v1
        kind: Config
        clusters:
        - name: {cluster}
          cluster:
            certificate-authority-data: {Base64(authority)}
            server: {server}
        users:
        - name: {user}
          user:
        {credentials}
        contexts:
        - name: {user}@{cluster}
          context:
            cluster: {cluster}
            user: {user}
        current-context: {user}@{cluster}

        """;

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
