using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Hooks;

[Trait("Length", "long")]
public sealed class HooksOfOperationsTests
{
    [Theory]
    [InlineData("upgrade demo --to v1.37.1", "upgrade", "master-1 worker-1 worker-2")]
    [InlineData("worker-replace demo worker-1 --yes", "replacement", "worker-1")]
    [InlineData("worker-remove demo --workers 1 --yes", "removal", "worker-2")]
    [InlineData("master-replace demo master-3 --yes", "replacement", "master-3")]
    [InlineData("master-remove demo --masters 1 --yes", "removal", "master-2 master-3")]
    public async Task One_entry_covers_an_operation_and_its_plan(string command, string reason, string nodes)
    {
        await using var stage = new Stage();
        var pager = await Pager.InstallAsync(stage, masters: command.StartsWith('m') ? 3 : 1, workers: 2);

        await ShouldRunAsPlannedAsync(stage, command.Split(' '));

        pager.Calls.ShouldBe(CallsOf(nodes, reason), ignoreOrder: true);
    }

    [Fact]
    public async Task Removal_cordons_no_worker_whose_first_hook_has_failed()
    {
        await using var stage = new Stage();
        var pager = await Pager.InstallAsync(stage, workers: 2);
        pager.Refuses = _ => true;

        var run = (await stage.RunAsync("worker-remove", "demo", "--workers", "1", "--yes")).ShouldExitWith(3);

        (await stage.ChangesAsync(run.Run)).ShouldHaveSingleItem().ShouldContain("hook 'pager' before");
    }

    [Fact]
    public async Task Settings_wait_for_a_hook_of_their_own_spec()
    {
        await using var stage = new Stage();
        var pager = await Pager.InstallAsync(stage, hooks: "", workers: 2);
        var spec = await File.ReadAllTextAsync(Pager.Spec(stage, Pager.Hook, workers: 2), TestContext.Current.CancellationToken);
        var changed = stage.Write(spec.Replace("count: 2", "count: 2, sysctls: {vm.swappiness: '7'}"));

        await ShouldRunAsPlannedAsync(stage, "bootstrap", "demo", "--spec", changed);

        pager.Calls.ShouldBe(CallsOf("worker-1 worker-2", "settings"));
    }

    [Fact]
    public async Task Upgrade_that_is_killed_and_cancelled_without_a_server_runs_its_owed_hook()
    {
        await using var stage = new Stage();
        var pager = await Pager.InstallAsync(stage);
        var upgrade = stage.Start("upgrade", "demo", "--to", "v1.37.1");
        await upgrade.NextAsync(_ => pager.Calls.Count == 3);
        await upgrade.KillAsync();

        var run = (await stage.RunAsync("runs")).Lines.First(line => line["definition"] == "cluster-upgrade")["id"];
        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();

        pager.Calls.Distinct().Skip(2).ShouldBe(["before worker-1 upgrade", "after worker-1 upgrade aborted"]);
    }

    [Fact]
    public async Task Replacement_of_a_dead_worker_does_not_wait_for_a_hook_that_hangs()
    {
        await using var stage = new Stage();
        var pager = await Pager.InstallAsync(stage, workers: 2);
        await pager.PublishAsync(Step("Elsa.Delay", new { timeSpan = "=getInput('Phase') == 'before' ? '1d' : '1s'" }));
        using var drill = new RepairDrill(stage);
        await drill.PowerOffAsync("demo-worker-1");
        await drill.UntilAsync("demo-worker-1", "Unknown");

        (await stage.RunAsync("worker-replace", "demo", "worker-1", "--yes")).ShouldSucceed();

        pager.Calls.ShouldBe(CallsOf("worker-1", "replacement"));
    }

    [Fact]
    public async Task Repeated_upgrade_runs_no_hook_and_a_rollback_succeeds_although_every_hook_fails()
    {
        await using var stage = new Stage();
        var pager = await Pager.InstallAsync(stage);
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.36.9")).ShouldSucceed();
        pager.Calls.Clear();
        pager.Refuses = _ => true;
        (await stage.RunAsync("upgrade", "demo", "--to", "v1.36.9")).ShouldSucceed();

        (await stage.RunAsync("rollback", "demo", "--yes")).ShouldSucceed();

        pager.Calls.ShouldBe(CallsOf("worker-1 master-1", "rollback"), ignoreOrder: true);
    }

    private static IEnumerable<string> CallsOf(string nodes, string reason) =>
        nodes.Split(' ').SelectMany(node => Words($"before {node} {reason}", $"after {node} {reason} done"));

    private static async Task ShouldRunAsPlannedAsync(Stage stage, params string[] command)
    {
        var plan = (await stage.RunAsync([.. command, "--dry-run"])).ShouldSucceed();
        var run = (await stage.RunAsync(command)).ShouldSucceed();

        (await stage.ChangesAsync(run.Run)).Where(IsHook).ShouldBe(plan.Steps().Where(IsHook), ignoreOrder: true);

        static bool IsHook(string change) => change.Contains("hook 'pager'");
    }
}
