using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Files;

// Ports 80 and 443 lead to the ingress controller's NodePorts on the node's own address: nftables mode does not serve them on loopback.
internal static class HaproxyFiles
{
    public const string SocketFolder = "/run/haproxy";
    public const string Socket = $"{SocketFolder}/master.sock";

    private const string QuickStop =
        """
        # Its image stops it with SIGUSR1, which waits for open connections; the kubelet's never end.
            hard-stop-after 3s
        """;

    private const string SlowStop =
        """
        # After a reload, the old process serves its open connections for this long.
            hard-stop-after 1h
        """;

    /// <summary>On the node while haproxy has not read its files, so that a later step reloads it.</summary>
    public static NodeFile ReloadDue { get; } = TextFile.Readable($"{NodePaths.RestartsDue}/haproxy", "");

    public static bool Includes(NodeFile file) =>
        file.Path.StartsWith($"{NodePaths.Haproxy}/", StringComparison.Ordinal);

    private static string Defaults(string stop) =>
        $"""
        global
            log stdout format raw local0 info
            maxconn 20000
            # Where the node grants too few files for that many: serve fewer, not none.
            no strict-limits
            {stop}
            # It binds its ports as root, and serves as a user of its own.
            user haproxy
            group haproxy

        defaults
            mode tcp
            log global
            option dontlognull
            timeout connect 10s
            timeout client 30s
            timeout server 30s
            timeout tunnel 3600s
            timeout check 2s


        """;

    public static IEnumerable<NodeFile> Render(NodeContext context)
    {
        var path = $"{NodePaths.Haproxy}/haproxy.cfg";
        yield return TextFile.Readable($"{NodePaths.Haproxy}/kubernetes-ca.crt", context.Authorities[CertificateAuthorityName.Kubernetes]);
        yield return context.IngressToken is null ? TextFile.Readable(path, Config(context)) : TextFile.Secret(path, Config(context));
    }

    private static string Config(NodeContext context)
    {
        var port = context.Spec.Kubernetes.ApiPort;
        // The token travels in the PROXY header, as the connection's id.
        var (id, option) = context.IngressToken is { } token
            ? ($"\n    unique-id-format {Word(token)}", " proxy-v2-options unique-id")
            : ("", "");
        var (http, https) = (OwnSite(context, 80), OwnSite(context, 443));
        return Defaults(context.Spec.ReloadsHaproxy() ? SlowStop : QuickStop) + $"""
            frontend http
                bind 0.0.0.0:80{id}{http.Rule}
                default_backend ingress-http

            frontend https
                bind 0.0.0.0:443{id}{https.Rule}
                default_backend ingress-https

            frontend kubernetes-local
                bind 127.0.0.1:{port}
                timeout client 3600s
                default_backend kubernetes

            backend ingress-http
                server node {Word(context.Address)}:{IngressRules.HttpNodePort} send-proxy-v2{option}

            backend ingress-https
                server node {Word(context.Address)}:{IngressRules.HttpsNodePort} send-proxy-v2{option}

            backend kubernetes
                option httpchk GET /readyz
                http-check expect status 200
                # An API server that does not take a connection: ask the next one, before the checks have found out.
                option redispatch 1
                timeout connect 2s
                timeout server 3600s
                default-server inter 2s fall 2 rise 1
            {ApiServers(context)}
            {http.Backend}{https.Backend}
            """;
    }

    private static string ApiServers(NodeContext context) => string.Join('\n', context.Masters.Select(master =>
        $"    server {Word(master.Key)} {Word(master.Value)}:{context.Spec.Kubernetes.ApiPort} check check-ssl verify required "
            + $"ca-file {NodePaths.Haproxy}/kubernetes-ca.crt"));

    /// <summary>A pod's request to the elastic IP passes no health check, and this worker's own Traefik may be starting.</summary>
    private static (string Rule, string Backend) OwnSite(NodeContext context, int port)
    {
        if (context.IngressAddress is null || context.Spec.AddOns.Ingress != IngressRules.Traefik)
            return ("", "");

        var service = ServiceNetwork.ReadyWorkersAddress(context.Spec.Kubernetes.ServiceCidr);
        var rule = $"\n    use_backend own-site-{port} if {{ dst {Word(context.IngressAddress)} }}";
        return (rule, $"\nbackend own-site-{port}\n    server ready-workers {Word(service)}:{port}\n");
    }

    private static string Word(string value) => ConfigText.Word(value, "haproxy.cfg");
}
