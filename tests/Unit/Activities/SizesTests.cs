using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Ignition;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Tests;

/// <summary>The limits of clusters and specs in docs/reference/sizes.md, at each limit and just past it.</summary>
public sealed class SizesTests
{
    private const string WideNetwork = "network: {podCidr: 10.128.0.0/9}\n";

    [Theory]
    [InlineData("masters: {count: #}", 1, 0)]
    [InlineData("masters: {count: #}", 3, 4)]
    [InlineData("masters: {count: #}", 5, 6)]
    [InlineData(WideNetwork + "workers: {count: #}", 1000, 1001)]
    [InlineData(WideNetwork + "addOns: {autoscaler: 'example.org:8443'}\nworkers: {autoscale: {max: #}}", 1000, 1001)]
    [InlineData("masters: {count: 3}\nworkers: {count: #}", 253, 254)]
    [InlineData("workers: {kubelet: {maxPods: #}}", 253, 254)]
    [InlineData("kubernetes: {version: v1.#.0}", 35, 34)]
    [InlineData("etcd: {version: v3.7.4}\nkubernetes: {version: v1.#.0}", 38, 39)]
    [InlineData("workers: {diskGib: #}", 10, 9)]
    [InlineData("workers: {diskGib: #}", 51_200, 51_201)]
    [InlineData("network: {private: backend}\nworkers: {publicAddress: false, diskGib: #}", 13, 12)]
    [InlineData("maintenance: {maxUnavailable: #}", 100, 101)]
    [InlineData("maintenance: {maxSurge: #}", 100, 101)]
    [InlineData("maintenance: {extraReplicaMinutes: #}", 1, 0)]
    [InlineData("maintenance: {extraReplicaMinutes: #}", 45, 46)]
    [InlineData("maintenance: {workers: {minutes: #}}", 15, 14)]
    [InlineData("maintenance: {workers: {minutes: #}}", 1440, 1441)]
    [InlineData("backup: {keep: #, keepDaily: 0, keepWeekly: 0}", 100, 101)]
    [InlineData("backup: {everyHours: #}", 720, 721)]
    public void Number_in_a_spec(string spec, int limit, int past)
    {
        FaultOf(spec.Replace("#", $"{limit}")).ShouldBeNull();
        FaultOf(spec.Replace("#", $"{past}")).ShouldNotBeNull();
    }

    [Theory]
    [InlineData("workers", 5000, "a cluster may have 5000")]
    [InlineData("pools", 100, "at most 100 pools")]
    [InlineData("pool name", 20, "not a valid pool name")]
    [InlineData("characters", 262_144, "a spec may have 262144")]
    [InlineData("expanded characters", 262_144, "aliases expand the text")]
    [InlineData("keys and values", 10_000, "more than 10000 keys and values")]
    [InlineData("levels", 16, "deeper than 16 levels")]
    [InlineData("aliases", 20, "more than 20 aliases")]
    [InlineData("certificates", 200, "certificateAuthority")]
    public void Size_of_a_spec(string what, int limit, string fault)
    {
        FaultOf(SpecWith(what, limit)).ShouldBeNull();
        FaultOf(SpecWith(what, limit + 1)).ShouldNotBeNull().ShouldContain(fault);
    }

    [Fact]
    public void Name_of_a_cluster()
    {
        FaultOf("", new string('a', 40)).ShouldBeNull();
        FaultOf("", new string('a', 41)).ShouldNotBeNull().ShouldContain("not a valid cluster name");
    }

    [Fact]
    public void Errors_of_one_refusal()
    {
        static string? Refusal(int faults) => FaultOf($"access: {{apiCidrs: [{Many(faults, index => $"x{index}")}]}}");

        Refusal(100).ShouldNotBeNull().ShouldNotContain("not shown");
        Refusal(101).ShouldNotBeNull().ShouldContain("1 more faults are not shown");
    }

    [Fact]
    public void Instances_in_an_anti_affinity_group()
    {
        var plan = TestPlans.Plan("workers: {count: 9, antiAffinity: true}");

        plan.Node("demo-worker-8").AntiAffinityGroup.ShouldBe(plan.Node("demo-worker-1").AntiAffinityGroup);
        plan.Node("demo-worker-9").AntiAffinityGroup.ShouldNotBe(plan.Node("demo-worker-1").AntiAffinityGroup);
    }

