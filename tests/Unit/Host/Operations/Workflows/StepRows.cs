using System.Text.Json.Nodes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Tests.Server.Api;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Microsoft.Extensions.DependencyInjection;
using static Masterplan.Host.Tests.Server.Api.EndpointFlow;

namespace Masterplan.Host.Tests.Operations.Workflows;

/// <summary>Masterplan's own steps as the rows of a table, each with just enough inputs to be published.</summary>
internal static class StepRows
{
    public static readonly string[] WithoutCluster = ["Notify", "NotifyWebhook", "IgnoreFreeze", "CheckInputs"];

    public static List<ActivityDescriptor> Of(IServiceProvider services) =>
    [
        .. from kind in services.GetRequiredService<IActivityRegistry>().Descriptors
           where kind.ClrType.Assembly == typeof(DurableActivity).Assembly && !kind.ClrType.IsAssignableTo(typeof(IFrame))
           select kind,
    ];

    public static JsonObject Draw(ActivityDescriptor kind)
    {
        var step = EndpointFlow.Activity(kind.TypeName, kind.Name);
        foreach (var input in kind.Inputs.Where(input => input.IsRequired || input.Name == "Cluster"))
            step[input.JsonName] = Literal(SampleOf(input));
        if (kind.Name.StartsWith("ForEach", StringComparison.Ordinal))
            step["body"] = EndpointFlow.Activity("Elsa.WriteLine", $"In{kind.Name}", ("text", Literal("hello")));
        return step;
    }

    public static JsonObject Call(string workflow, string syntax = "Literal") =>
        EndpointFlow.Activity("Elsa.ExecuteWorkflow", "call", ("workflowDefinitionId", Input(syntax, workflow)));

    /// <summary>The steps along a line.</summary>
    public static JsonObject Document(string id, params JsonObject[] steps) =>
        JsonNode.Parse(Save(id, new() { ["incidentStrategyType"] = "ContinueWithIncidentsStrategy" }, steps))!["model"]!.DeepClone().AsObject();

    private static string SampleOf(InputDescriptor input)
    {
        if (input.Options is string[] choices)
            return choices[^1];
        if (input.Name == "Manifest")
            return "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}";
        if (input.Type == typeof(TimeSpan))
            return "1s";
        if (input.Type == typeof(int) || input.Type == typeof(int?))
            return "1";
        return input.Type == typeof(string) ? "nowhere" : "[]";
    }
}
