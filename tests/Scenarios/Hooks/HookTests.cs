using System.Net;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Hooks;

public sealed class HookTests
{
    private const string Before = "before worker-1 runbook";
    private const string Done = "after worker-1 runbook done";
    private const string Aborted = "after worker-1 runbook aborted";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Failed_first_hook_leaves_the_node_untouched_and_a_cancel_runs_the_second()
    {
        await using var stage = new Stage();
        var pager = await InstallAsync(stage);
        pager.Refuses = call => call == Before;

        var run = (await stage.RunAsync(Run)).ShouldExitWith(3);

        run.Incidents.ShouldHaveSingleItem().ShouldMatch("Hook 'pager' failed before the turn of 'demo-worker-1'.*500");
        (await stage.ChangesAsync(run.Run)).ShouldHaveSingleItem().ShouldContain("hook 'pager' before");
        (await stage.RunAsync("runs", "retry", run.Run)).ShouldExitWith(3);
        (await stage.RunAsync("runs", "cancel", run.Run, "--force")).ShouldSucceed();
        pager.Calls.ShouldBe([Before, Before, Aborted]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Hooks_nest_as_planned_and_use_commands_and_Jobs()
    {
        await using var stage = new Stage();
        var pager = await InstallAsync(stage, $$"""
            {{Pager.Hook}}, {name: masters, before: pager, role: master},
              {name: inner, before: pager, after: pager, pool: worker, inputs: {tag: '>'} }
            """);
        var commands = await WatchCommandsAsync(stage);
        await pager.PublishAsync(
            Step("RunCommand", new { node = "=getInput('Node')", command = "true" }),
            Step("RunJob", new { image = "docker.io/library/busybox:1.37", command = Words("true") }));
        var plan = (await stage.RunAsync([.. Run, "--dry-run"])).ShouldSucceed();
        (await stage.RunPlainAsync([.. Run, "--dry-run"])).Output.ShouldMatch(@"run +hook 'inner' before the turn\s+cordon");

        var run = (await stage.RunAsync(Run)).ShouldSucceed();

        pager.Calls.ShouldBe([Before, $">{Before}", $">{Done}", Done]);
        commands.Count.ShouldBe(5);
        (await stage.ChangesAsync(run.Run)).ShouldBe(plan.Steps());
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("retry", 3)]
    [InlineData("cancel", 3)]
    [InlineData("skip", 2)]
    public async Task Failed_second_hook_stays_owed_unless_it_is_skipped(string action, int calls)
    {
        await using var stage = new Stage();
        var pager = await InstallAsync(stage);
        pager.Refuses = _ => pager.Calls.Count == 2;
        var run = (await stage.RunAsync(Run)).ShouldExitWith(3).Run;

        (await stage.RunAsync("runs", action, run)).ShouldSucceed();

        pager.Calls.ShouldBe(new[] { Before, Done, Done }.Take(calls));
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task First_hook_is_stopped_at_its_deadline_and_a_skip_still_owes_the_second()
    {
        await using var stage = new Stage();
        var pager = await InstallAsync(stage, "{name: pager, before: pager, after: pager, deadlineMinutes: 2}");
        await pager.PublishAsync(Step("Elsa.Delay", new { timeSpan = "1h" }));

        var run = (await stage.RunAsync(Run)).ShouldExitWith(3);

        run.Incidents.ShouldHaveSingleItem().ShouldContain("did not end within 2 min");
        await pager.PublishAsync();
        (await stage.RunAsync("runs", "skip", run.Run)).ShouldSucceed();
        pager.Calls.ShouldBe([Before, Done]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Time_limit_of_a_body_or_a_run_starts_the_second_hook()
    {
        await using var stage = new Stage();
        var pager = await InstallAsync(stage);
        await PublishAsync(stage, Step("LimitRunTime", new { timeLimit = "1m" }), Step("ForEachNode", null, Command("sleep 500")));
        (await stage.RunAsync(Run)).ShouldExitWith(9);
        await PublishAsync(stage, Step("Always", new { timeLimit = "1m" }, Step("ForEachNode", null, Command("sleep 500"))));
        (await stage.RunAsync(Run)).ShouldExitWith(3);

        pager.Calls.ShouldBe([Before, Aborted, Before, Aborted]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Owed_hook_that_fails_needs_attention_and_outlasts_its_spec_and_cluster()
    {
        await using var stage = new Stage();
        var pager = await InstallAsync(stage, "{name: pager, before: pager, after: pager, events: [turn]}");
        pager.Refuses = _ => true;
        (await stage.RunAsync("runs", "cancel", (await stage.RunAsync(Run)).Run)).ShouldSucceed();
        var owed = (await stage.RunAsync("runs", "--status", "suspended")).Summary["id"];
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain($"Suspended: node-hooks {owed}");

        (await stage.RunAsync("teardown", "demo", "--yes")).ShouldSucceed();
        pager.Refuses = _ => false;

        (await stage.RunAsync("runs", "retry", owed)).ShouldSucceed();
        pager.Calls.ShouldBe([Before, Aborted, Aborted]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Each_hook_has_one_run_wherever_the_host_is_killed()
    {
        await using var stage = new Stage();
        var pager = await InstallAsync(stage);

        (await new Interruptions(stage).AtEachCheckpointAsync(Run)).ShouldSucceed();

        await using var records = stage.Records;
        (await records.Instances.ListAsync(new() { DefinitionId = "pager" }, Token)).TotalCount.ShouldBe(2);
        pager.Calls.Distinct().ShouldBe([Before, Done]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Turn_that_a_hook_starts_by_a_computed_name_has_no_hooks()
    {
        await using var stage = new Stage();
        var pager = await InstallAsync(stage, "{name: pager, after: pager}");
        await pager.PublishAsync(Step("Elsa.DispatchWorkflow", new { workflowDefinitionId = "='mine'", input = "=({ Cluster: 'demo' })" }));
        var commands = await WatchCommandsAsync(stage);
        var server = await stage.ServeAsync(Token);

        (await server.RunAsync(Run)).ShouldSucceed();
        await stage.UntilAsync(async () => !(await server.RunAsync("runs", "--status", "running")).Output.Contains("mine"));

        commands.Count.ShouldBe(2);
        pager.Calls.ShouldBe([Done]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Bad_hooks_are_refused_with_their_paths_and_only_admins_change_hooks()
    {
        await using var stage = new Stage();
        await InstallAsync(stage);
        var bad = Pager.Spec(stage, "{name: a, before: nothing, after: mine}, {name: b, after: pager, inputs: {Tga: x} }");
        var server = await stage.ServeAsync(Token);

        foreach (var command in Words("bootstrap", "apply"))
        {
            (await stage.RunAsync(command, "demo", "--spec", bad, "--yes")).ShouldExitWith(2).Errors.ShouldMatch(
                @"(?s)hooks\[0\].before: It is none.*hooks\[0\].after: .*disruption lock.*hooks\[1\].inputs\['Tga'\]");
            (await server.RunAsync(command, "demo", "--spec", Pager.Spec(stage, ""), "--yes"))
                .ShouldExitWith(2).Errors.ShouldMatch("hooks.*Only an admin");
        }
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Workflow_of_a_hook_is_deleted_only_by_force_and_then_no_turn_begins()
    {
        await using var stage = new Stage();
        await InstallAsync(stage, "{name: pager, after: pager}");
        var server = await stage.ServeAsync(Token, "admin");
        server.Host.Use(server.Key!);
        const string Path = "/elsa/api/workflow-definitions/pager";

        using var refusal = await server.Host.Http.DeleteAsync(Path, Token);
        (await refusal.Content.ReadAsStringAsync(Token)).ShouldContain("hook 'pager' of cluster 'demo'");
        (await server.Host.Http.DeleteAsync($"{Path}?force=true", Token)).StatusCode.ShouldBe(HttpStatusCode.NoContent);

        (await server.RunAsync([.. Run, "--dry-run"])).Output.ShouldContain("hooks[0].after");
        var run = (await server.RunAsync(Run)).ShouldExitWith(3);
        run.Incidents.ShouldHaveSingleItem().ShouldContain("hooks[0].after");
        (await stage.ChangesAsync(run.Run)).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Periodic_check_starts_an_owed_hook_that_could_not_start_at_the_end_of_its_run()
    {
        await using var stage = new Stage();
        var pager = await InstallAsync(stage);
        pager.Refuses = call => call == Before;
        var server = await stage.ServeAsync(Token, "admin");
        server.Host.Use(server.Key!);
        (await server.Host.Http.DeleteAsync("/elsa/api/workflow-definitions/node-hooks?force=true", Token)).EnsureSuccessStatusCode();
        (await server.RunAsync("runs", "cancel", (await server.RunAsync(Run)).Run)).ShouldSucceed();
        pager.Calls.ShouldBe([Before]);

        (await server.RunAsync("workflows", "take", "node-hooks")).ShouldSucceed();

        await stage.UntilAsync(() => Task.FromResult(pager.Calls.Contains(Aborted)));
    }

    private static async Task<Pager> InstallAsync(Stage stage, string hooks = Pager.Hook)
    {
        var pager = await Pager.InstallAsync(stage, hooks);
        await PublishAsync(stage, Step("ForEachNode", null, Command("true")));
        return pager;
    }
}