    [Fact]
    public void User_data_of_a_node()
    {
        var plan = TestPlans.Plan("");
        string Render(int key) => IgnitionConfig.Render(plan, plan.Node("demo-worker-1"), new(1, 36, 5), new('k', key), checksums: null);
        var room = 24_573 - Render(0).Length;

        Render(room).Length.ShouldBe(24_573);
        Should.Throw<ConfigurationException>(() => Render(room + 1)).Message.ShouldContain("It has 24574 bytes");
    }

    [Fact]
    public async Task File_of_a_manifest()
    {
        static async Task<byte[]> DownloadAsync(int size)
        {
            var content = new byte[size];
            using var downloads = new PinnedDownloads(new Mirror(content));
            var checksum = Convert.ToHexStringLower(SHA256.HashData(content));
            return await downloads.ReadAsync("https://mirror.example.org/a", checksum, login: null, TestContext.Current.CancellationToken);
        }

        (await DownloadAsync(32 << 20)).Length.ShouldBe(32 << 20);
        (await Should.ThrowAsync<DownloadException>(DownloadAsync((32 << 20) + 1))).Message.ShouldContain("32 MiB");
    }

    [Fact]
    public async Task Stored_secret()
    {
        await using var host = await TestHost.StartAsync();
        var secrets = host.Services.GetRequiredService<ClusterSecrets>();

        secrets.SaveOwn("demo", "long", new('x', 262_144));

        Should.Throw<ConfigurationException>(() => secrets.SaveOwn("demo", "long", new('x', 262_145)));
        secrets.FindOwn("demo", "long")!.Length.ShouldBe(262_144);
    }

    /// <summary>etcd itself enforces the size.</summary>
    [Fact]
    public void Database_of_etcd()
    {
        const long FourFifths = (2L << 30) / 5 * 4;
        var health = new EtcdHealth(HasQuorum: true, AllHealthy: true, "", FourFifths, Leader: null);

        EtcdCluster.Quota.ShouldBe(2L << 30);
        (health.IsNearlyFull, (health with { Size = FourFifths + 1 }).IsNearlyFull).ShouldBe((false, true));
    }

    /// <summary>Other tests reach these limits with smaller values.</summary>
    [Fact]
    public void Defaults_of_timeouts()
    {
        var cloud = new ExoscaleOptions();
        TimeSpan[] commands = [NodeLimits.Command, NodeLimits.Restart, NodeLimits.Upload, NodeLimits.Download];

        (cloud.AttemptTimeout.TotalSeconds, cloud.MaxConcurrency, cloud.MaxRetries, cloud.MaxRetryDelay.TotalSeconds)
            .ShouldBe((60, 16, 4, 30));
        commands.Select(limit => limit.TotalMinutes).ShouldBe([1, 3, 5, 10]);
    }

    private static string SpecWith(string what, int size) => what switch
    {
        "workers" => $"{WideNetwork}workers: {{count: {size - 4500}}}\nworkerPools: [{Many(5, index => $"{{name: p{index}, count: 900}}")}]",
        "pools" => $"workerPools: [{Many(size, index => $"{{name: p{index}, count: 0}}")}]",
        "pool name" => $"workerPools: [{{name: {new string('p', size)}}}]",
        "characters" => new string('#', size),
        "expanded characters" => $"x-a: &a {new string('a', 100_000)}\nx-b: *a\nx-c: {new string('c', size - 200_009)}",
        "keys and values" => $"x-a: [{Many(size - 3, _ => "a")}]",
        "levels" => $"x-a: {new string('[', size - 1)}{new string(']', size - 1)}",
        "aliases" => $"x-a: &a a\nx-b: [{Many(size, _ => "*a")}]",
        _ => $"access: {{oidc: {{issuer: 'https://id.example.org', clientId: c, certificateAuthority: {Certificates(size)}}}}}",
    };

    private static string Certificates(int count)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
        return JsonSerializer.Serialize(string.Join('\n', Enumerable.Repeat(certificate.ExportCertificatePem(), count)));
    }

    private static string Many(int count, Func<int, string> item) => string.Join(", ", Enumerable.Range(0, count).Select(item));

    private static string? FaultOf(string spec, string name = "demo") => Record.Exception(() => ClusterSpecReader.Read(spec, name))?.Message;

    private sealed class Mirror(byte[] content) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new ByteArrayContent(content) });
    }
}
