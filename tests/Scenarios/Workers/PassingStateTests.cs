using Masterplan.Exoscale.BlockStorage;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Workers;

/// <summary>A run meets an instance between two lasting states, as after a crash of the host or a click in the portal.</summary>
[Trait("Length", "long")]
public sealed class PassingStateTests
{
    private const string AddOns = "coreDns: false, metricsServer: false, ingress: none, networkPolicies: false";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static MatrixTheoryData<string, string> Boots => new(["starting", "rebooting", "resetting"], ["demo-worker-1", "demo-master-2"]);

    [Theory]
    [MemberData(nameof(Boots))]
    public async Task A_repair_does_not_reboot_a_machine_that_is_booting(string state, string node)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(3, 2, $"addOns: {{{AddOns}, volumes: false}}\nrepair: {{masters: true}}"));
        using var drill = new RepairDrill(stage);
        await stage.HangAsync(node);
        await drill.UntilAsync(node, "Unknown");
        (await drill.CheckAsync()).ShouldSucceed();
        drill.Pass(minutes: 6);

        await ShouldLeaveTheBootAloneAsync(stage, node, state, "schedules", "run", "repair-check");

        await drill.UntilAsync(node, "True");
    }

    [Theory]
    [InlineData("starting")]
    [InlineData("rebooting")]
    [InlineData("resetting")]
    public async Task A_recovery_does_not_reboot_a_master_that_is_booting(string state)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        await stage.HangAsync("demo-master-2");

        await ShouldLeaveTheBootAloneAsync(stage, "demo-master-2", state, "recover", "demo");
    }

    [Theory]
    [InlineData("starting")]
    [InlineData("rebooting")]
    [InlineData("resetting")]
    [InlineData("migrating")]
    [InlineData("newer-than-the-client")]
    public async Task Volumes_are_detached_only_from_a_stopped_machine(string state)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(1, 1, $"addOns: {{{AddOns}, volumes: true}}"));
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(Workloads.Database)}");
        using var cloud = stage.Cloud();
        await stage.UntilAsync(async () => await cloud.BlockStorage.ListAsync(Token) is [{ State: VolumeState.Attached }]);
        await stage.ReportStateAsync("demo-worker-1", state);

        var plan = await stage.SucceedAsync("teardown demo --dry-run");
        using var teardown = stage.Start("teardown", "demo");
        await Task.Delay(TimeSpan.FromMinutes(2), stage.Clock, Token);
        await stage.ReportStateAsync("demo-worker-1", "running");

        var changes = await stage.ChangesAsync((await teardown.EndAsync()).ShouldSucceed().Run);
        foreach (var steps in new[] { plan.Steps().ToList(), [.. changes] })
        {
            steps.ShouldContain(step => step.Contains("Stopping instance"));
            steps.ShouldContain(step => step.Contains("Detaching volume"));
        }
    }

    /// <summary>The cloud calls the instance running a minute before its machine boots. The test's own reboot stands for that boot.</summary>
    private static async Task ShouldLeaveTheBootAloneAsync(Stage stage, string node, string state, params string[] command)
    {
        using var portal = new Portal(stage);
        var before = (await stage.MutationsAsync()).ByKind["instance"];
        await stage.ReportStateAsync(node, state);

        using var running = stage.Start(command);
        await Task.Delay(TimeSpan.FromMinutes(2), stage.Clock, Token);
        await stage.ReportStateAsync(node, "running");
        await Task.Delay(TimeSpan.FromMinutes(1), stage.Clock, Token);
        await portal.RebootAsync(node);

        (await running.EndAsync()).ShouldSucceed();
        (await stage.MutationsAsync()).ByKind["instance"].ShouldBe(before + 1);
    }
}
