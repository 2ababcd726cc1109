using System.Security.Cryptography.X509Certificates;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Http;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes;
using Masterplan.Rehearsal.Nodes.Processes;

namespace Masterplan.Rehearsal.Kubernetes.Components;

internal sealed class Kubeconfig
{
    private readonly string _key = "";

    public Kubeconfig(FileView files, string path)
    {
        var config = Yaml.Parse(files.NeedText(path)) as JsonObject
            ?? throw new RefusalException($"error loading config file \"{path}\": not an object");
        var context = config.Items("contexts").FirstOrDefault(c => c.Text("name") == config.Text("current-context"))?["context"]
            ?? throw new RefusalException(
                $"invalid configuration: context was not found for specified context: {config.Text("current-context")}");
        var cluster = config.Items("clusters").FirstOrDefault(c => c.Text("name") == context.Text("cluster"))?["cluster"]
            ?? throw new RefusalException("invalid configuration: no cluster is set");
        var user = config.Items("users").FirstOrDefault(u => u.Text("name") == context.Text("user"))?["user"];
        Server = Uri.TryCreate(cluster.Text("server"), UriKind.Absolute, out var url) ? url
            : throw new RefusalException("invalid configuration: no server found for cluster");
        Roots = Trust.Pool(Encoding.UTF8.GetBytes(Pem(files, path, cluster, "certificate-authority")
            ?? throw new RefusalException("invalid configuration: no certificate authority")), path);
        if (Pem(files, path, user, "client-certificate") is not { } certificate)
            return;
        _key = Pem(files, path, user, "client-key") ?? throw new RefusalException("tls: private key missing for client certificate");
        Client = Trust.Identity(certificate, _key);
    }

    public Uri Server { get; }

    public X509Certificate2Collection Roots { get; }

    public X509Certificate2? Client { get; }

    public X509Certificate2? LoadClientWithKey() => Client is null ? null : Trust.Pair(Client.ExportCertificatePem(), _key);

    public (ApiServer? Server, UserInfo? User, string? Fault) Connect(SimulatedMachine from)
    {
        // A stopping server still holds its port. Its clients would connect again and again without a pause.
        if (from.World.Network.Connect<ApiServer>(from, Server.Host, Server.Port) is not { Stopping.IsCancellationRequested: false } api)
            return (null, null, $"dial tcp {Server.Authority}: connect: connection refused");
        if (!api.HasStorage)
            return (null, null, "the server is currently unable to handle the request");
        var (user, fault) = api.Handshake(Server.Host, Roots, Client);
        return user is null ? (null, null, fault) : (api, user, null);
    }

    private static string? Pem(FileView files, string path, JsonNode? node, string name)
    {
        if (node.Text(name + "-data") is { } data)
            return Encoding.UTF8.GetString(Convert.FromBase64String(data));
        if (node.Text(name) is not { } file)
            return null;
        var full = Path.GetFullPath(file, Path.GetDirectoryName(path)!);
        return name.EndsWith("key", StringComparison.Ordinal) ? files.NeedKey(full) : files.NeedText(full);
    }
}
