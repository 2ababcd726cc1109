using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Composition;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Monitoring.Support;
using Masterplan.Runtime.Runs;
using Masterplan.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Masterplan.Host.Tests.Operations.Monitoring.Support;

public sealed class SupportBundleTests
{
    private const string Request = """
        {"cluster": "demo", "spec": "masters: {count: 1} # hidden-in-a-comment\nworkers: {count: 2}\naddOns: {coreDns: false, metricsServer: false, ingress: none}"}
        """;

    private static readonly string[] Planted =
    [
        "hidden-in-a-comment", "registry-pw", "chart-value-pw", "bucket-secret", "hook-token", "m@il-pw", "unknown-pw", "url-pw", "abcdefghijklmnop0123",
        "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJ4In0.c2ln",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_has_the_logs_of_every_node_that_answers_and_none_of_the_secrets_in_them()
    {
        var leak = new StringBuilder();
        await using var server = await TestServer.StartWithCloudAsync(replace: services => Leak(services, leak));
        var run = await BootstrapAsync(server);
        var needles = await PlantAsync(server, leak);

        using var refused = await server.SendAsync(HttpMethod.Get, "/api/clusters/demo/support-bundle", token: await server.TokenAsync(AccessRole.Operator));
        var files = await ReadBundleAsync(server);

        refused.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        files["nodes/demo-master-1/kubelet.service.log"].ShouldContain("end of the leak");
        files["nodes/demo-master-1/containers/kube-apiserver.log"].ShouldContain("end of the leak");
        files["nodes/demo-master-1/kubelet.service.log"].ShouldEndWith("-n 2000");
        files["nodes/demo-worker-1/kubelet.service.log"].ShouldEndWith("-n 500");
        files["nodes/demo-worker-1/flanneld.service.log"].ShouldContain(Redactor.Mark);
        files["missing.txt"].ShouldBe("The logs of demo-worker-2: It is away.\n");
        $"{JsonNode.Parse(files["spec.json"])!["workers"]!["count"]}".ShouldBe("2");
        $"{JsonNode.Parse(files["versions.json"])!["kubernetes"]}".ShouldBe("v1.36.8");
        files.Keys.ShouldContain(name => name.EndsWith($"cluster-bootstrap-{run}.json", StringComparison.Ordinal));
        var all = Encoding.UTF8.GetBytes(string.Join('\n', files.Values));
        needles.Where(needle => all.AsSpan().IndexOf(needle) >= 0).Select(Encoding.UTF8.GetString).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("pod=\"kube-system/kube-apiserver-demo-master-1\" containerID=\"5f1c0e6a3b7d49c28e0f5a1b6c7d8e9f0a1b2c3d4e5f60718293a4b5c6d7e8f9\"")]
    [InlineData("open /etc/kubernetes/pki/etcd/healthcheck-client.key: no such file or directory")]
    [InlineData("Get \"https://127.0.0.1:6443/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/demo?timeout=10s\": EOF")]
    public void Ordinary_lines_stay_readable(string line) => new Redactor([]).Clean(line).ShouldBe(line);

    [Fact]
    public void Address_loses_its_query() =>
        new Redactor([]).Clean("https://shop.example.org/healthz?k=abc&b=c").ShouldBe("https://shop.example.org/healthz?[redacted]");

    private static void Leak(IServiceCollection services, StringBuilder leak)
    {
        var real = services.Single(service => service.ServiceType == typeof(INodeConnector));
        services.Replace(ServiceDescriptor.Singleton<INodeConnector>(provider => new LeakingNodes(
            (INodeConnector)(real.ImplementationFactory?.Invoke(provider) ?? ActivatorUtilities.CreateInstance(provider, real.ImplementationType!)), leak)));
        services.AddSingleton(new BucketKey("bucket-id", "bucket-secret"));
    }

    private static async Task<string> BootstrapAsync(TestServer server)
    {
        using var answer = await server.SendAsync(HttpMethod.Post, "/workflows/cluster-bootstrap", Request, await server.TokenAsync(AccessRole.Operator));
        var run = $"{JsonNode.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Token))!["run"]}";
        await server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run, Token);
        return run;
    }

