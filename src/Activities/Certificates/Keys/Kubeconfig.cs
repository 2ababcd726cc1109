using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Keys;

internal static class Kubeconfig
{
    private const string Scopes = "--oidc-extra-scope=email, --oidc-extra-scope=groups";

    public static string Render(
        string cluster, string server, string authority, string user, IssuedCertificate certificate) =>
        Render([(cluster, server)], authority, user, certificate);

    /// <summary>Each server gets a context. The first is the current one.</summary>
    internal static string Render(
        List<(string Name, string Url)> servers, string authority, string user, IssuedCertificate certificate) =>
        Render(servers, authority, user, $"""
            client-certificate-data: {Base64(certificate.Certificate)}
            client-key-data: {Base64(certificate.PrivateKey)}
        """);

    /// <summary>kubectl needs the plugin oidc-login.</summary>
    public static string RenderSignIn(string cluster, string server, string authority, OidcSpec oidc) =>
        RenderSignIn([(cluster, server)], authority, oidc);

    internal static string RenderSignIn(
        List<(string Name, string Url)> servers, string authority, OidcSpec oidc) =>
        Render(servers, authority, "oidc", $"""
            exec:
              apiVersion: client.authentication.k8s.io/v1
              command: kubectl
              args: [oidc-login, get-token, {Provider(oidc)}, {Scopes}{Trust(oidc)}]
              interactiveMode: IfAvailable
        """);

    /// <summary>Makes kubectl reach every server through a proxy, such as that of `ssh -D` on a bastion.</summary>
    public static string WithProxy(string kubeconfig, string proxy)
    {
        if (!Uri.TryCreate(proxy, UriKind.Absolute, out var url) || url is not { Scheme: "socks5" or "http" or "https", Port: > 0 })
            throw new ConfigurationException("The kubeconfig", "proxy", "Write the proxy's address as socks5://127.0.0.1:1080.");

        const string Section = "\n  cluster:\n";
        return kubeconfig.Replace(Section, $"{Section}    proxy-url: {YamlText.Scalar(proxy)}\n", StringComparison.Ordinal);
    }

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
        List<(string Name, string Url)> servers, string authority, string user, string credentials)
    {
        var clusters = servers.Select(server => $"""
            - name: {YamlText.Scalar(server.Name)}
              cluster:
                certificate-authority-data: {Base64(authority)}
                server: {YamlText.Scalar(server.Url)}
            """);
        var contexts = servers.Select(server => $"""
            - name: {YamlText.Scalar($"{user}@{server.Name}")}
              context:
                cluster: {YamlText.Scalar(server.Name)}
                user: {YamlText.Scalar(user)}
            """);
        return $"""
            apiVersion: v1
            kind: Config
            clusters:
            {string.Join('\n', clusters)}
            users:
            - name: {YamlText.Scalar(user)}
              user:
            {credentials}
            contexts:
            {string.Join('\n', contexts)}
            current-context: {YamlText.Scalar($"{user}@{servers[0].Name}")}

            """;
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
