using System.Text.Json.Nodes;
using Masterplan.Runtime.Activities;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities;

/// <summary>Each step that waits for runs passes on why they have failed.</summary>
public sealed class ChildCauseTests
{
    private const string Cause = "The ticket is closed";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static TheoryData<string> Waiters =>
    [
        .. from type in typeof(BulkDispatchWorkflows).Assembly.GetExportedTypes()
           where !type.IsAbstract && type.GetProperty(nameof(BulkDispatchWorkflows.WaitForCompletion)) is not null
           select $"Elsa.{type.Name}",
    ];

    [Theory]
    [MemberData(nameof(Waiters))]
    public async Task The_cause_reaches_each_reader(string waiter)
    {
        await using var runtime = await TestRuntime.StartAsync();
        var lacking = new List<string>();
        foreach (var failure in (string[])["Masterplan.FailRun", "Elsa.Fault", "a fault before a clean-up"])
        {
            var step = Activity(failure.Contains('.') ? failure : "Elsa.Fault", "Refuse", ("message", Literal(Cause)));
            await ImportAsync(runtime, "child", failure.Contains('.') ? step : Always("a", step, Delay("Tidy", "00:00:00")));
            await ImportAsync(runtime, "parent", Call(waiter, "child"));
            var catching = Always("a", Call(waiter, "child"), cleanUp: null);
            catching["error"] = To("v-Problem");

            Check("the incident", await IncidentAsync(runtime, "child"));
            Check("the incident two runs above", await IncidentAsync(runtime, "parent"));
            await runtime.RunAsync(Definition(NewId(), Chart([catching, WriteJs("Say", "variables.Problem")], "a:Failed->Say"), ["Problem:String"]));
            Check("the output Error", runtime.Lines[^1]);

            void Check(string reader, string text)
            {
                if (!text.Contains(Cause))
                    lacking.Add($"{failure}: {reader}");
            }
        }

        lacking.ShouldBeEmpty();

        async Task<string> IncidentAsync(TestRuntime host, string called)
        {
            var run = await host.RunAsync(Definition(NewId(), Call(waiter, called), incidents: "ContinueWithIncidentsStrategy"));
            return (await host.Instances.IncidentsAsync(run.Id, cancellationToken: Token)).Single(one => one.InstanceId == run.Id).Message;
        }
    }

    private static string NewId() => $"caller-{Guid.NewGuid():n}";

    private static JsonObject Call(string type, string workflow) => type == "Elsa.BulkDispatchWorkflows"
        ? Activity(type, "Call", ("workflowDefinitionId", Literal(workflow)), ("items", Js("[1, 2]")))
        : Activity(type, "Call", ("workflowDefinitionId", Literal(workflow)), ("waitForCompletion", Literal(true)));

    private static async Task ImportAsync(TestRuntime runtime, string id, JsonObject root)
    {
        var definition = Definition(id, root, incidents: "FaultStrategy");
        definition.Remove("id");
        await runtime.Definitions.ImportAsync(definition.ToJsonString(), Token);
    }
}
