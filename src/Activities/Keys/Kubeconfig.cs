using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Pki;

public static class Kubeconfig
{
    private const string Scopes = "--oidc-extra-scope=email, --oidc-extra-scope=groups";

    public static string Render(
        string cluster, string server, string authority, string user, IssuedCertificate certificate) =>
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
              args: [oidc-login, get-token, {Provider(oidc)}, {Scopes}{Trust(oidc)}]
              interactiveMode: IfAvailable
        """);

    private static string Provider(OidcSpec oidc)
    {
        var issuer = YamlText.SingleQuoted($"--oidc-issuer-url={oidc.Issuer}");
        var client = YamlText.SingleQuoted($"--oidc-client-id={oidc.ClientId}");
        return $"{issuer}, {client}";
    }

    private static string Trust(OidcSpec oidc)
    {
        if (oidc.CertificateAuthority.Length == 0)
            return "";

        return $", --certificate-authority-data={Base64(oidc.CertificateAuthority)}";
    }

    private static string Render(
        string cluster, string server, string authority, string user, string credentials) =>
        $"""
        apiVersion: v1
        kind: Config
        clusters:
        - name: {YamlText.Scalar(cluster)}
          cluster:
            certificate-authority-data: {Base64(authority)}
            server: {YamlText.Scalar(server)}
        users:
        - name: {YamlText.Scalar(user)}
          user:
        {credentials}
        contexts:
        - name: {YamlText.Scalar($"{user}@{cluster}")}
          context:
            cluster: {YamlText.Scalar(cluster)}
            user: {YamlText.Scalar(user)}
        current-context: {YamlText.Scalar($"{user}@{cluster}")}

        """;

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
