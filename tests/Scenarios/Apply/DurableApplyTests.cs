using System.Net;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.WorstDay;
using static Masterplan.Scenarios.FirstCluster.ApplyTests;

namespace Masterplan.Scenarios.Apply;

public sealed class DurableApplyTests
{
    private const string Patched = Bare + "kubernetes: {version: v1.36.9}\n";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Length", "long")]
    public async Task A_server_that_is_killed_ten_times_completes_the_file_of_a_dead_client()
    {
        await using var stage = new Stage();
        await stage.SucceedAsync($"apply demo --spec {stage.Spec(3, 0, Bare + "workerPools: [{name: old, count: 2}]")}");
        var file = stage.Spec(1, 0, Patched + "workerPools: [{name: new, count: 2}]");
        var remote = await stage.ServeAsync(Token);
        var plan = stage.Write("");
        (await remote.RunAsync("apply", "demo", "--spec", file, "--dry-run", "--out", plan)).ShouldSucceed();
        var run = await StartAndKillAsync(remote.Start("apply", "demo", "--plan", plan));

        // Five steps into each of the five parts, and right after it.
        using var watcher = remote.Start("apply", "demo", "--plan", plan);
        for (var part = 0; part < 5; part++)
        {
            for (var step = 0; step < 5; step++)
                (await watcher.NextAsync(line => line["status"] == "done")).ShouldNotBeNull();
            await remote.RestartAsync(Token);
            if (await watcher.NextAsync(line => line["instance"] == run && line["activity"] == "Next") is null)
                Assert.Fail($"Part {part} did not end. {await watcher.EndAsync()}");
            await remote.RestartAsync(Token);
        }

        await watcher.KillAsync();
        await ShouldCompleteAsync(remote, run);
        (await stage.KubectlAsync("get", "nodes", "-o", "name")).Output
            .ShouldBe("node/demo-master-1\nnode/demo-new-1\nnode/demo-new-2");
        await stage.ShouldHaveVersionsAsync(Meeting.Patch, Meeting.Patch);
        await stage.SucceedAsync($"plan demo --exit-code --spec {file}");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_request_needs_consent_and_keeps_the_role_of_its_caller()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var spec = await File.ReadAllTextAsync(stage.Spec(1, 0, Bare + SavedPlanTests.Password), Token);
        var remote = await stage.ServeAsync(Token, role: "admin");
        var added = await stage.SucceedAsync("keys add weak --role operator");
        var weak = added.Lines.Last(line => line.Text.Length > 20).Text.Trim();

        (await PostAsync(weak, acceptLosses: true, HttpStatusCode.BadRequest)).Text.ShouldContain("Only an admin");
        (await PostAsync(remote.Key, acceptLosses: false, HttpStatusCode.BadRequest)).Text.ShouldContain("demo-worker-1");
        var run = (await PostAsync(remote.Key, acceptLosses: true, HttpStatusCode.Accepted))["run"];
        await remote.RestartAsync(Token);

        await ShouldCompleteAsync(remote, run);
        await stage.KubectlSucceedsAsync("get configmap login");

        async Task<Line> PostAsync(string? key, bool acceptLosses, HttpStatusCode expected)
        {
            using var http = stage.Http(new(remote.Address));
            http.DefaultRequestHeaders.Authorization = new("ApiKey", key);
            var body = new { cluster = "demo", spec, acceptLosses };
            using var response = await http.PostAsJsonAsync("/workflows/cluster-apply", body, Token);
            var answer = new Line(await response.Content.ReadAsStringAsync(Token));
            response.StatusCode.ShouldBe(expected, answer.Text);
            return answer;
        }
    }

    [Fact]
    public async Task An_unchanged_file_ends_with_one_line_and_plan_takes_any_file()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        var same = await stage.RunPlainAsync("apply", "demo", "--spec", stage.Spec());
        var plan = await stage.RunAsync("plan", "demo", "--exit-code", "--spec", stage.Spec(1, 0, Patched));

