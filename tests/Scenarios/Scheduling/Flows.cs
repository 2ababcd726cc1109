using System.Text.Json;
using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Scenarios.Scheduling;

/// <summary>Small workflows of a user, and their runs.</summary>
internal static class Flows
{
    public static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The properties of the object become literal inputs.</summary>
    public static JsonObject Step(string type, object? inputs = null)
    {
        var step = new JsonObject { ["type"] = type.Contains('.') ? type : $"Masterplan.{type}" };
        foreach (var (name, value) in JsonSerializer.SerializeToNode(inputs ?? new { })!.AsObject())
        {
            var literal = new JsonObject { ["type"] = "Literal", ["value"] = value?.DeepClone() };
            step[name] = new JsonObject { ["expression"] = literal };
        }

        return step;
    }

    public static JsonObject OnNode(string type, string node) => Step(type, new { cluster = "demo", node });

    public static JsonObject Cron(string cronExpression)
    {
        var step = Step("Elsa.Cron", new { cronExpression });
        step["customProperties"] = new JsonObject { ["canStartWorkflow"] = true };
        return step;
    }

    /// <summary>Publishes the steps as the workflow "chore", whose name is "My chore".</summary>
    public static Task PublishChoreAsync(this Stage stage, params JsonObject[] steps)
    {
        foreach (var (index, step) in steps.Index())
            step["id"] = $"s{index}";

        return stage.ImportAsync($$"""
            {"definitionId": "chore", "name": "My chore",
             "options": {"incidentStrategyType": "ContinueWithIncidentsStrategy"},
             "inputs": [{"name": "Cluster", "type": "String"}, {"name": "Node", "type": "String"},
                        {"name": "Size", "type": "Int32"}],
             "root": {"id": "All", "type": "Elsa.Sequence", "activities": {{new JsonArray(steps)}} } }
            """);
    }

    public static async Task ImportAsync(this Stage stage, string workflow)
    {
        Directory.CreateDirectory(stage.Data);
        await using var records = stage.Records;
        await records.Definitions.ImportAsync(workflow, Token);
    }

    /// <summary>Serves at the real cloud's speed, because the calendar has no other.</summary>
    public static async Task ServeForAsync(this Stage stage, double minutes)
    {
        using var host = await ServingHost.StartAsync(stage, "1", Token);
        await Task.Delay(TimeSpan.FromMinutes(minutes), stage.Clock, Token);
        host.Stop();
        (await host.EndAsync()).ShouldSucceed();
    }

    public static void SkipTo(this Stage stage, int hour, int minute = 0)
    {
        var now = TimeOnly.FromTimeSpan(stage.Clock.GetUtcNow().TimeOfDay);
        stage.Pass(new TimeOnly(hour, minute) - now);
    }

    public static string Freeze(this Stage stage, int inDays = 0) =>
        $"maintenance: {{freezes: [{stage.Clock.GetUtcNow().AddDays(inDays):yyyy-MM-dd}]}}";

    /// <summary>Oldest first, with their inputs.</summary>
    public static async Task<WorkflowInstance[]> RunsOfAsync(this Stage stage, string workflow = "chore")
    {
        await using var records = stage.Records;
        var filter = new InstanceFilter { DefinitionId = workflow, Ascending = true };
        var page = await records.Instances.ListAsync(filter, Token);
        return await Task.WhenAll(page.Items.Select(run => records.Instances.GetAsync(run.Id, Token)));
    }
}
