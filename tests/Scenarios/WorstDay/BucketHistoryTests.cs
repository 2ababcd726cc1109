using System.Text;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Operations.Runs;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.WorstDay;

public sealed class BucketHistoryTests : IAsyncDisposable
{
    private const string Folder = "backups/rehearsal/clusters/demo/backups/";
    private const string KeyFile = "/etc/kubernetes/encryption.yaml";

    private readonly Stage _stage = new();
    private readonly MemoryBucket _bucket = new();
    private readonly string _server;

    public BucketHistoryTests()
    {
        _server = _stage.Listen(_bucket.HandleAsync);
        _stage.Environment[BucketKey.IdSetting] = BucketServer.Key;
        _stage.Environment[BucketKey.SecretSetting] = BucketServer.Secret;
    }

    private IEnumerable<string> Copies =>
        from path in _bucket.Objects.Keys
        where path.EndsWith("/manifest", StringComparison.Ordinal)
        select path.Split('/')[^2];

    public ValueTask DisposeAsync() => _stage.DisposeAsync();

    [Fact]
    public async Task A_fetch_reads_behind_delete_markers_and_skips_damage()
    {
        await BuildAsync("keep: 7");
        var (good, damaged) = (await BackUpAsync(), await BackUpAsync());
        _bucket.Objects[$"{Folder}{damaged}/kubernetes/000000"] = [1];
        _bucket.KeepsVersions = true;
        foreach (var path in _bucket.Objects.Keys.ToList())
        {
            _bucket.Store(path, [2]);
            _bucket.Store(path, content: null);
        }

        _bucket.Denied = BucketRights.ListVersions;
        (await FetchOnNewHostAsync()).ShouldExitWith(2).Errors.ShouldContain("cannot list versions");
        _bucket.Denied = BucketRights.None;

        var fetched = (await FetchOnNewHostAsync()).ShouldSucceed().Summary;
        fetched["backup"].ShouldBe(good);
        fetched["notes"].ShouldContain($"Backup {damaged} was skipped");
        (await RunAsync("backup demo --verify")).Summary["warnings"].ShouldBe("[]");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task An_expired_copy_can_be_fetched_from_a_versioned_bucket_by_its_id()
    {
        _bucket.KeepsVersions = true;
        await BuildAsync("keep: 1");
        var (expired, newest) = (await BackUpAsync(), await BackUpAsync());
        Copies.ShouldBe([newest]);

        await RunAsync($"backup demo --fetch {_server}/backups/rehearsal --backup {expired}");

        (await LocalAsync()).ShouldBe([expired, newest]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_key_needs_neither_to_delete_nor_to_list_versions()
    {
        _bucket.Denied = BucketRights.Delete | BucketRights.ListVersions;
        await BuildAsync("keep: 1");
        string[] taken = [await BackUpAsync(), await BackUpAsync()];

        Copies.ShouldBe(taken);
        (await FetchOnNewHostAsync()).ShouldSucceed().Summary["backup"].ShouldBe(taken[1]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_refused_deletion_is_tried_again_after_a_day()
    {
        _bucket.Denied = BucketRights.Delete;
        await BuildAsync("keep: 1");
        var first = await BackUpAsync();
        var server = await _stage.ServeAsync(TestContext.Current.CancellationToken);
        (await server.RunAsync("backup", "demo")).ShouldSucceed();

        _bucket.Denied = BucketRights.None;
        (await server.RunAsync("backup", "demo")).ShouldSucceed();
        Copies.ShouldContain(first);

        _stage.Pass(TimeSpan.FromHours(25));
        (await server.RunAsync("backup", "demo")).ShouldSucceed();
        Copies.ShouldNotContain(first);
    }

    [Fact]
    public async Task Damaged_and_foreign_objects_are_named_and_stay()
    {
        await BuildAsync("keep: 1");
        var first = await BackUpAsync();
        string[] names = [$"{first}/infra/000000", $"{first}/notes", "readme", "20990101-000000-abcd/manifest"];
        Array.ForEach(names, name => _bucket.Objects[Folder + name] = [1]);
        var second = await BackUpAsync();

        var warnings = (await RunAsync("backup demo")).Summary["warnings"];

        names.ShouldAllBe(name => warnings.Contains(name) && _bucket.Objects[Folder + name].Length == 1);
        Copies.ShouldNotContain(second);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_copies_of_an_earlier_cluster_of_the_name_stay()
    {
        await BuildAsync("keep: 1");
        var earlier = await BackUpAsync();
        await RunAsync("teardown demo");
        await RunAsync($"bootstrap demo --spec {Spec("keep: 1")}");

        (await RunAsync("backup demo")).Summary["warnings"].ShouldContain("another cluster of this name");

        Copies.ShouldContain(earlier);
        var fetched = await RunAsync($"backup demo --fetch {_server}/backups/rehearsal --backup {earlier}");
        fetched.Summary["notes"].ShouldContain("earlier cluster");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_proven_backup_stays_until_the_next_drill_also_on_a_new_host()
    {
        await BuildAsync("keep: 1");
        var proven = await BackUpAsync();
        await RunAsync("backup demo --verify");
        var second = await BackUpAsync();
        (await LocalAsync()).ShouldBe([proven, second]);

        (await FetchOnNewHostAsync()).ShouldSucceed();
        var third = await BackUpAsync();
        Copies.ShouldBe([proven, third]);

        await RunAsync("backup demo --verify");
        var fourth = await BackUpAsync();
        Copies.ShouldBe([third, fourth]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Only_a_backup_deletes_others_and_the_plans_name_them()
    {
        await BuildAsync("keep: 3");
        string[] taken = [await BackUpAsync(), await BackUpAsync()];
        var apply = $"apply demo --spec {Spec("keep: 2")}";

        (await LossesAsync(apply.Replace("apply demo", "bootstrap demo"))).ShouldHaveSingleItem().ShouldContain(taken[0]);
        (await _stage.RunAsync(apply.Split(' '))).ShouldExitWith(2);
        await RunAsync($"{apply} --yes");
        (await LossesAsync("upgrade demo --to v1.37.1")).ShouldBeEmpty();
        await RunAsync("upgrade demo --to v1.37.1");
        await RunAsync("rollback demo");
        var before = await LocalAsync();
        Copies.Take(2).ShouldBe(taken);

        var losses = await LossesAsync("backup demo");
        await BackUpAsync();

        var gone = before.Except(await LocalAsync()).ToList();
        gone.Count.ShouldBe(3);
        gone.ShouldAllBe(id => losses.Contains($"Backup {id} is deleted."));
        gone.ShouldAllBe(id => losses.Contains($"The copy of backup {id} is deleted from bucket 'backups'."));
        Copies.ShouldBe(await LocalAsync());
    }

    [Fact]
    public async Task A_backup_needs_the_keys_of_most_masters()
    {
        await _stage.BootstrapAsync(masters: 3);
        await ReplaceKeyAsync("demo-master-1");
        var good = await BackUpAsync();
        await ReplaceKeyAsync("demo-master-3");

        _stage.Pass(TimeSpan.FromDays(1));
        await RunAsync("schedules run cluster-backup");
        var refused = (await _stage.RunAsync("backup", "demo")).ShouldExitWith(3);

        refused.Incidents.ShouldHaveSingleItem().ShouldContain("lacks an encryption key");
        (await LocalAsync()).ShouldBe([good]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Between_full_backups_the_schedule_saves_only_etcd_and_its_runs_expire()
    {
        var fields = "backup: {everyHours: 1, everyMinutes: 15, keep: 1, keepDaily: 0, keepWeekly: 0, volumes: [{namespace: '*'}]}";
        await _stage.BootstrapAsync(_stage.Spec(more: fields));
        await _stage.KubectlSucceedsAsync($"apply -f {_stage.Write(Workloads.Database)}");
        await _stage.KubectlSucceedsAsync("rollout status statefulset database");
        await using var records = _stage.Records;
        var taken = new List<EtcdBackup>();
        for (var firing = 0; firing < 6; firing++)
        {
            await RunAsync("schedules run cluster-backup");
            taken.Add((await records.Backups.NewestAsync("demo"))!);
            _stage.Pass(TimeSpan.FromMinutes(14));
        }

        taken.Select(backup => backup.Volumes is not null).ShouldBe([true, false, false, false, true, false]);
        (await LocalAsync()).ShouldBe([taken[4].Id, taken[5].Id]);
        using var cloud = _stage.Cloud();
        (await cloud.BlockStorage.ListSnapshotsAsync()).ShouldHaveSingleItem().Name.ShouldContain(taken[4].Id);
        var runs = new FrequentBackupRuns(records.Instances, records.Clusters, records.Backups);
        (await runs.ExpiredAsync(_stage.Clock.GetUtcNow(), CancellationToken.None)).Count.ShouldBe(4);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("https://sos-ch-gva-2.exo.io", true)]
    [InlineData("https://sos-ch-dk-2.exo.io", false)]
    public async Task Doctor_warns_of_a_bucket_in_the_zone_of_its_cluster(string endpoint, bool warns)
    {
        _stage.Environment[BucketKey.IdSetting] = _stage.Environment[BucketKey.SecretSetting] = null;
        var spec = _stage.Spec(more: $"backup: {{bucket: backups, endpoint: '{endpoint}'}}");

        var output = (await RunAsync($"doctor demo --spec {spec}")).Output;

        output.Contains("lost together", StringComparison.Ordinal).ShouldBe(warns);
    }

    private async Task ReplaceKeyAsync(string node)
    {
        var disk = (await _stage.MachineAsync(node)).Disk;
        var text = disk.ReadText(KeyFile)!;
        var secret = text.Substring(text.IndexOf("secret: ", StringComparison.Ordinal) + "secret: ".Length, 44);
        await using var door = await _stage.DoorAsync(node);
        var content = Encoding.UTF8.GetBytes(text.Replace(secret, EncryptionKey.First()[0].Secret));
        await door.UploadAsync([new(KeyFile, content, "0600")]);
    }

    private string Spec(string backup) => _stage.Spec(more: $$"""
        addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
        backup: {bucket: backups, endpoint: '{{_server}}', keepDaily: 0, keepWeekly: 0, {{backup}} }
        """);

    private async Task BuildAsync(string backup)
    {
        await _stage.BootstrapAsync();
        await RunAsync($"bootstrap demo --spec {Spec(backup)}");
    }

    private async Task<Ended> RunAsync(string line) => (await _stage.RunAsync(line.Split(' '))).ShouldSucceed();

    private async Task<List<string>> LossesAsync(string line) =>
        [.. (await RunAsync($"{line} --dry-run")).Texts("losses")];

    private async Task<string> BackUpAsync()
    {
        await RunAsync("backup demo");
        _stage.Pass(TimeSpan.FromMinutes(1));
        return (await LocalAsync())[^1];
    }

    private async Task<List<string>> LocalAsync()
    {
        await using var records = _stage.Records;
        return [.. (await records.Backups.ListAsync("demo")).Select(backup => backup.Id).Reverse()];
    }

    private Task<Ended> FetchOnNewHostAsync()
    {
        Array.ForEach(Directory.GetFiles(_stage.Data, "masterplan.db*"), File.Delete);
        return _stage.RunAsync("backup", "demo", "--fetch", $"{_server}/backups/rehearsal");
    }
}
