using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Meetings;

/// <summary>Runs of a user's own workflows beside operations, and beside each other.</summary>
public sealed class UsersRunTests
{
    private const string Node = """
        "node": {"typeName": "String", "expression": {"type": "Input", "value": {"name": "Node", "type": "String"}}}
        """;

    private const string Lock = """
        {"id": "Lock", "type": "Masterplan.AcquireDisruptionLock",
         "purpose": {"typeName": "String", "expression": {"type": "Literal", "value": "a swap of disks"}}}
        """;

    private const string Pause = """
        {"id": "Pause", "type": "Elsa.Delay",
         "timeSpan": {"typeName": "TimeSpan", "expression": {"type": "Literal", "value": "00:25:00"}}}
        """;

    private const string Drain = $$"""{"id": "Drain", "type": "Masterplan.DrainNode", {{Node}} }""";
    private const string Uncordon = $$"""{"id": "Uncordon", "type": "Masterplan.UncordonNode", {{Node}} }""";

    [Fact]
    public async Task Drains_of_two_runs_stay_within_the_limit()
    {
        await using var stage = await StageAsync(Drain, Pause, Uncordon);
        await LeavePausingAsync(stage, "demo-worker-1");

        var second = (await stage.RunAsync(Swap("demo-worker-2"))).ShouldSucceed();

        second.Output.ShouldContain("waits for the return of");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_suspended_run_is_in_the_status_and_stops_no_repair()
    {
        await using var stage = await StageAsync(Lock, Drain, Uncordon);
        await stage.GuardAsync("demo-worker-1");
        var run = (await stage.RunAsync(Swap("demo-worker-1"))).ShouldExitWith(3).Run;
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        await drill.PowerOffAsync("demo-worker-2");
        await drill.UntilAsync("demo-worker-2", "Unknown");

        var status = (await stage.RunPlainAsync("status", "demo")).ShouldSucceed().Output;
        (await drill.CheckTwiceAsync()).ShouldSucceed();

        status.ShouldContain($"Suspended: Swap disks {run}");
        status.ShouldNotContain("--unlock");
        await drill.ExpectAsync("event", "Worker 'demo-worker-2' is back in service");
        (await stage.StatusOfAsync(run)).ShouldBe("suspended");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_worker_that_a_repair_starts_keeps_the_cordon_of_a_suspended_drain()
    {
        await using var stage = await StageAsync(Drain, Uncordon);
        await stage.GuardAsync("demo-worker-1");
        (await stage.RunAsync(Swap("demo-worker-1"))).ShouldExitWith(3);
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        await drill.PowerOffAsync("demo-worker-1");
        await drill.UntilAsync("demo-worker-1", "Unknown");

        (await drill.CheckTwiceAsync()).ShouldSucceed();

        await drill.ExpectAsync("event", "Worker 'demo-worker-1' is back in service");
        (await Applications.ReadAsync(stage, "node demo-worker-1", "spec.unschedulable")).ShouldBe("true");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_waiting_run_keeps_its_lock_and_a_failed_master_is_still_reported()
    {
        await using var stage = await StageAsync(masters: 3, Lock, Pause);
        var run = await LeavePausingAsync(stage, "demo-worker-1");
        using var drill = new RepairDrill(stage);
        await drill.ListenAsync();
        await drill.PowerOffAsync("demo-worker-1");
        await drill.PowerOffAsync("demo-master-3");
        await drill.UntilAsync("demo-worker-1", "Unknown");
        await drill.UntilAsync("demo-master-3", "Unknown");

        (await drill.CheckTwiceAsync()).ShouldSucceed();

        await drill.ExpectAsync("problem", "Master 'demo-master-3' is not Ready");
        (await stage.RunAsync("runs", "--cluster", "demo")).Output.ShouldNotContain("worker-repair");
        new Line((await stage.StatusAsync())["disruptionLock"])["owner"].ShouldBe(run);
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_rollback_cancels_a_suspended_run_that_holds_a_node()
    {
        await using var stage = await StageAsync(Lock, Drain, Uncordon);
        (await stage.RunAsync("upgrade", "demo", "--to", Meeting.Patch)).ShouldSucceed();
        await stage.GuardAsync("demo-worker-1");
        var run = (await stage.RunAsync(Swap("demo-worker-1"))).ShouldExitWith(3).Run;
        (await stage.KubectlAsync("delete", "pdb", "web")).ShouldSucceed();

        (await stage.RunAsync("rollback", "demo")).ShouldSucceed();

        (await stage.StatusOfAsync(run)).ShouldBe("cancelled");
        await stage.ShouldHaveVersionsAsync(Meeting.Old, Meeting.Old);
    }

    [Fact]
    [Trait("Needs", "time")]
    public async Task A_run_that_has_returned_its_node_holds_nothing()
    {
        await using var stage = await StageAsync(Drain, Uncordon, Pause);

        var run = await LeavePausingAsync(stage, "demo-worker-1");
        var second = (await stage.RunAsync(Swap("demo-worker-2"))).ShouldSucceed();

        second.Run.ShouldNotBe(run);
        second.Output.ShouldNotContain("waits for the return of");
    }

    private static string[] Swap(string node) => ["run", "swap", "demo", "--input", $"Node={node}"];

    private static Task<Stage> StageAsync(params string[] steps) => StageAsync(masters: 1, steps);

    private static async Task<Stage> StageAsync(int masters, params string[] steps)
    {
        var workflow = $$"""
            {"definitionId": "swap", "name": "Swap disks",
             "options": {"incidentStrategyType": "ContinueWithIncidentsStrategy"},
             "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Node", "type": "String"}],
             "root": {"id": "All", "type": "Elsa.Sequence", "activities": [{{string.Join(',', steps)}}]} }
            """;

        var stage = new Stage();
        await stage.BootstrapAsync(masters, workers: 2);
        await using var records = stage.Records;
        await records.Definitions.ImportAsync(workflow, TestContext.Current.CancellationToken);
        return stage;
    }

    private static async Task<string> LeavePausingAsync(Stage stage, string node)
    {
        using var running = stage.Start(Swap(node));
        var pause = await running.NextAsync(line => line["activity"] == "Pause");
        running.Stop();
        await running.EndAsync();
        return pause.ShouldNotBeNull()["run"];
    }
}
