using Masterplan.Activities.Etcd.Backups;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Rules;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.LostHosts;

public sealed class OldRecordsTests : IAsyncDisposable
{
    private const string Fetch = "backup demo --fetch";
    private const string NewKey = "certificates demo --rotate-encryption-key";

    private readonly Stage _stage = new();
    private readonly MemoryBucket _bucket = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _stage.DisposeAsync();

    [Fact]
    public async Task A_host_that_is_behind_says_so_and_changes_nothing_until_it_has_fetched()
    {
        await BuildWithBucketAsync();
        await ForgetAfterwardsAsync("rotate demo", "rotate demo --complete");
        var (mutations, objects) = ((await _stage.MutationsAsync()).Count, _bucket.Objects.ToList());

        var status = await _stage.StatusAsync();
        status["health"].ShouldBe("behind");
        status.Json.GetProperty("conditions").GetArrayLength().ShouldBe(1);
        (await _stage.RunAsync("doctor", "demo")).ShouldExitWith(15).Output.ShouldContain(Fetch);
        foreach (var command in new[] { "bootstrap", "plan", "backup", "teardown" })
            (await _stage.RunAsync(command, "demo")).ShouldExitWith(8).Errors.ShouldContain(Fetch);
        (await _stage.MutationsAsync()).Count.ShouldBe(mutations);
        _bucket.Objects.ToList().ShouldBe(objects);

        await _stage.SucceedAsync(Fetch);

        await ShouldBeAsync("healthy");
        await _stage.ShouldHaveNothingToDoAsync();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(NewKey, "newer encryption key")]
    [InlineData("upgrade demo --to v1.37.1", "run v1.37.1")]
    [InlineData("worker-replace demo demo-worker-1", "has a new machine")]
    [InlineData("worker-add demo --workers 2", "worker-add demo --workers 2")]
    public async Task Without_a_bucket_a_fetch_adopts_what_the_cluster_proves(string command, string note)
    {
        await _stage.BootstrapAsync(_stage.Spec(more: $"{Desk.Bare}\nnetwork: {{encryption: {EncryptionFor(command)}}}"));
        await ForgetAfterwardsAsync(command);
        await ShouldBeAsync("behind");

        var notes = (await _stage.SucceedAsync(Fetch)).Summary["notes"];

        notes.ShouldContain(note);
        notes.ShouldContain("cannot prove");
        await ShouldBeAsync("healthy");
        await _stage.SucceedAsync("bootstrap demo");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("worker-replace demo demo-worker-1")]
    [InlineData("worker-add demo --workers 2")]
    public async Task After_such_a_fetch_a_bootstrap_learns_the_keys_of_new_tunnels(string command)
    {
        await _stage.BootstrapAsync();
        await ForgetAfterwardsAsync(command);
        await _stage.SucceedAsync(Fetch);

        await _stage.SucceedAsync($"bootstrap demo --spec {_stage.Spec(workers: command.StartsWith("worker-add") ? 2 : 1)}");

        await ShouldBeAsync("healthy");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, 3)]
    [InlineData(3, 1)]
    public async Task A_fetch_adopts_the_number_of_masters(int before, int after)
    {
        await _stage.BootstrapAsync(masters: before);
        await ForgetAfterwardsAsync($"apply demo --yes --spec {_stage.Spec(masters: after)}");

        (await _stage.SucceedAsync(Fetch)).Summary["notes"].ShouldContain($"The spec has {after} now");

        await ShouldBeAsync("healthy");
        await _stage.SucceedAsync("bootstrap demo");
        await _stage.ShouldBeAsPlannedAsync();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("rotate demo")]
    [InlineData("rotate demo", "rotate demo --complete")]
    public async Task Lost_authorities_are_named_and_leave_the_newer_database_in_charge(params string[] commands)
    {
        await _stage.BootstrapAsync();
        var newer = await ForgetAfterwardsAsync(commands);

        (await _stage.RunAsync(Fetch.Split(' '))).ShouldExitWith(8).Errors.ShouldContain("newer CAs");

        await ShouldBeAsync("behind");
        Restore(newer);
        await ShouldBeAsync("healthy");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_copy_that_changes_a_cluster_first_outdates_the_other_and_its_runs()
    {
        await BuildWithBucketAsync();
        await _stage.DeployAsync("web", 1, budget: "maxUnavailable: 0");
        var run = (await _stage.RunAsync("worker-replace", "demo", "demo-worker-1")).ShouldExitWith(3).Run;
        await ForgetAfterwardsAsync($"runs cancel {run}", NewKey);

        (await _stage.SucceedAsync(Fetch)).Summary["cancelled"].ShouldContain(run);

        (await _stage.StatusAsync())["runs"].ShouldBe("[]");
        await ShouldBeAsync("healthy");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_fetch_cancels_an_outdated_run_after_the_other_copy_has_torn_the_cluster_down()
    {
        await _stage.BootstrapAsync();
        await _stage.DeployAsync("web", 1, budget: "maxUnavailable: 0");
        var run = (await _stage.RunAsync("worker-replace", "demo", "demo-worker-1")).ShouldExitWith(3).Run;
        var newer = await ForgetAfterwardsAsync($"runs cancel {run}", NewKey);
        (await _stage.RunAsync("runs", "retry", run)).ShouldExitWith(3).Output.ShouldContain(Fetch);
        var outdated = Copy();
        Restore(newer);
        await _stage.SucceedAsync("teardown demo");
        Restore(outdated);

        (await _stage.SucceedAsync(Fetch)).Summary["cancelled"].ShouldContain(run);

        await _stage.SucceedAsync("teardown demo");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_bucket_shows_the_generation_if_somebody_has_deleted_the_marks()
    {
        await BuildWithBucketAsync();
        await ForgetAfterwardsAsync(NewKey);
        using var cloud = _stage.Cloud();
        foreach (var mark in await MarksAsync())
            await cloud.AntiAffinityGroups.DeleteAsync(mark, Token);
        await _stage.UntilAsync(async () => await MarksAsync() is []);

        await ShouldBeAsync("behind");
        await _stage.SucceedAsync(Fetch);
        await _stage.SucceedAsync(NewKey);
        (await MarksAsync()).ShouldNotBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_forged_generation_in_the_bucket_stops_nothing_and_stays()
    {
        await BuildWithBucketAsync();
        var stem = _bucket.Objects.Keys.First(name => name.Contains("/records/"))[..^18];
        string[] forged = [$"{stem}999999999-aaaaaaaa", $"{stem}000000001-aaaaaaaa"];
        Array.ForEach(forged, name => _bucket.Objects[name] = [1]);

        await _stage.SucceedAsync(NewKey);

        (await _stage.SucceedAsync(Fetch)).Summary["notes"].ShouldContain("could not be decrypted");
        forged.ShouldBeSubsetOf(_bucket.Objects.Keys);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Records_of_a_deleted_cluster_do_not_touch_its_successor()
    {
        var spec = await BuildWithBucketAsync();
        await ForgetAfterwardsAsync("teardown demo", $"bootstrap demo --spec {spec}");

        (await _stage.RunAsync("teardown", "demo")).ShouldExitWith(8).Errors.ShouldContain("another cluster");

        await _stage.SucceedAsync(Fetch);
        await ShouldBeAsync("healthy");
    }

    private async Task<List<Guid>> MarksAsync()
    {
        using var cloud = _stage.Cloud();
        var groups = await cloud.AntiAffinityGroups.ListAsync(Token);
        return [.. groups.Where(group => group.Name.Contains("-records-")).Select(group => group.Id)];
    }

    /// <summary>The tunnels know a worker that the spec lacks, so their settings differ until a bootstrap has recorded it.</summary>
    private static string EncryptionFor(string command) => command.StartsWith("worker-add") ? "none" : "wireguard";

    private async Task ShouldBeAsync(string health)
    {
        var status = await _stage.StatusAsync();
        status["health"].ShouldBe(health, status["findings"]);
    }

    private async Task<string> BuildWithBucketAsync()
    {
        _stage.Environment[BucketKey.IdSetting] = BucketServer.Key;
        _stage.Environment[BucketKey.SecretSetting] = BucketServer.Secret;
        var spec = _stage.Spec(more: $$"""
            addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
            backup: {bucket: backups, endpoint: "{{_stage.Listen(_bucket.HandleAsync)}}"}
            """);
        await _stage.SucceedAsync($"bootstrap demo --spec {spec}");
        return spec;
    }

    /// <summary>Returns the newer database.</summary>
    private async Task<Dictionary<string, byte[]>> ForgetAfterwardsAsync(params string[] commands)
    {
        var older = Copy();
        foreach (var command in commands)
            await _stage.SucceedAsync(command);

        var newer = Copy();
        Restore(older);
        return newer;
    }

    private Dictionary<string, byte[]> Copy() => Files().ToDictionary(file => file, File.ReadAllBytes);

    private void Restore(Dictionary<string, byte[]> copy)
    {
        Array.ForEach(Files(), File.Delete);
        foreach (var (file, content) in copy)
            File.WriteAllBytes(file, content);
    }

    private string[] Files() => Directory.GetFiles(_stage.Data, "masterplan.db*");
}
