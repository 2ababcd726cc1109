using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Host.Tests.Operations.Access;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Pages.Runs;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Server.Pages;

public sealed class RunPageTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private const string Child = """
        {"definitionId":"child","name":"Check the node","options":{"incidentStrategyType":"ContinueWithIncidentsStrategy"},
         "root":{"id":"steps","type":"Elsa.Sequence","version":1,"activities":[
          {"id":"Greet","type":"Elsa.WriteLine","version":1,"metadata":{"displayText":"Say hello"},
           "text":{"typeName":"String","expression":{"type":"Literal","value":"Hello"}}},
          {"id":"Break","type":"Elsa.WriteLine","version":1,"metadata":{"displayText":"Read the disk"},
           "text":{"typeName":"String","expression":{"type":"JavaScript","value":"missing.disk"}}},
          {"id":"Leave","type":"Elsa.WriteLine","version":1,"metadata":{"displayText":"Say goodbye"},
           "text":{"typeName":"String","expression":{"type":"Literal","value":"Goodbye"}}}]}}
        """;

    private const string Parent = """
        {"definitionId":"0bc11d45ce51969d","name":"Nightly check",
         "inputs":[{"name":"Cluster","type":"String"},{"name":"Depth","type":"Int32"},{"name":"Spec","type":"String"}],
         "root":{"id":"flow","type":"Elsa.Flowchart","version":1,"connections":[],"activities":[
          {"id":"Call","type":"Elsa.ExecuteWorkflow","version":1,"metadata":{"displayText":"Check every node"},
           "workflowDefinitionId":{"typeName":"String","expression":{"type":"Literal","value":"child"}},
           "waitForCompletion":{"typeName":"Boolean","expression":{"type":"Literal","value":true}}}]}}
        """;

    private const string Embedded = """
        {"definitionId":"greeting","name":"Greeting","options":{"usableAsActivity":true},
         "root":{"id":"steps","type":"Elsa.Sequence","version":1,"activities":[
          {"id":"Greet","type":"Elsa.WriteLine","version":1,"metadata":{"displayText":"Say hello"},
           "text":{"typeName":"String","expression":{"type":"Literal","value":"Hello"}}}]}}
        """;

    private const string WithEmptyLoop = """
        {"definitionId":"loop","root":{"id":"steps","type":"Elsa.Sequence","version":1,"activities":[
          {"id":"Each","type":"Elsa.ForEach","version":1,"metadata":{"displayText":"Replace machines"},
           "items":{"typeName":"Object","expression":{"type":"JavaScript","value":"[]"}},
           "body":{"id":"One","type":"Elsa.WriteLine","version":1,"text":{"typeName":"String","expression":{"type":"Literal","value":"x"}}}},
          {"id":"Greet","type":"Greeting","version":1,"workflowDefinitionId":"greeting"}]}}
        """;

    private const string Branching = """
        {"definitionId":"branching","root":{"id":"flow","type":"Elsa.Flowchart","version":1,"activities":[
          {"id":"Ask","type":"Elsa.FlowDecision","version":1,
           "condition":{"typeName":"Boolean","expression":{"type":"Literal","value":true}}},
          {"id":"Wait","type":"Elsa.Event","version":1,"eventName":{"typeName":"String","expression":{"type":"Literal","value":"Go"}}},
          {"id":"Other","type":"Elsa.WriteLine","version":1,"metadata":{"displayText":"Other way"}},
          {"id":"Last","type":"Elsa.WriteLine","version":1,"metadata":{"displayText":"Last step"}}],"connections":[
          {"source":{"activity":"Ask","port":"True"},"target":{"activity":"Wait"}},
          {"source":{"activity":"Ask","port":"False"},"target":{"activity":"Other"}},
          {"source":{"activity":"Wait","port":"Done"},"target":{"activity":"Last"}},
          {"source":{"activity":"Other","port":"Done"},"target":{"activity":"Last"}}]}}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private TestServer Server => shared.Server;

    [Fact]
    public async Task A_failure_in_a_child_run_is_shown_with_its_cause_and_leads_to_that_step_in_Studio()
    {
        var run = await SuspendAsync("first");
        var incident = (await Server.Services.GetRequiredService<IWorkflowInstances>().IncidentsAsync(run, cancellationToken: Token))[0];

        var page = await Server.PageAsync($"/runs/{run}");

        incident.InstanceId.ShouldNotBe(run);
        page.ShouldContain($"href=\"/studio/workflows/instances/{incident.InstanceId}/view?activity=Break\">Follow it in Studio");
        page.Text().ShouldMatch("The step 'Read the disk' failed .* Cause .*missing.* Remedy Correct the expression");
    }

    [Fact]
    public async Task The_picture_has_the_state_of_each_step_of_a_child_workflow()
    {
        var text = (await Server.PageAsync($"/runs/{await SuspendAsync("second")}")).Text();

        text.ShouldContain("Check every node done: Say hello failed: Read the disk pending: Say goodbye failed");
    }

    [Fact]
    public async Task A_loop_without_items_is_not_shown_as_done_and_an_embedded_workflow_shows_its_steps()
    {
        var definitions = Server.Services.GetRequiredService<IWorkflowDefinitions>();
        await definitions.ImportAsync(Embedded, Token);
        await definitions.ImportAsync(WithEmptyLoop, Token);
        var runtime = Server.Services.GetRequiredService<IWorkflowRuntime>();
        var run = await runtime.StartAsync(new("loop"), Token);
        await runtime.WaitAsync(run, Token);

        var text = (await Server.PageAsync($"/runs/{run}")).Text();

        text.ShouldContain("Replace machines nothing to do Greeting done: Say hello");
    }

    [Fact]
    public async Task The_page_names_who_started_the_run_and_not_who_steered_it()
    {
        var run = await SuspendAsync("third");
        await Server.SubmitAsync($"/runs/{run}/pause", AccessRole.Admin);

        var text = (await Server.PageAsync($"/runs/{run}")).Text();

        text.ShouldContain("Started by Operator");
        text.ShouldContain("Cluster third Depth 3");
    }

    [Fact]
    public async Task Viewers_see_the_spec_among_the_inputs_here_and_in_the_api_of_elsa()
    {
        var run = await SuspendAsync("fourth");

        (await Server.PageAsync($"/runs/{run}")).ShouldContain("ch-dk-2");
        (await Server.PageAsync($"/elsa/api/workflow-instances/{run}")).ShouldContain("ch-dk-2");
    }

    [Fact]
    public async Task An_own_workflow_appears_by_its_name_and_cluster()
    {
        await Server.Services.GetRequiredService<ClusterRegistry>().AcceptAsync("fifth", "", Token);
        await SuspendAsync("fifth");

        (await Server.PageAsync("/runs")).Text().ShouldContain("Nightly check fifth");
        (await Server.PageAsync("/clusters/fifth")).Text().ShouldContain("Nightly check suspended");
        var first = (await Server.PageAsync("/")).Text();
        first.ShouldContain("Nightly check is suspended at 'Read the disk'");
        first.ShouldMatch("Recent runs .* Nightly check fifth");
        first.ShouldNotContain("0bc11d45ce51969d");
    }

    [Fact]
    public async Task A_run_says_what_it_waits_for_and_has_skipped_the_other_branch_before_it_ends()
    {
        var run = await BranchAsync();

        var text = (await Server.PageAsync($"/runs/{run}")).Text();

        text.ShouldMatch("Waits for the event 'Go'. Workflow .* Other way skipped Last step pending");
    }

    [Fact]
    public async Task A_step_is_running_before_its_first_attempt_is_stored()
    {
        var tree = await RunDetail.ReadTreeAsync(Server.Services.GetRequiredService<IRunHistory>(), await BranchAsync(), Token);
        var earlier = tree with { Executions = [.. tree.Executions.Where(execution => execution.ActivityId != "Wait")] };

        var picture = ActivatorUtilities.CreateInstance<RunPicture>(Server.Services, earlier, DateTimeOffset.UnixEpoch, Token);

        (await picture.DrawAsync()).Select(step => step.Status.Text).ShouldBe(["done", "running", "skipped", "pending"]);
    }

    [Fact]
    public async Task A_loop_is_running_while_its_step_is()
    {
        const string Loop = """
            {"definitionId":"waiting-loop","root":{"id":"Each","type":"Elsa.ForEach","version":1,"metadata":{"displayText":"Each node"},
             "items":{"typeName":"Object","expression":{"type":"JavaScript","value":"[1, 2]"}},"body":{"id":"Wait","type":"Elsa.Delay",
              "version":1,"timeSpan":{"typeName":"TimeSpan","expression":{"type":"Literal","value":"1.00:00:00"}}}}}
            """;
        await Server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(Loop, Token);

        var run = await RunUntilAtRestAsync("waiting-loop");

        (await Server.PageAsync($"/runs/{run}")).Text().ShouldMatch(@"Waits until \d{4}-.* Each node running");
    }

    private async Task<string> BranchAsync()
    {
        await Server.Services.GetRequiredService<IWorkflowDefinitions>().ImportAsync(Branching, Token);
        return await RunUntilAtRestAsync("branching");
    }

    private async Task<string> RunUntilAtRestAsync(string workflow)
    {
        var run = await Server.Services.GetRequiredService<IWorkflowRuntime>().StartAsync(new(workflow), Token);
        var instances = Server.Services.GetRequiredService<IWorkflowInstances>();
        await TwoClusters.UntilAsync(async () => await instances.GetAsync(run, Token) is { FinishedAt: not null } or { SubStatus: WorkflowSubStatus.Suspended });
        return run;
    }

    private async Task<string> SuspendAsync(string cluster)
    {
        var definitions = Server.Services.GetRequiredService<IWorkflowDefinitions>();
        await definitions.ImportAsync(Child, Token);
        await definitions.ImportAsync(Parent, Token);
        var body = $$$"""{"input":{"Cluster":"{{{cluster}}}","Depth":3,"Spec":"zone: ch-dk-2"}}""";
        using var answer = await Server.SendAsync(
            HttpMethod.Post, "/elsa/api/workflow-definitions/0bc11d45ce51969d/dispatch", body, await Server.TokenAsync(AccessRole.Operator));
        var run = (string)JsonNode.Parse(await answer.Content.ReadAsStringAsync(Token))!["workflowInstanceId"]!;
        await Server.Services.GetRequiredService<IWorkflowRuntime>().WaitAsync(run, Token);
        return run;
    }
}
