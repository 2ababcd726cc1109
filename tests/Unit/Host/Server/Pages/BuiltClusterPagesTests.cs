using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Activities.Kubernetes;
using Masterplan.Host.Tests.Server.Api;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Schedules;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Pages;

public sealed partial class BuiltClusterPagesTests(BuiltCluster built) : IClassFixture<BuiltCluster>
{
    private const string Node = "/clusters/demo/nodes/demo-worker-1";

    private const string Event = """
        {"apiVersion":"v1","kind":"Event","metadata":{"name":"oom","namespace":"default"},"type":"Warning","reason":"SystemOOM",
         "message":"The victim is java","involvedObject":{"kind":"Node","name":"demo-worker-1"}}
        """;

    private const string Own = """
        {"definitionId":"own","name":"Sweep","inputs":[{"name":"Cluster","type":"String"},{"name":"Depth","type":"Int32"}],
         "options":{"incidentStrategyType":"ContinueWithIncidentsStrategy"},"root":{"id":"Both","type":"Elsa.Parallel","version":1,
          "activities":[{"id":"Call","type":"Elsa.DispatchWorkflow","version":1,
            "workflowDefinitionId":{"typeName":"String","expression":{"type":"JavaScript","value":"'no' + 'ne'"}}},
           {"id":"Stop","type":"Elsa.Fault","version":1,
            "message":{"typeName":"String","expression":{"type":"Literal","value":"Run `masterplan compact demo`."}}}]}}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private TestServer Server => built.Server;

    [Fact]
    public async Task A_node_has_a_page_and_only_operators_get_its_logs_and_actions()
    {
        var scope = await new OperationScope(Server.Services, RunInput.Of("demo"), Token).OfClusterAsync();
        var api = await scope.AnyApiServerAsync();
        await api.ApplyAsync("/api/v1/namespaces/default/events/oom", JsonNode.Parse(Event)!.AsObject(), Token);

        var text = (await Server.PageAsync(Node)).Text();

        text.ShouldMatch("Conditions .* Ready .* kube-proxy-demo-worker-1 kube-system Running .* The victim is java .* Kubelet v1");
        text.ShouldNotMatch("Logs|Remove worker");
        (await Server.PageAsync("/clusters/demo/nodes/demo-master-1")).ShouldNotContain("SystemOOM");
        (await Server.PageAsync(Node, AccessRole.Operator)).ShouldContain("/clusters/demo/worker?nodes=demo-worker-1");
        const string Log = "/clusters/demo/nodes/demo-master-1/logs?unit=infra-etcd";
        (await Server.PageAsync(Log, AccessRole.Operator)).ShouldMatch("<samp>.*ready to serve");
        (await StatusAsync($"{Node}/logs", AccessRole.Viewer)).ShouldBe(HttpStatusCode.Forbidden);
        (await StatusAsync($"{Node}/logs?unit=none")).ShouldBe(HttpStatusCode.BadRequest);
        (await StatusAsync($"{Node}0")).ShouldBe(HttpStatusCode.NotFound);
    }

    /// <summary>The form of an undelete reads a backup on the only master, which a drill needs too.</summary>
    [Fact(DisableParallelization = true)]
    public async Task Every_link_of_a_cluster_and_a_node_leads_to_a_page()
    {
        var cluster = await Server.PageAsync("/clusters/demo", AccessRole.Operator);
        var links = Link().Matches(cluster + await Server.PageAsync(Node, AccessRole.Operator));

        foreach (var path in links.Select(link => WebUtility.HtmlDecode(link.Groups[1].Value)).Distinct())
            (await StatusAsync(path)).ShouldBe(HttpStatusCode.OK, path);
    }

    [Fact]
    public async Task A_link_fills_a_field_but_neither_a_spec_nor_a_confirmation()
    {
        (await Server.PageAsync("/clusters/demo/worker?nodes=gone", AccessRole.Operator)).ShouldContain("value=\"gone\" selected");
        (await Server.PageAsync("/clusters/demo/spec?spec=planted", AccessRole.Operator)).ShouldNotContain("planted");
        (await Server.PageAsync("/clusters/demo/teardown?typedName=demo", AccessRole.Operator)).ShouldNotContain("value=\"demo\"");
    }

    [Fact]
    public async Task The_timeline_says_who_and_why_and_a_drill_keeps_its_report_after_the_next()
    {
        var backup = await RunAsync("/clusters/demo/backup", ("reason", "Before the move"));
        var drill = await RunAsync("/clusters/demo/drill");
        await RunAsync("/clusters/demo/drill");

        var text = (await Server.PageAsync("/clusters/demo")).Text();

        text.ShouldMatch("succeeded by Operator Before the move .* Bootstrap cluster succeeded by Operator 1 master, 1 worker");
        (await Server.PageAsync(backup)).Text().ShouldContain("Copy to bucket skipped");
        (await Server.PageAsync(drill)).Text().ShouldMatch("The restore test of demo passed Backup .* is proven.* Workflow version");
    }

    /// <summary>A restore is not offered while another test's run is active.</summary>
    [Fact(DisableParallelization = true)]
    public async Task Each_backup_offers_operators_its_restore()
    {
        await RunAsync("/clusters/demo/backup");

        var page = await Server.PageAsync("/clusters/demo", AccessRole.Operator);

        page.Split("id=\"actions-Backups\"")[1].Split("</details>")[0].ShouldContain("Restore");
        var backup = page.Split("/clusters/demo/restore?backup=")[1].Split('"')[0];
        (await Server.PageAsync($"/clusters/demo/restore?backup={backup}", AccessRole.Operator)).ShouldContain($"\"{backup}\" selected");
        (await Server.PageAsync("/clusters/demo")).ShouldNotContain("/restore");
    }

    [Fact]
    public async Task Schedules_have_names_and_words_and_their_checks_without_work_are_not_recent_runs()
    {
        var schedules = await Server.Services.GetRequiredService<ScheduleBoard>().ListAsync(Token);
        foreach (var check in new[] { "repair-check", "Problem check: Runs", "drift-check", "os-maintenance" })
            await RunAsync($"/schedules/{Uri.EscapeDataString(check)}/run");

        schedules.Select(line => line.Title).ShouldBeUnique();
        schedules.ShouldAllBe(line => line.When != line.Rule);
        (await Server.PageAsync("/")).Text().ShouldNotMatch("(Repair|Problem|Drift) check|OS maintenance");
        (await Server.PageAsync("/clusters/demo")).Text().ShouldNotMatch("Repair|drift|OS maintenance");
    }

    [Fact]
    public async Task A_published_workflow_is_an_action_and_the_remedy_of_its_failure_is_a_button()
    {
        const string Path = "/clusters/demo/workflows/own";
        var definitions = Server.Services.GetRequiredService<IWorkflowDefinitions>();
        await definitions.SaveAsync(JsonNode.Parse(Own)!.AsObject(), Token);
        (await StatusAsync(Path)).ShouldBe(HttpStatusCode.NotFound);
        await definitions.PublishAsync("own", Token);
        (await Server.PageAsync("/clusters/demo", AccessRole.Operator)).ShouldContain(Path);
        (await Server.SubmitAsync(Path, AccessRole.Operator, ("Depth", "deep"))).Status.ShouldBe(HttpStatusCode.BadRequest);

        var run = await RunAsync(Path, ("Depth", "3"));

        var page = await Server.PageAsync(run, AccessRole.Operator);
        page.ShouldContain("class=\"button inline\" href=\"/clusters/demo\" title=\"masterplan status demo\"");
        page.ShouldNotContain("/clusters/demo/compact", customMessage: "A workflow's own message is only text.");
        (await Server.PageAsync(run)).Text().ShouldMatch("Run `masterplan compact demo`.* Cluster demo Depth 3");
        await Server.SubmitAsync($"{run}/cancel", AccessRole.Operator);
        (await Server.PageAsync("/clusters/demo", AccessRole.Admin)).Text().ShouldContain("Cancel a run by Operator");
        (await Server.PageAsync("/clusters/demo")).ShouldNotContain("Cancel a run");
        (await StatusAsync("/clusters/demo/workflows/node-remove")).ShouldBe(HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task The_timeline_of_all_clusters_has_the_runs_of_the_past_and_the_work_of_the_week()
    {
        var text = (await Server.PageAsync("/timeline")).Text();

        var (past, coming) = (text.Split("Next 7 days")[0], text.Split("Next 7 days")[1]);
        past.ShouldContain("demo Bootstrap cluster succeeded by Operator");
        coming.ShouldMatch("demo Window of the masters [78] times until .* UTC");
        coming.ShouldMatch("demo Backup .*Every ");
        coming.ShouldContain("Every Wednesday at 02:47 UTC");
        coming.ShouldNotMatch("Repair check|Bootstrap cluster");
        (await StatusAsync("/timeline?days=7")).ShouldBe(HttpStatusCode.OK);
        (await StatusAsync("/timeline?days=0")).ShouldBe(HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task A_schedule_that_loops_over_all_clusters_and_its_run_belong_to_all_clusters()
    {
        const string Rounds = """
            {"definitionId":"rounds","name":"Rounds","root":{"id":"Flow","type":"Elsa.Flowchart","activities":[
              {"id":"Night","type":"Elsa.Cron","customProperties":{"canStartWorkflow":true},
               "cronExpression":{"expression":{"type":"Literal","value":"0 2 * * *"}}},
              {"id":"Each","type":"Masterplan.ForEachCluster","body":{"id":"Wait","type":"Masterplan.WaitForControlPlane"}}],
              "connections":[{"source":{"activity":"Night","port":"Done"},"target":{"activity":"Each"}}]}}
            """;
        var definitions = Server.Services.GetRequiredService<IWorkflowDefinitions>();
        await definitions.SaveAsync(JsonNode.Parse(Rounds)!.AsObject(), Token);
        await definitions.PublishAsync("rounds", Token);

        await RunAsync("/schedules/rounds/run");

        (await Server.PageAsync("/schedules")).Text().ShouldContain("Rounds All clusters");
        (await Server.PageAsync("/timeline")).Text().ShouldMatch("All clusters Rounds succeeded.*Next 7 days.*All clusters Rounds");
    }

    private async Task<string> RunAsync(string form, params (string, string)[] fields)
    {
        var (_, run, page) = await Server.SubmitAsync(form, AccessRole.Operator, [("start", "yes"), .. fields]);
        await Server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run.ShouldNotBeNull(page.Text()).Split('/')[^1], Token);
        return run;
    }

    private async Task<HttpStatusCode> StatusAsync(string path, AccessRole role = AccessRole.Operator)
    {
        using var answer = await Server.SendAsync(HttpMethod.Get, path, token: await Server.TokenAsync(role));
        return answer.StatusCode;
    }

    [GeneratedRegex("href=\"(/(?:clusters|runs)[^\"]*)")]
    private static partial Regex Link();
}
