using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.OwnActivities;

public sealed class OwnActivityTests
{
    private static readonly string[] Plan = [.. Run, "--dry-run"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_sample_is_planned_retried_and_recorded_and_registers_a_node_once()
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        await own.PublishAsync(Step("Acme.RegisterNode", new { node = "worker-1", url = own.Url }));
        own.Refusals.Enqueue(503);

        (await stage.RunPlainAsync(Plan)).ShouldSucceed().Output.ShouldContain("Register 'demo-worker-1' in the inventory");
        own.Writes.ShouldBeEmpty();
        var first = (await stage.RunAsync(Run)).ShouldSucceed().Run;
        var second = (await stage.RunAsync(Run)).ShouldSucceed().Run;

        own.Writes.ShouldBe(["PUT /nodes/demo-worker-1", "PUT /nodes/demo-worker-1"]);
        own.Entries["/nodes/demo-worker-1"].ShouldContain($"{(await stage.MachineAsync("demo-worker-1")).Id}");
        (await stage.ChangesAsync(first)).ShouldHaveSingleItem().ShouldEndWith("Register 'demo-worker-1' in the inventory");
        (await stage.ChangesAsync(second)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("bare-request", "refuses PUT at")]
    [InlineData("bare-command", "refuses `systemctl` on 'demo-worker-1'")]
    [InlineData("bare-object", "refuses POST at")]
    public async Task A_plan_refuses_a_write_outside_of_a_change(string act, string refusal)
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        await own.PublishAsync(own.Step(act), own.Step("read"));

        var plan = (await stage.RunPlainAsync(Plan)).ShouldSucceed().Output;

        plan.ShouldContain(refusal);
        plan.ShouldContain("demo-master-1/master/True demo-worker-1/worker/True, 2 registered, kubelet active");
        own.Writes.ShouldBeEmpty();
        (await stage.ApiClusterAsync()).Objects.Find("configmaps", "default", "own").ShouldBeNull();
    }

    [Theory]
    [InlineData("request", "Call the service: The server answered 403")]
    [InlineData("command", "`test` on 'demo-worker-1' ended with exit code 1")]
    [InlineData("twice", "uses the text 'Same' twice")]
    [InlineData("null", "(NullReferenceException in Trial.cs, line ")]
    [InlineData("stop", "It does not exist")]
    public async Task A_lasting_fault_suspends_the_run_at_once(string act, string message)
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        await own.PublishAsync(own.Step(act));
        own.Refusals.Enqueue(403);

