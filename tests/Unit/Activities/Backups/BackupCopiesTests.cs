using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Releases;
using Masterplan.Services;
using Masterplan.Tests.Support;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Tests.Backups;

/// <summary>Against a real S3 server.</summary>
[Trait("Needs", "system")]
public sealed class BackupCopiesTests(BackupCopiesTests.Server server) : IClassFixture<BackupCopiesTests.Server>
{
    private static readonly BucketKey Key = new(S3Server.Key, S3Server.Secret);
    private readonly EphemeralDataProtectionProvider _keys = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_new_host_gets_the_backup_with_all_that_the_cluster_needs()
    {
        using var bucket = await OpenAsync();
        await using var old = await StartAsync();
        var taken = await TakeAsync(old);
        await TakeAsync(old, isBeforeRestore: true);
        await CopiesOf(old).UpdateAsync(bucket, "demo", 7, Token);

        await using var host = await TestHost.StartAsync();
        host.Clock.AdjustTime(old.Clock.GetUtcNow());
        (await CopiesOf(host).FetchAsync(bucket, "demo", EtcdBackups.Latest, Token)).ShouldBe((taken.Id, true));
        (await CopiesOf(host).FetchAsync(bucket, "demo", EtcdBackups.Latest, Token)).ShouldBe((taken.Id, false));
        var backups = host.Services.GetRequiredService<EtcdBackups>();
        var fetched = await backups.FindAsync("demo", EtcdBackups.Latest, Token);
        fetched.Snapshots.ShouldBe(taken.Snapshots);
        backups.Read(fetched, EtcdCluster.Infra, 0).ShouldBe("part"u8.ToArray());
        (await host.Registry.PlanAsync("demo", Token)).Workers.Count.ShouldBe(5);
        var resolved = (await old.Registry.FindAsync("demo", Token))!.Resolved.ShouldNotBeNull();
        (await host.Registry.FindAsync("demo", Token))!.Resolved.ShouldBe(resolved);
        (await host.Registry.NodeAsync("demo", "demo-master-1", Token)).HostKey.ShouldBe("host key");
        (await host.Ledger.FindAsync("demo", ResourceKinds.Instance, "demo-master-1", Token)).ShouldNotBeNull().Address.ShouldBe("192.0.2.1");
        host.Secrets.SshKey("demo").ShouldBe(old.Secrets.SshKey("demo"));
    }

    [Fact]
    public async Task A_copy_that_was_interrupted_is_no_backup_and_is_continued()
    {
        using var bucket = await OpenAsync();
        await using var host = await StartAsync();
        var taken = await TakeAsync(host);
        await CopiesOf(host).UpdateAsync(bucket, "demo", 7, Token);
        foreach (var name in new[] { "manifest", "infra/000000" })
            await bucket.DeleteAsync($"clusters/demo/backups/{taken.Id}/{name}", Token);
        (await Should.ThrowAsync<ConfigurationException>(() => CopiesOf(host).FetchAsync(bucket, "demo", taken.Id, Token))).Message.ShouldContain("It has none of this cluster.");
        (await CopiesOf(host).UpdateAsync(bucket, "demo", 7, Token)).ShouldBe([taken.Id]);
        (await CopiesOf(host).UpdateAsync(bucket, "demo", 7, Token)).ShouldBeEmpty();
        (await CopiesOf(host).FetchAsync(bucket, "demo", taken.Id, Token)).ShouldBe((taken.Id, false));
    }

    [Fact]
    public async Task The_bucket_keeps_as_many_as_the_spec_says_and_what_this_host_does_not_know_counts()
    {
        using var bucket = await OpenAsync();
        await using var old = await StartAsync();
        await TakeAsync(old);
        var second = await TakeAsync(old);
        await CopiesOf(old).UpdateAsync(bucket, "demo", 7, Token);
        await using var host = await StartAsync();
        host.Clock.AdjustTime(old.Clock.GetUtcNow());
        var third = await TakeAsync(host);
        await CopiesOf(host).UpdateAsync(bucket, "demo", 2, Token);
        (await bucket.ListAsync("clusters/demo/backups/", Token)).Select(name => name.Split('/')[3]).Distinct().ShouldBe([second.Id, third.Id], ignoreOrder: true);
    }