        same.ShouldSucceed().Output.ShouldBe("Cluster 'demo' already matches the spec. Nothing was changed.");
        plan.ShouldExitWith(17).Summary["losses"].ShouldContain("demo-worker-1");
    }

    [Fact]
    public async Task A_corrected_file_replaces_a_suspended_apply_and_the_same_file_joins_it()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var wrong = stage.Spec(1, 4);
        var run = await SuspendAtQuotaAsync(stage, wrong);

        (await stage.RunAsync("apply", "demo", "--spec", wrong)).Run.ShouldBe(run);
        (await stage.RefuseAsync($"apply demo --spec {stage.Write("wrokers: {}")}")).ShouldContain("wrokers");
        (await stage.StatusOfAsync(run)).ShouldBe("suspended");
        await stage.SucceedAsync($"apply demo --yes --spec {stage.Spec(1, 1)}");

        (await stage.StatusOfAsync(run)).ShouldBe("cancelled");
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_half_done_upgrade_is_not_replaced_and_its_rollback_ends_the_apply()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        string[] command = ["apply", "demo", "--spec", stage.Spec(1, 2, Patched)];
        using var apply = stage.Start(command);
        (await apply.NextAsync(line => line["node"] == "demo-master-1" && line["step"].Contains("Drain"))).ShouldNotBeNull();
        await apply.KillAsync();
        await stage.GuardAsync("demo-worker-1");
        var suspended = await stage.RunAsync(command);
        suspended.Summary["status"].ShouldBe("suspended");

        (await stage.RunAsync("apply", "demo", "--spec", stage.Spec())).ShouldExitWith(18)
            .Errors.ShouldContain("in the middle of 'cluster-upgrade'");
        await stage.KubectlSucceedsAsync("delete pdb web");
        await stage.SucceedAsync("rollback demo");

        (await stage.StatusOfAsync(suspended.Run)).ShouldBe("cancelled");
        (await stage.StatusAsync())["health"].ShouldBe("incomplete");
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain("Still to do: Upgrade to v1.36.9; Apply the spec.");
        await stage.SucceedAsync($"bootstrap demo --spec {stage.Spec()}");
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
    }

    [Fact]
    public async Task Old_workers_stay_until_their_successors_are_built()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var run = await SuspendAtQuotaAsync(stage, stage.Spec(1, 0, Bare + "workerPools: [{name: new, count: 3}]"));

        await stage.InjectAsync();
        var corrected = stage.Spec(1, 0, Bare + "workerPools: [{name: new, count: 3, diskGib: 60}]");
        var plan = await stage.RunAsync("apply", "demo", "--dry-run", "--spec", corrected);

        plan.Summary.Json.GetProperty("runs")[0].GetProperty("title").GetString().ShouldBe("Add the new workers");
        plan.Summary["replaces"].ShouldBe(run);
    }

    [Fact]
    public async Task An_operation_that_misses_its_goal_stops_the_apply()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await Runbooks.Runbook.ImportAsync(stage, """
            {"definitionId": "cluster-upgrade", "root": {"id": "Nothing", "type": "Elsa.Sequence"},
             "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Version", "type": "String"}]}
            """);

        var ended = await stage.RunAsync("apply", "demo", "--spec", stage.Spec(1, 1, Patched));

        ended.ShouldExitWith(15).Summary["next"].ShouldContain("still has Kubernetes v1.36.8");
    }

    [Fact]
    public async Task A_bootstrap_with_an_edited_file_does_not_join_the_run_of_the_old_one()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await StartAndKillAsync(stage.Start("bootstrap", "demo", "--spec", stage.Spec(1, 2)));

        var edited = await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 3));

        edited.ExitCode.ShouldNotBe(0);
        edited.Errors.ShouldContain("another spec");
    }

    private static async Task ShouldCompleteAsync(Remote remote, string run)
    {
        await remote.Stage.UntilAsync(async () => (await remote.RunAsync("runs", "--search", run)).Summary["status"] != "under way");
        await remote.StopAsync();
        (await remote.Stage.StatusOfAsync(run)).ShouldBe("succeeded");
    }

    internal static async Task<string> StartAndKillAsync(Running command)
    {
        var started = await command.NextAsync(line => line.Event == "run-started");
        var ended = await command.KillAsync();
        return started.ShouldNotBeNull(ended.Errors)["run"];
    }

    /// <summary>The quota falls to four machines after the plan was made.</summary>
    private static async Task<string> SuspendAtQuotaAsync(Stage stage, string file)
    {
        using var apply = stage.Start("apply", "demo", "--yes", "--spec", file);
        (await apply.NextAsync(line => line["step"] == "Check cloud")).ShouldNotBeNull();
        await stage.InjectAsync("quota");

        var ended = await apply.EndAsync();
        ended.Summary["status"].ShouldBe("suspended");
        return ended.Run;
    }
}