        (await stage.RunAsync(Run)).ShouldExitWith(3).Incidents.ShouldHaveSingleItem().ShouldContain(message);
    }

    [Fact]
    public async Task A_private_address_is_refused_as_for_other_steps()
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        await own.PublishAsync(own.Step("request"));
        stage.Environment["MASTERPLAN_ALLOW_PRIVATE_ADDRESSES"] = null;

        (await stage.RunAsync(Run)).ShouldExitWith(3).Incidents.ShouldHaveSingleItem().ShouldContain("loopback or private address");
        own.Writes.ShouldBeEmpty();
    }

    [Fact]
    public async Task It_changes_Kubernetes_unless_its_loop_only_reads()
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        await own.PublishAsync(own.Step("object"), Step("ForEachNode", new { onlyRead = true }, own.Step("read"), own.Step("request")));

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldAllBe(incident => incident.Contains("its loop only reads"));
        ended.Summary["warnings"].ShouldContain("2 registered");
        own.Writes.ShouldBeEmpty();
        (await stage.ApiClusterAsync()).Objects.Find("configmaps", "default", "own").ShouldNotBeNull();
    }

    [Theory]
    [InlineData("stop")]
    [InlineData("swallow")]
    [Trait("Length", "long")]
    public async Task A_stop_waits_for_the_quorum_even_if_the_author_catches_everything(string act)
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage, masters: 3);
        await own.PublishAsync(own.Step(act, "master-1"));
        using var portal = new Portal(stage);
        await portal.PowerOffAsync("demo-master-2");

        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("no quorum without 'demo-master-1'");
        (await stage.ChangesAsync(ended.Run)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Length", "long")]
    public async Task A_second_master_waits_until_the_stop_of_the_first_can_have_taken_effect(bool isOneStep)
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage, masters: 3);
        await own.PublishAsync(isOneStep ? [own.Step("stop-both")] : [own.Step("stop", "master-1"), own.Step("stop", "master-2")]);

        var ended = (await stage.RunAsync(Run)).ShouldSucceed();

        ended.Output.ShouldContain("waits until another step has finished with");
        (await stage.ChangesAsync(ended.Run)).ShouldBe(["api: Stop master-1", "api: Stop master-2"]);
    }

    [Theory]
    [InlineData("delete", "Delete the records.")]
    [InlineData("erase", "Wipe the disk.")]
    public async Task A_deletion_needs_consent(string act, string loss)
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        await own.PublishAsync(own.Step(act));
        stage.SaysYes = false;

        var refused = await stage.RunPlainAsync(Run);

        refused.ExitCode.ShouldNotBe(0);
        $"{refused.Output}{refused.Errors}".ShouldContain(loss);
        own.Writes.ShouldBeEmpty();
        (await stage.RunAsync([.. Run, "--yes"])).ShouldSucceed();
        own.Writes.ShouldHaveSingleItem();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Test_in_Studio_shows_its_plan()
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        var step = own.Step("request");
        await own.PublishAsync(step);
        var remote = await stage.ServeAsync(Token, role: "admin");
        remote.Host.Use(remote.Key!);
        var published = await remote.Host.Http.GetFromJsonAsync<JsonObject>("elsa/api/workflow-definitions/by-definition-id/mine", Token);
        var test = new
        {
            workflowDefinitionHandle = new { definitionVersionId = $"{published!["id"]}" },
            activityHandle = new { activityNodeId = $"Workflow1:{published["root"]!["id"]}:{step["id"]}" },
        };

        var answer = await remote.Host.Http.PostAsJsonAsync("elsa/api/tests/activities", test, Token);

        (await answer.Content.ReadAsStringAsync(Token)).ShouldMatch("has changed nothing.*Call the service");
        own.Writes.ShouldBeEmpty();
        await remote.StopAsync();
    }

    [Fact]
    public async Task Mocks_answer_its_requests()
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        await own.PublishAsync(own.Step("ticket").Named("Ticket"));

        var ended = await stage.RunAsync([.. Run, "--results", stage.Write("results: [{step: Ticket, status: 200, body: '9'}]")]);

        (await stage.ChangesAsync(ended.ShouldSucceed().Run)).Count.ShouldBe(2);
        own.Writes.ShouldBeEmpty();
    }

    [Fact]
    public async Task Without_its_activity_a_workflow_gets_no_plan_and_no_run()
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        await own.PublishAsync(own.Step("request"));
        own.Remove();

        (await stage.RunPlainAsync(Plan)).ShouldExitWith(18).Output.ShouldContain("'Acme.Trial' is unknown. No assembly in");
        (await stage.RunPlainAsync(Run)).ShouldExitWith(2).Errors.ShouldNotContain("shipped version");
        (await stage.RunPlainAsync("doctor", "demo")).Output.ShouldContain("has no assembly with an activity");
    }

    [Fact]
    public async Task No_message_or_record_reveals_a_secret()
    {
        const string Secret = "hunter2-hunter2";
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        await own.PublishAsync(own.Step("reveal"));
        (await stage.PipeAsync(Secret, "secrets", "set", "demo", "token")).ShouldSucceed();

        var plan = await stage.RunPlainAsync(Plan);
        var ended = (await stage.RunAsync(Run)).ShouldExitWith(3);

        ended.Incidents.ShouldHaveSingleItem().ShouldContain("Refused ***.");
        await using var records = stage.Records;
        var incident = (await records.Instances.IncidentsAsync(ended.Run, cancellationToken: Token)).ShouldHaveSingleItem();
        incident.StackTrace.ShouldNotBeNull().ShouldContain("Acme.Trial.RevealAsync");
        var shown = await stage.RunAsync("runs", "show", ended.Run);
        $"{plan.Output}{ended.Output}{incident}{shown.Output}{string.Concat(await stage.ChangesAsync(ended.Run))}".ShouldNotContain(Secret);
    }

    [Theory]
    [InlineData(false, "No assembly in")]
    [InlineData(true, "It is damaged")]
    public async Task A_run_waits_without_its_activity_and_continues_where_it_was(bool isDamaged, string reason)
    {
        await using var stage = new Stage();
        var own = await BeginAsync(stage);
        await own.PublishAsync(own.Step("ticket", $"{own.Url}/tickets"));
        (await stage.RunPlainAsync(Plan)).Output.ShouldMatch("(?s)Open a ticket.*Close the ticket");
        using var command = stage.Start(Run);
        var run = (await command.NextAsync(line => line.Text.Contains("not approved yet"))).ShouldNotBeNull()["run"];
        await command.KillAsync();
        (isDamaged ? own.Damage : (Action)own.Remove)();

        var remote = await stage.ServeAsync(Token);
        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) == "suspended");
        var shown = (await stage.RunPlainAsync("runs", "show", run)).Output;
        (await remote.RunAsync("backup", "demo")).ShouldSucceed();
        own.Entries["/tickets/7"] = "approved";
        own.Install();

        shown.ShouldContain(reason);
        shown.ShouldContain("A server then continues the run by itself");
        await stage.UntilAsync(async () => await stage.StatusOfAsync(run) == "succeeded");
        own.Writes.ShouldBe(["POST /tickets", "DELETE /tickets/7"]);
        await remote.StopAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_hook_that_lacks_its_activity_holds_the_turn_until_it_is_back()
    {
        await using var stage = new Stage();
        var own = new Own(stage);
        await stage.BootstrapAsync(workers: 2);
        await own.PublishAsync(own.Step("request"));
        var hook = stage.Write("hooks: [{name: tell, before: mine}]\n" + File.ReadAllText(stage.Spec(workers: 2)));
        (await stage.RunAsync("apply", "demo", "--spec", hook)).ShouldSucceed();
        own.Remove();

        var stopped = await stage.RunAsync("worker-replace", "demo", "worker-1");
        own.Install();

        stopped.ExitCode.ShouldNotBe(0);
        $"{stopped.Output}{stopped.Errors}".ShouldContain("'Acme.Trial' is unknown");
        own.Writes.ShouldBeEmpty();
        (await stage.RunAsync(stopped.ExitCode == 3 ? ["runs", "retry", stopped.Run] : ["worker-replace", "demo", "worker-1"])).ShouldSucceed();
        own.Writes.ShouldHaveSingleItem();
    }

    private static async Task<Own> BeginAsync(Stage stage, int masters = 1)
    {
        await stage.BootstrapAsync(masters);
        return new(stage);
    }
}