    [Fact]
    public async Task Copy_of_format_1_brings_its_cluster_to_a_new_host()
    {
        var folder = Directory.CreateTempSubdirectory("masterplan-bucket-");
        var set = DataSet.Unpack(DataSet.Format1, folder.FullName);
        using var bucket = await OpenAsync();
        var copies = set.PathOf("bucket/rehearsal");
        foreach (var file in Directory.GetFiles(copies, "*", SearchOption.AllDirectories))
            await bucket.WriteAsync(Path.GetRelativePath(copies, file), await File.ReadAllBytesAsync(file, Token), Token);
        await using var host = await TestHost.StartAsync();
        host.Clock.AdjustTime(set.RecordedAt);

        var (id, isNew) = await CopiesOf(host, OldestKey.Protector(new(set.Keys))).FetchAsync(bucket, "demo", EtcdBackups.Latest, Token);

        isNew.ShouldBeTrue();
        var backups = host.Services.GetRequiredService<EtcdBackups>();
        var backup = await backups.FindAsync("demo", id, Token);
        backups.Read(backup, EtcdCluster.Infra, 0).LongLength.ShouldBe(backup.Snapshots.Single(snapshot => snapshot.Etcd == "infra").Size);
        (await host.Registry.PlanAsync("demo", Token)).Spec.Etcd.Version.ShouldBe("v3.6.17");
        host.Secrets.Missing("demo").ShouldBeEmpty();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Copy_of_a_newer_format_is_refused_by_name_and_neither_replaced_nor_deleted()
    {
        using var bucket = await OpenAsync();
        await using var host = await StartAsync();
        var taken = await TakeAsync(host);
        var name = $"clusters/demo/backups/{taken.Id}/manifest";
        var newer = _keys.CreateProtector("secrets", name).Protect("""{"Format": 99}"""u8.ToArray());
        await bucket.WriteAsync(name, newer, Token);

        var refusal = await Should.ThrowAsync<NewerCopyException>(() => CopiesOf(host).FetchAsync(bucket, "demo", EtcdBackups.Latest, Token));
        await CopiesOf(host).UpdateAsync(bucket, "demo", 1, Token);
        await TakeAsync(host);
        await CopiesOf(host).UpdateAsync(bucket, "demo", 1, Token);

        refusal.Message.ShouldContain($"Backup '{taken.Id}' in bucket '{bucket}' was written by a newer Masterplan: it has format 99");
        (await bucket.ReadAsync(name, Token)).ShouldBe(newer);
    }

    [Fact]
    public async Task A_versioned_bucket_returns_a_backup_that_was_overwritten_and_deleted()
    {
        var versioned = await server.One.CreateBucketAsync(Token);
        await server.One.KeepVersionsAsync(versioned, Token);
        using var bucket = new Bucket(new(new(server.One.Address), versioned), Key);
        await using var old = await StartAsync();
        var taken = await TakeAsync(old);
        await CopiesOf(old).UpdateAsync(bucket, "demo", 7, Token);
        foreach (var name in await bucket.ListAsync("", Token))
        {
            await bucket.WriteAsync(name, [1], Token);
            await bucket.DeleteAsync(name, Token);
        }

        await using var host = await TestHost.StartAsync();
        (await CopiesOf(host).FetchAsync(bucket, "demo", EtcdBackups.Latest, Token)).ShouldBe((taken.Id, true));

        host.Services.GetRequiredService<EtcdBackups>().Read(taken, EtcdCluster.Infra, 0).ShouldBe("part"u8.ToArray());
    }

    [Fact]
    public async Task Wrong_keys_and_buckets_are_named()
    {
        using var bucket = await OpenAsync();
        await using var host = await StartAsync();
        var taken = await TakeAsync(host);
        await CopiesOf(host).UpdateAsync(bucket, "demo", 7, Token);
        var other = new BackupCopies(host.Services.GetRequiredService<IDbContextFactory<ClusterDatabase>>(), host.Services.GetRequiredService<ISecretStore>(), host.Services.GetRequiredService<EtcdBackups>(), new EphemeralDataProtectionProvider().CreateProtector("secrets"), host.Clock);
        (await Should.ThrowAsync<SecretException>(() => other.FetchAsync(bucket, "demo", taken.Id, Token))).Message.ShouldContain("MASTERPLAN_KEYS");

        var address = new BucketAddress(new(server.One.Address), "missing");
        Should.Throw<BucketException>(() => new Bucket(address, null)).Message.ShouldContain("Set MASTERPLAN_BUCKET_KEY and MASTERPLAN_BUCKET_SECRET");
        using (var missing = new Bucket(address, Key))
            (await Should.ThrowAsync<BucketException>(() => missing.ListAsync("", Token))).Message.ShouldContain("(NoSuchBucket)");
        using (var refused = new Bucket(address, Key with { Secret = "wrong" }))
            (await Should.ThrowAsync<BucketException>(() => refused.ListAsync("", Token))).ShouldSatisfyAllConditions(fault => fault.IsTransient.ShouldBeFalse(), fault => fault.Message.ShouldContain("refused the key 'test:tester' (SignatureDoesNotMatch). Check MASTERPLAN_BUCKET_KEY"));
        using (var away = new Bucket(address with { Endpoint = new($"http://127.0.0.1:{ServerProcess.FreePort()}") }, Key))
            (await Should.ThrowAsync<BucketException>(() => away.ListAsync("", Token))).IsTransient.ShouldBeTrue();
    }

    [Theory]
    [InlineData("https://sos-ch-gva-2.exo.io/my-backups", "https://sos-ch-gva-2.exo.io/my-backups", "ch-gva-2")]
    [InlineData("https://s3.eu-central-1.amazonaws.com/b/", "https://s3.eu-central-1.amazonaws.com/b", "eu-central-1")]
    [InlineData("http://127.0.0.1:9000/b", "http://127.0.0.1:9000/b", "us-east-1")]
    [InlineData("https://sos-ch-gva-2.exo.io", null, null)]
    [InlineData("https://sos-ch-gva-2.exo.io/my/backups", null, null)]
    [InlineData("my-backups", null, null)]
    public void A_buckets_address_is_its_servers_and_its_name(string text, string? address, string? region)
    {
        var parsed = BucketAddress.Parse(text);
        parsed?.ToString().ShouldBe(address);
        parsed?.Region.ShouldBe(region);
        (parsed is null).ShouldBe(address is null);
    }

    [Fact]
    public void One_dated_by_a_clock_that_was_ahead_goes_first() =>
        BackupCopies.NewestFirst(["20261122-110000-5d41", "20261122-120400-5d41", "20270101-000000-5d41"], new(2026, 11, 22, 12, 0, 0, TimeSpan.Zero))
            .ShouldBe(["20261122-120400-5d41", "20261122-110000-5d41", "20270101-000000-5d41"]);

    private static async Task<TestHost> StartAsync()
    {
        var host = await TestHost.StartAsync();
        await host.Registry.AcceptAsync("demo", "workers: { count: 5 }", Token);
        await host.Registry.RememberAsync("demo", "demo-master-1", row => row.HostKey = "host key", Token);
        await host.Ledger.RecordAsync("demo", ResourceKinds.Instance, "demo-master-1", "run", "id", "192.0.2.1", cancellationToken: Token);
        host.Secrets.SshKey("demo");
        return host;
    }

    private static async Task<EtcdBackup> TakeAsync(TestHost host, bool isBeforeRestore = false)
    {
        host.Clock.Advance(TimeSpan.FromSeconds(1));
        var backups = host.Services.GetRequiredService<EtcdBackups>();
        var id = await backups.BeginAsync("demo", "5d41402a", "v1.36.8", isBeforeRestore, Token);
        foreach (var etcd in EtcdCluster.All)
            backups.Write("demo", id, etcd, 0, "part"u8.ToArray());
        await backups.CompleteAsync("demo", id, [.. EtcdCluster.All.Select(etcd => new EtcdSnapshot(etcd.Id, "demo-master-1", 40, 12, 4, "ab"))], Token);
        return await backups.FindAsync("demo", id, Token);
    }

    private BackupCopies CopiesOf(TestHost host, IDataProtector? protector = null) => new(
        host.Services.GetRequiredService<IDbContextFactory<ClusterDatabase>>(), host.Services.GetRequiredService<ISecretStore>(), host.Services.GetRequiredService<EtcdBackups>(), protector ?? _keys.CreateProtector("secrets"), host.Clock);

    private async Task<Bucket> OpenAsync() => new(new(new(server.One.Address), await server.One.CreateBucketAsync(Token)), Key);

    public sealed class Server : IAsyncLifetime
    {
        public S3Server One { get; private set; } = null!;

        public async ValueTask InitializeAsync() => One = await S3Server.StartAsync();

        public ValueTask DisposeAsync() => One.DisposeAsync();
    }
}
