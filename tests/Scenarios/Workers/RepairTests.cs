using System.IO.Compression;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Workers;

public sealed class RepairTests
{
    private const string Worker = "demo-worker-1";
    private const string Repaired = $"Worker '{Worker}' is back in service";
    private const string Failed = $"Worker '{Worker}' could not be repaired";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_powered_off_worker_is_started_and_reported_once()
    {
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage, workers: 2);
        var machine = await drill.InstanceAsync(Worker);
        await drill.PowerOffAsync(Worker);
        await drill.UntilAsync(Worker, "Unknown");

        (await drill.CheckTwiceAsync()).ShouldSucceed();

        (await drill.ExpectAsync("event", Repaired)).ShouldContain("was started");
        await drill.UntilAsync(Worker, "True");
        (await drill.InstanceAsync(Worker)).ShouldBe(machine);
        await drill.ExpectNothingMoreAsync();
        var bundle = Path.Combine(stage.Data, "bundle.zip");
        (await stage.RunAsync("support-bundle", "demo", "--output", bundle)).ShouldSucceed();
        await using var zip = await ZipFile.OpenReadAsync(bundle, Token);
        zip.Entries.ShouldContain(entry => entry.FullName.StartsWith("repairs/") && entry.FullName.EndsWith($"{Worker}/system.log") && entry.Length > 0);
    }

    [Theory]
    [InlineData(1, Failed)]
    [InlineData(2, "Too many workers of cluster 'demo' are not Ready")]
    [Trait("Needs", "system")]
    public async Task No_machine_is_touched_when_all_workers_have_lost_their_path_to_the_API(int count, string subject)
    {
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage, count);
        var workers = Enumerable.Range(1, count).Select(number => $"demo-worker-{number}").ToList();
        foreach (var worker in workers)
            await drill.CutPathAsync(worker);
        var before = (await stage.MutationsAsync()).WithoutGroups();

        (await drill.CheckTwiceAsync()).ShouldSucceed();
        (await drill.CheckAsync(minutesLater: 120)).ShouldSucceed();

        (await stage.MutationsAsync()).WithoutGroups().ShouldBe(before);
        await drill.ExpectAsync("problem", subject);
        foreach (var worker in workers)
            await drill.RestorePathAsync(worker);
        (await drill.CheckAsync()).ShouldSucceed();
        await drill.ExpectAsync("resolved", subject);
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_worker_that_fails_while_the_brake_holds_is_reported_too()
    {
        const string Braked = "Too many workers of cluster 'demo' are not Ready";
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage, workers: 3);
        await drill.CutPathAsync("demo-worker-1");
        await drill.CutPathAsync("demo-worker-2");
        (await drill.CheckTwiceAsync()).ShouldSucceed();
        (await drill.ExpectAsync("problem", Braked)).ShouldNotContain("demo-worker-3");

        await drill.CutPathAsync("demo-worker-3");
        (await drill.CheckAsync()).ShouldSucceed();

        (await drill.ExpectAsync("problem", Braked)).ShouldContain("demo-worker-3");
        await drill.ExpectNothingMoreAsync();
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_repair_that_suspends_is_cancelled_and_reported_and_an_hour_later_replaces_the_machine()
    {
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage, workers: 2);
        var (machine, instances) = (await drill.InstanceAsync(Worker), drill.Portal.Cloud.Instances);
        await drill.Portal.FinishAsync(await instances.AddProtectionAsync(machine, Token));
        await drill.CutPathAsync(Worker);

        (await drill.CheckTwiceAsync()).ShouldExitWith(3);
        (await TaintsAsync()).ShouldContain("out-of-service");
        (await stage.RunAsync("schedules", "run", "problem-check:Runs")).ShouldSucceed();
        await drill.CheckUntilNoRepairIsActiveAsync();

        (await drill.ExpectAsync("problem", Failed)).ShouldContain("protection");
        (await TaintsAsync()).ShouldNotContain("out-of-service");
        await drill.Portal.FinishAsync(await instances.RemoveProtectionAsync(machine, Token));
        (await drill.CheckAsync(minutesLater: 61)).ShouldSucceed();
        await drill.ExpectAsync("resolved", Failed);
        (await drill.InstanceAsync(Worker)).ShouldNotBe(machine);
        await drill.ExpectNothingMoreAsync();
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");

        async Task<string> TaintsAsync() => (await stage.KubectlAsync("get", "node", Worker, "-o", "jsonpath={.spec.taints}")).ShouldSucceed().Output;
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_failed_master_is_reported_beside_a_paused_repair()
    {
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage, workers: 2, masters: 3);
        await drill.CutPathAsync(Worker);
        (await drill.CheckAsync()).ShouldSucceed();
        drill.Pass(minutes: 6);
        using var check = stage.Start("schedules", "run", "repair-check");
        await stage.UntilAsync(async () => await RepairAsync() is not null);
        (await stage.RunAsync("runs", "pause", (await RepairAsync())!["id"])).ShouldExitWith(3);
        await check.EndAsync();
        await drill.PowerOffAsync("demo-master-3");
        await drill.UntilAsync("demo-master-3", "Unknown");

        (await drill.CheckTwiceAsync()).ShouldSucceed();

        await drill.ExpectAsync("problem", "A repair of cluster 'demo' is paused");
        await drill.ExpectAsync("problem", "Master 'demo-master-3' is not Ready");

        async Task<Line?> RepairAsync() => (await stage.RunAsync("runs", "--cluster", "demo")).Lines
            .FirstOrDefault(run => run["definition"] == "worker-repair");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_restart_of_the_kubelet_comes_first_and_the_daily_limit_holds()
    {
        const string Limit = "Cluster 'demo' has reached its limit of repairs";
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage, "repair: { perDay: 1 }");
        var before = (await stage.MutationsAsync()).WithoutGroups();

        await drill.StopKubeletAsync(Worker);
        (await drill.CheckTwiceAsync()).ShouldSucceed();
        (await drill.ExpectAsync("event", Repaired)).ShouldContain("kubelet was restarted");

        (await stage.KubectlAsync("delete", "node", Worker)).ShouldSucceed();
        (await drill.CheckTwiceAsync()).ShouldSucceed();
        await drill.ExpectAsync("problem", Limit);
        (await drill.CheckAsync(minutesLater: 24 * 60)).ShouldSucceed();
        await drill.ExpectAsync("resolved", Limit);
        (await drill.ExpectAsync("event", Repaired)).ShouldContain("no Node object");
        (await stage.MutationsAsync()).WithoutGroups().ShouldBe(before);
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_deleted_instance_is_replaced_only_after_the_freeze()
    {
        await using var stage = new Stage();
        var today = stage.Clock.GetUtcNow();
        using var drill = await BeginAsync(stage, $"maintenance: {{ freezes: [{today:yyyy-MM-dd}..{today.AddDays(1):yyyy-MM-dd}] }}");
        await drill.Portal.DeleteAsync(Worker);
        await drill.UntilAsync(Worker, "Unknown");

        (await drill.CheckTwiceAsync()).ShouldSucceed();
        (await drill.ExpectAsync("problem", Failed)).ShouldContain("maintenance.freezes");
        (await drill.Portal.Cloud.Instances.ListAsync(cancellationToken: Token)).ShouldNotContain(instance => instance.Name == Worker);

        (await drill.CheckAsync(minutesLater: 48 * 60)).ShouldSucceed();
        await drill.ExpectAsync("resolved", Failed);
        await drill.UntilAsync(Worker, "True");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_volume_follows_its_pod_before_the_broken_machine_is_deleted()
    {
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage, "", volumes: "true");
        (await stage.KubectlAsync("apply", "-f", stage.Write(Workloads.Database))).ShouldSucceed();
        var broken = await PlaceAsync();
        await drill.CutPathAsync(broken);

        (await drill.CheckTwiceAsync()).ShouldSucceed();

        var message = await drill.ExpectAsync("event", $"Worker '{broken}' is back in service");
        var changes = await stage.ChangesAsync(message.Split("runs show ")[1].Split('`')[0]);
        string[] order = ["kubelet", "Rebooting instance", "Stopping instance", "out of service", "database-0", "Deleting instance"];
        order.Select(part => changes.Index().First(change => change.Item.Contains(part)).Index).ShouldBeInOrder();
        changes.ShouldNotContain(change => change.Contains("Detaching volume"), "Kubernetes detaches it");
        var volume = (await drill.Portal.Cloud.BlockStorage.ListAsync(Token)).ShouldHaveSingleItem();
        (await PlaceAsync()).ShouldNotBe(broken);
        volume.Instance!.Id.ShouldBe(await drill.InstanceAsync(await PlaceAsync()));

        async Task<string> PlaceAsync()
        {
            (await stage.KubectlAsync("rollout", "status", "statefulset", "database", "--timeout=120s")).ShouldSucceed();
            return (await stage.KubectlAsync("get", "pod", "database-0", "-o", "jsonpath={.spec.nodeName}")).ShouldSucceed().Output;
        }
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Lost_masters_are_reported_with_their_command_and_left_alone()
    {
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage, workers: 1, masters: 3);
        await drill.PowerOffAsync("demo-master-3");
        await drill.UntilAsync("demo-master-3", "Unknown");

        (await drill.CheckTwiceAsync()).ShouldSucceed();
        (await drill.ExpectAsync("problem", "Master 'demo-master-3' is not Ready")).ShouldContain("master-replace demo demo-master-3");

        await drill.PowerOffAsync("demo-master-1");
        var before = (await stage.MutationsAsync()).WithoutGroups();
        (await drill.CheckTwiceAsync()).ShouldSucceed();
        (await drill.ExpectAsync("problem", "No API server of cluster 'demo' answers")).ShouldContain("masterplan recover demo");
        await drill.ExpectNothingMoreAsync();
        (await stage.MutationsAsync()).WithoutGroups().ShouldBe(before);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_repair_continues_after_kills_and_keeps_an_upgrade_out()
    {
        await using var stage = new Stage();
        using var drill = await BeginAsync(stage, workers: 2);
        var machine = await drill.InstanceAsync(Worker);
        await drill.CutPathAsync(Worker);
        (await drill.CheckAsync()).ShouldSucceed();
        drill.Pass(minutes: 6);
        (await stage.RunAsync("schedules", "pause", "repair-check")).ShouldSucceed();
        var remote = await stage.ServeAsync(Token);

        using var running = remote.Start("schedules", "run", "repair-check");
        foreach (var step in new[] { "TakeLock", "RestartKubelet", "Decide", "Stop", "DeleteInstance" })
        {
            await running.NextAsync(line => line.Event == "Completed" && line["activity"] == step);
            if (step == "TakeLock")
                (await remote.RunAsync("upgrade", "demo", "--to", "v1.36.9")).ToString().ShouldContain("worker-repair");
            await remote.RestartAsync(Token);
        }

        (await running.EndAsync()).ShouldSucceed();
        await remote.StopAsync();
        (await drill.ExpectAsync("event", Repaired)).ShouldContain("was replaced");
        (await drill.InstanceAsync(Worker)).ShouldNotBe(machine);
        await drill.ExpectNothingMoreAsync();
    }

    private static async Task<RepairDrill> BeginAsync(Stage stage, int workers, int masters = 1)
    {
        await stage.BootstrapAsync(masters, workers);
        return await ListenAsync(stage);
    }

    private static async Task<RepairDrill> BeginAsync(Stage stage, string more, string volumes = "false")
    {
        var addOns = $"addOns: {{ coreDns: false, metricsServer: false, ingress: none, volumes: {volumes}, networkPolicies: false }}";
        await stage.BootstrapAsync(stage.Spec(1, 2, $"{addOns}\n{more}"));
        return await ListenAsync(stage);
    }

    private static async Task<RepairDrill> ListenAsync(Stage stage)
    {
        var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        return drill;
    }
}
