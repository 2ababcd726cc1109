using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using static Masterplan.Scenarios.Runbooks.Runbook;

namespace Masterplan.Scenarios.Runbooks;

public sealed class WrongValueTests
{
    private const string OfInput = "comes from the run's input 'Text'.* runs retry --input Text=VALUE ";

    [Fact]
    public async Task A_mistyped_node_is_corrected_and_the_backup_before_it_is_not_taken_again()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var drain = Step("DrainNode", new { node = "${input:Text}" });
        await ImportAsync(stage, Suspending(Step("BackupEtcd"), drain, Step("UncordonNode", new { node = "=input.Text" })));
        var suspended = (await stage.RunAsync([.. Run, "--input", "Text=demo-wroker-1"])).ShouldExitWith(3);

        var both = await stage.RunAsync("runs", "retry", suspended.Run, "--input", "Text=demo-worker-1", "--latest");
        var unknown = await stage.RunAsync("runs", "retry", suspended.Run, "--input", "Node=demo-worker-1");
        (await stage.RunAsync("runs", "retry", "--input", "Text=demo-worker-1", suspended.Run)).ShouldSucceed();

        both.ShouldExitWith(2).Errors.ShouldContain("cannot be combined");
        unknown.ShouldExitWith(2).Errors.ShouldContain("no such input");
        var shown = (await stage.RunPlainAsync("runs", "show", suspended.Run)).Output;
        shown.ShouldMatch("(?s)Back up etcd.*Drain node  done.*Uncordon node  done.*corrected from \"demo-wroker-1\" to \"demo-worker-1\"");
        shown.ShouldNotMatch("(?s)Back up etcd.*Back up etcd");
    }

    [Fact]
    public async Task The_remedy_follows_from_the_origin_of_the_wrong_value()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var call = Step("Elsa.ExecuteWorkflow", new { workflowDefinitionId = "called", waitForCompletion = true, input = "=({Cluster: 'demo', Text: 'x-9'})" });
        await ImportAsync(stage, Suspending(Step("CordonNode", new { node = "${input:Text}" })).Replace("\"mine\"", "\"called\""));
        (JsonObject Step, string Remedy)[] cases =
        [
            (Step("CordonNode", new { node = "${input:Text}" }), OfInput),
            (Step("CordonNode", new { node = "=getInput('Text')" }), OfInput),
            (Step("ListNodes", new { names = "worker-1, ${input:Text}" }), OfInput),
            (Step("PushManifest", new { node = "master-1", manifest = "${input:Text}" }), OfInput),
            (Step("PushManifest", new { node = "master-9", manifest = "${input:Text}" }), "written in the step's input 'Node'.* runs retry --latest "),
            (Step("CordonNode", new { node = "${output:List.First}0" }), "input 'Node' gets its value from a variable or an earlier step"),
            (Step("PlanCluster", new { spec = "masters: {count: 2}" }), "written in the step's input 'Spec'"),
            (call, "which the calling workflow has passed on"),
        ];

        foreach (var (step, remedy) in cases)
        {
            await ImportAsync(stage, Suspending(Step("ListNodes").Named("List"), step));
            var suspended = (await stage.RunAsync([.. Run, "--input", "Text=wroker-1"])).ShouldExitWith(3);

            suspended.Summary["next"].ShouldMatch(remedy, $"{step}");
            suspended.Summary["next"].ShouldNotContain("--spec");
            (await stage.RunAsync("runs", "cancel", suspended.Run)).ShouldSucceed();
        }
    }

    [Fact]
    public async Task A_plan_names_the_output_that_it_lacks_and_still_reports_a_real_error()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        const string OfRequest = "lacks the output 'Parsed Content' of the step 'Ask'";
        const string OfCommand = "lacks the output 'Output' of the step 'Read'";
        (JsonObject[] Steps, string Shown)[] cases =
        [
            ([Script("getOutputFrom('Ask', 'ParsedContent').filter(one => one)")], OfRequest),
            ([Script("setVariable('Copy', getOutputFrom('Ask', 'ParsedContent'))"), Script("variables.Copy.length")], OfRequest),
            ([Script("JSON.parse(getOutputFrom('Read', 'Output'))")], OfCommand),
            ([Step("CordonNode", new { node = "${output:Ask.ParsedContent.node}" })], OfRequest),
            ([Step("GetObjects", new { kind = "${output:Read.Output}" })], OfCommand),
            ([Step("Elsa.ForEach", new { items = "=getOutputFrom('Ask', 'ParsedContent')" }, Step("BackupEtcd"))], "may take another way at 'For Each'"),
            ([Script("typo()")], "typo is not defined"),
        ];

        foreach (var (steps, shown) in cases)
        {
            var ask = Step("Elsa.SendHttpRequest", new { url = "https://cmdb.invalid/nodes" }).Named("Ask");
            await PublishAsync(stage, [ask, Step("RunCommand", new { node = "worker-1", command = "hostname" }).Named("Read"), .. steps]);

            var plan = (await stage.RunPlainAsync([.. Run, "--dry-run"])).ShouldSucceed().Output;

            plan.ShouldContain(shown);
            plan.Contains("failed:").ShouldBe(shown.Contains("typo"), plan);
        }

        static JsonObject Script(string script) => Step("Elsa.RunJavaScript", new { script });
    }

    private static string Suspending(params JsonObject[] steps) =>
        Definition(steps).Replace("\"inputs\":", """ "options": {"incidentStrategyType": "ContinueWithIncidentsStrategy"}, "inputs":""");
}
