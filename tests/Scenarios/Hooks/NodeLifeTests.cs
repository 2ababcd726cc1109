using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;
using Masterplan.Tests.Support;

namespace Masterplan.Scenarios.Hooks;

/// <summary>A hook hears of each node when it joins, and when a teardown deletes it.</summary>
public sealed class NodeLifeTests
{
    [Theory]
    [InlineData("worker-add", "after worker-2 join done")]
    [InlineData("apply", "after worker-2 join done")]
    [InlineData("masters", "after master-2 join done,after master-3 join done")]
    [InlineData("template", "after worker-2 join done")]
    [InlineData("worker-replace", "before worker-1 replacement,after worker-1 replacement done")]
    [InlineData("lost worker", "after worker-1 join done")]
    [InlineData("teardown", "before master-1 teardown,after master-1 teardown done,before worker-1 teardown,after worker-1 teardown done")]
    [Trait("Length", "long")]
    public async Task Hook_hears_of_each_machine_once_as_planned_with_its_address(string operation, string calls)
    {
        await using var stage = new Stage();
        var pager = await Pager.InstallAsync(stage);
        var command = await PrepareAsync(stage, operation);
        var before = await MachinesAsync(stage);

        var plan = (await stage.RunPlainAsync([.. command, "--dry-run", "--verbose"])).ShouldSucceed();
        (await stage.RunAsync(command)).ShouldSucceed();

        pager.Calls.ShouldBe(calls.Split(','), ignoreOrder: true);
        plan.Lines.Count(line => line.Text.Contains("hook 'pager'")).ShouldBe(pager.Calls.Count);
        var after = operation == "teardown" ? before : await MachinesAsync(stage);
        foreach (var (call, machine) in pager.Machines)
            machine.ShouldBe((call.StartsWith("before") ? before : after)[$"demo-{call.Split(' ')[1]}"], call);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("Configure", false)]
    [InlineData("LabelNodes", true)]
    [InlineData("the hook", false)]
    public async Task Hook_runs_once_after_a_crash_and_after_a_cancel(string moment, bool cancels)
    {
        await using var stage = new Stage();
        var pager = await Pager.InstallAsync(stage);
        var adding = stage.Start("worker-add", "demo", "--workers", "2");
        (await adding.NextAsync(line => moment == "the hook" ? pager.Calls.Count > 0 : line.Text.Contains($"\"{moment}\""))).ShouldNotBeNull();
        await adding.KillAsync();
        if (cancels)
            await stage.SucceedAsync($"runs cancel {(await RunsAsync(stage, "worker-add")).Single()}");

        await stage.SucceedAsync("worker-add demo --workers 2");
        await stage.SucceedAsync("bootstrap demo");

        pager.Calls.Distinct().ShouldBe(["after worker-2 join done"]);
        (await RunsAsync(stage, "pager")).ShouldHaveSingleItem();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Stored_hook_runs_at_no_new_moment_until_its_spec_asks()
    {
        await using var stage = new Stage();
        var pager = await Pager.InstallAsync(stage);
        stage.ChangeDatabase("""UPDATE Clusters SET Resolved = replace(Resolved, '"Events":["turn","join","teardown"],', '')""");

        (await stage.RunAsync("apply", "demo", "--spec", Pager.Spec(stage, Pager.Hook, workers: 2))).ShouldSucceed();
        pager.Calls.ShouldBeEmpty();

        var asking = Pager.Spec(stage, "{name: pager, after: pager, events: [join]}", workers: 3);
        (await stage.RunAsync("apply", "demo", "--spec", asking)).ShouldSucceed();
        await stage.SucceedAsync("worker-replace demo worker-1 --yes");
        pager.Calls.ShouldBe(["after worker-3 join done", "after worker-1 join done"]);
    }

    [Fact]
    public async Task Failed_hook_suspends_the_run_and_a_retry_runs_it_again()
    {
        await using var stage = new Stage();
        var pager = await Pager.InstallAsync(stage);
        pager.Refuses = _ => true;

        var run = (await stage.RunAsync("worker-add", "demo", "--workers", "2")).ShouldExitWith(3);
        run.Incidents.ShouldHaveSingleItem().ShouldContain("Hook 'pager' failed after the join of 'demo-worker-2'");

        pager.Refuses = _ => false;
        pager.Calls.Clear();
        await stage.SucceedAsync($"runs retry {run.Run}");
        pager.Calls.ShouldBe(["after worker-2 join done"]);
    }

    private static async Task<List<string>> RunsAsync(Stage stage, string workflow) =>
        [.. (await stage.RunAsync("runs")).Lines.Where(line => line["definition"] == workflow).Select(line => line["id"])];

    private static async Task<Dictionary<string, string>> MachinesAsync(Stage stage)
    {
        using var cloud = stage.Cloud();
        return (await cloud.Instances.ListAsync()).ToDictionary(instance => instance.Name, instance => $"{instance.PublicIp} {instance.Id}");
    }

    private static async Task<string[]> PrepareAsync(Stage stage, string operation)
    {
        if (operation == "lost worker")
            await stage.Own(new Portal(stage)).DeleteAsync("demo-worker-1");
        if (operation == "template")
            await Runbooks.Runbook.ImportAsync(stage, await File.ReadAllTextAsync(Repository.PathOf("runbooks", "add-one-worker.json")));

        return operation switch
        {
            "worker-add" => ["worker-add", "demo", "--workers", "2"],
            "apply" => ["apply", "demo", "--spec", Pager.Spec(stage, Pager.Hook, workers: 2)],
            "masters" => ["apply", "demo", "--spec", Pager.Spec(stage, Pager.Hook, masters: 3)],
            "template" => ["run", "add-one-worker", "demo"],
            "worker-replace" => ["worker-replace", "demo", "worker-1", "--yes"],
            "teardown" => ["teardown", "demo", "--yes"],
            _ => ["bootstrap", "demo"],
        };
    }
}