    /// <summary>Lets every log contain every secret, as stored and as plain text. Returns the forms to look for.</summary>
    private static async Task<List<byte[]>> PlantAsync(TestServer server, StringBuilder leak)
    {
        var login = new RegistryLogin("ci", "registry-pw");
        server.Services.GetRequiredService<ClusterSecrets>().SaveRegistryLogin("demo", "mirror.example.org", login);
        server.Services.GetRequiredService<ClusterSecrets>().SaveOwn("demo", "admin", "chart-value-pw");
        var channels = server.Services.GetRequiredService<NotificationChannels>();
        channels.Add(new("chat", "slack", "https://example.org/hook-token"));
        channels.Add(new("mail", "mail", "smtp://ops:m%40il-pw@example.org") { From = "a@example.org", To = ["b@example.org"] });
        var store = server.Services.GetRequiredService<ISecretStore>();
        // A random key may begin like JSON, but is no text.
        var texts = store.List("").Select(name => store.Read(name)!).Where(bytes => System.Text.Unicode.Utf8.IsValid(bytes));
        var stored = texts.Select(bytes => Encoding.UTF8.GetString(bytes)).Where(json => json[0] is '{' or '[' or '"').ToList();
        string[] others = [server.Services.GetRequiredService<CloudEndpoint>().ApiSecret, await server.Accounts.AddKeyAsync("ci", AccessRole.Admin), login.Encoded()];

        stored.Count.ShouldBeGreaterThan(10);
        foreach (var json in stored)
            leak.AppendLine(json).AppendJoin('\n', Needles.Strings(System.Text.Json.JsonSerializer.Deserialize<System.Text.Json.JsonElement>(json))).AppendLine();
        leak.AppendLine($"{others[0]} Authorization: ApiKey {others[1]} {{\"auth\": \"{others[2]}\"}} bucket-secret m@il-pw password=unknown-pw");
        leak.AppendLine($"postgres://user:url-pw@db/x Bearer abcdefghijklmnop0123 {Planted[^1]}").AppendLine("- end of the leak");
        return [.. stored.SelectMany(Needles.Of), .. Planted.Concat(others).Select(Encoding.UTF8.GetBytes)];
    }

    private static async Task<Dictionary<string, string>> ReadBundleAsync(TestServer server)
    {
        using var answer = await server.SendAsync(HttpMethod.Get, "/api/clusters/demo/support-bundle", token: await server.TokenAsync(AccessRole.Admin));
        using var zip = new ZipArchive(await answer.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(Token));
        return zip.Entries.ToDictionary(entry => entry.FullName, entry => new StreamReader(entry.Open()).ReadToEnd());
    }

    /// <summary>Once the leak has a text, logs end with it and with their command, and the second worker is away.</summary>
    private sealed class LeakingNodes(INodeConnector real, StringBuilder leak) : INodeConnector
    {
        public async Task<INode> OpenAsync(NodeTarget target, CancellationToken cancellationToken = default)
        {
            if (leak.Length > 0 && target.Name == "demo-worker-2")
                throw new NodeException("It is away.", isTransient: true);
            return new LeakingNode(await real.OpenAsync(target, cancellationToken), leak.ToString());
        }
    }

    private sealed class LeakingNode(INode real, string leak) : INode
    {
        public string Name => real.Name;

        public async Task<CommandResult> RunAsync(NodeCommand command, CancellationToken cancellationToken = default)
        {
            var result = await real.RunAsync(command, cancellationToken);
            return command.Argv is ["journalctl", ..] or ["crictl", "logs", ..] ? result with { Output = $"{result.Output}{leak}{string.Join(' ', command.Argv)}" } : result;
        }

        public Task<IReadOnlyDictionary<string, FileFact>> InspectAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) =>
            real.InspectAsync(paths, cancellationToken);

        public Task UploadAsync(IReadOnlyCollection<NodeFile> files, CancellationToken cancellationToken = default) =>
            real.UploadAsync(files, cancellationToken);

        public Task<byte[]> ReadAsync(string path, long offset, int length, CancellationToken cancellationToken = default) =>
            real.ReadAsync(path, offset, length, cancellationToken);

        public Task WriteAsync(string path, long offset, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default) =>
            real.WriteAsync(path, offset, content, cancellationToken);

        public Task DeleteAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken = default) =>
            real.DeleteAsync(paths, cancellationToken);

        public Task<bool> FetchAsync(NodeArtifact artifact, CancellationToken cancellationToken = default) =>
            real.FetchAsync(artifact, cancellationToken);

        public ValueTask DisposeAsync() => real.DisposeAsync();
    }
}
