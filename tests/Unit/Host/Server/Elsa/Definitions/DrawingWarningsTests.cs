using System.Text.Json.Nodes;
using Masterplan.Host.Tests.Web;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Server.Elsa.Definitions;

public sealed class DrawingWarningsTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private VersionChecks Checks => shared.Server.Services.GetRequiredService<VersionChecks>();

    [Theory]
    [InlineData("send:500>send", "After '500', the step 'send' runs again without a pause")]
    [InlineData("job:Failed>log log>job", "After 'Failed', the step 'job' runs again without a pause")]
    [InlineData("check:Worse>check", "After 'Worse', the step 'check' runs again without a pause")]
    [InlineData("send:500>blink blink>send", "runs again without a pause")]
    [InlineData("send:500>if if:True>nap if:False>send nap>send", "runs again without a pause")]
    [InlineData("send:200>if if:False>send", "A loop repeats the step 'send' without a pause")]
    [InlineData("log>while", "A loop repeats the step 'job' without a pause")]
    [InlineData("log>log2 log2>log", "The loop with the step 'log' has no pause and no way out")]
    [InlineData("send:500>nap nap>send", null)]
    [InlineData("send:Timeout>send", null)]
    [InlineData("job:Failed>ask ask:Approved>job", null)]
    [InlineData("log>if if:False>log if:True>send", null)]
    public void Loop_needs_a_pause(string lines, string? warning) => Check(lines, warning);

    [Theory]
    [InlineData("job:Failed>log", "If the step 'job' ends with 'Failed', the run can still end as succeeded")]
    [InlineData("send:500>end send:Timeout>end", "If the step 'send' ends with '500' or 'Timeout', the run can")]
    [InlineData("check:Worse>job job:Failed>fault", "If the step 'check' ends with 'Worse'")]
    [InlineData("job:Failed>if if:True>fault", "If the step 'job' ends with 'Failed'")]
    [InlineData("job:Failed>log job:Succeeded>fault", "If the step 'job' ends with 'Failed'")]
    [InlineData("always>log", "If the step 'job' ends with 'Failed'")]
    [InlineData("log>request", "If the step 'request' ends with 'Timeout'")]
    [InlineData("always>fault", null)]
    [InlineData("job:Failed>log log>fault", null)]
    [InlineData("job:Failed>log job:Failed>log2 log2>fault", null)]
    [InlineData("job:Failed>if if:True>nap nap>job if:False>fault job:Succeeded>end", null)]
    [InlineData("ask:Rejected>log", null)]
    [InlineData("send:404>log", null)]
    public void Path_for_a_failure_ends_as_failed(string lines, string? warning) => Check(lines, warning);

    [Theory]
    [InlineData("log>end end>log2", "The step 'log2' never runs, because nothing follows 'end'")]
    [InlineData("if:True>log if:False>log2 log>all log2>all", "'all' waits for all its branches, but 'if' takes only one")]
    [InlineData("if:True>log if:True>log2 log>all log2>all", null)]
    [InlineData("log>decision", "The step 'decision' reads an output of 'ask', but no step has that name or id")]
    [InlineData("ask:Approved>typo", "which has no output 'Decison'. It has: ")]
    public void Step_that_cannot_work_is_named(string lines, string? warning) => Check(lines, warning);

    [Theory]
    [InlineData("ask>decision decision>log", "A later step reads the outcome of 'ask', but no decision tests it. The run stops")]
    [InlineData("ask>log log>approved", "The step 'log' runs before a decision tests the outcome of 'ask'. The run continues")]
    [InlineData("ask>decision decision>approved approved:True>log", null)]
    [InlineData("send>status", "The step 'send' takes 'Done' also after '404' or '500' or 'Unmatched status code'")]
    public void Verdict_needs_a_decision_before_further_work(string lines, string? warning) => Check(lines, warning);

    [Fact]
    public void Shipped_workflows_and_templates_have_no_warning()
    {
        var documents = Release.OfProgram().Workflows.Select(shipped => shipped.Document).Concat(WorkflowTemplates.Read());
        var warnings = documents.SelectMany(Checks.Warnings, (document, warning) => $"{document["definitionId"]}: {warning}");

        warnings.ShouldBeEmpty();
        documents.SelectMany(Checks.Faults).ShouldBeEmpty();
    }

    [Fact]
    public void Copy_of_a_shipped_workflow_has_no_goal_that_reports_its_failures()
    {
        var copy = Release.OfProgram().Find("staged-upgrade")!.Document;
        copy["definitionId"] = "mine";

        Checks.Warnings(copy).Texts().ShouldContain(warning => warning.Contains("can still end as succeeded"));
    }

    private static JsonObject Step(string id) => id.TrimEnd('2') switch
    {
        "send" => Activity("Elsa.FlowSendHttpRequest", id, Address(), ("expectedStatusCodes", Input("Object", "[200,404,500]"))),
        "request" => Activity("Elsa.SendHttpRequest", id, Address(), ("timeout", Step("log2"))),
        "job" => Activity("Masterplan.RunJob", id, ("image", Literal("busybox"))),
        "check" => Activity("Masterplan.CheckHealth", id),
        "ask" => Activity("Masterplan.WaitForApproval", id, ("subject", Literal("Go?"))),
        "nap" => Activity("Elsa.Delay", id, ("timeSpan", Literal("10s"))),
        "blink" => Activity("Elsa.Delay", id, ("timeSpan", Literal("00:00:00"))),
        "if" => Activity("Elsa.FlowDecision", id),
        "approved" => Activity("Elsa.FlowDecision", id, ("condition", Script("getOutputFrom('ask', 'Decision') == 'Approved'"))),
        "decision" => Activity("Elsa.WriteLine", id, ("text", Script("getOutputFrom('ask', 'Decision')"))),
        "typo" => Activity("Elsa.WriteLine", id, ("text", Script("getOutputFrom('ask', 'Decison')"))),
        "status" => Activity("Elsa.WriteLine", id, ("text", Script("getOutputFrom('send', 'StatusCode')"))),
        "all" => Activity("Elsa.FlowJoin", id, ("mode", Literal("WaitAll"))),
        "while" => Activity("Elsa.While", id, ("body", Step("job"))),
        "always" => Activity("Masterplan.Always", id, ("body", Chart("body", "job:Failed>log2"))),
        "end" => Activity("Elsa.End", id),
        "fault" => Activity("Elsa.Fault", id),
        _ => Activity("Elsa.WriteLine", id, ("text", Literal(id))),
    };

    private static (string, JsonNode?) Address() => ("url", Literal("https://example.org"));

    private static JsonObject Script(string text) => Input("JavaScript", text);

    private static JsonObject Chart(string id, string lines)
    {
        var ends = lines.Split(' ').Select(line => line.Split(':', '>')).ToList();
        var steps = ends.SelectMany(line => new[] { line[0], line[^1] }).Distinct().Select(Step);
        var connections = ends.Select(line => new JsonObject
        {
            ["source"] = line[0],
            ["sourcePort"] = line.Length == 3 ? line[1] : "Done",
            ["target"] = line[^1],
        });
        return Activity("Elsa.Flowchart", id, ("activities", new JsonArray([.. steps])), ("connections", new JsonArray([.. connections])));
    }

    private void Check(string lines, string? warning)
    {
        var warnings = Checks.Warnings(new JsonObject { ["definitionId"] = "drawn", ["root"] = Chart("flow", lines) }).Texts();

        if (warning is null)
            warnings.ShouldBeEmpty();
        else
            warnings.ShouldHaveSingleItem().ShouldContain(warning);
    }
}
