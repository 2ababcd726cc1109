using Masterplan.Operations.Access;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Previews;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Elsa.Runs;

/// <summary>The route behind Studio's tab Test. It takes drafts, so it is for admins.</summary>
internal static class StepTestEndpoint
{
    public static void MapStepTests(this IEndpointRouteBuilder api) =>
        api.MapPost("/tests/activities", (Delegate)AnswerAsync).Demand(AccessRole.Admin).WithMetadata(new AuditedAttribute("Test a step"));

    private static async Task<IResult> AnswerAsync(HttpContext context)
    {
        var request = await Body.ReadAsync<TestRequest>(context.Request);
        var workflow = await FindWorkflowAsync(request.WorkflowDefinitionHandle, context);
        if (workflow is null)
            return Results.NotFound();

        var step = FindStep(workflow, request.ActivityHandle);
        var test = new StepTest(step.Node)
        {
            Input = request.Input ?? [],
            Variables = TestValuesOf(workflow),
            Outputs = (request.Outputs ?? []).ToDictionary(),
        };
        AuditTrail.Describe($"Test the step '{step.Name}' of {DefinitionAudit.Title(workflow)}");

        var result = await context.RequestServices.GetRequiredService<StepTests>().RunAsync(workflow, step, test, context.RequestAborted);
        context.Concerns(result.Cluster.Length > 0 ? result.Cluster : null);
        return ElsaJson.Json(ModelOf(result));
    }

    private static Task<WorkflowDefinition?> FindWorkflowAsync(WorkflowHandle? handle, HttpContext context)
    {
        var definitions = context.RequestServices.GetRequiredService<IWorkflowDefinitions>();
        if (handle?.DefinitionVersionId is not null)
            return definitions.FindByVersionIdAsync(handle.DefinitionVersionId, context.RequestAborted);
        if (handle?.DefinitionId is not null)
        {
            var version = Versions.Of(handle.VersionOptions, VersionOptions.Latest);
            return definitions.FindAsync(handle.DefinitionId, version, context.RequestAborted);
        }

        throw new RequestRefusedException("workflowDefinitionHandle", "Name the workflow with definitionId or definitionVersionId.");
    }

    private static DrawnStep FindStep(WorkflowDefinition workflow, StepHandle? handle)
    {
        var named = handle?.ActivityId ?? handle?.ActivityNodeId
            ?? throw new RequestRefusedException("activityHandle", "Name the step with activityId or activityNodeId.");
        return new WorkflowDrawing(workflow.Document).Steps.FirstOrDefault(step => step.Id == named || NodeIdOf(step) == named)
            ?? throw new RequestRefusedException("activityHandle", $"The saved workflow has no step '{named}'. Save it first.");
    }

    private static string NodeIdOf(DrawnStep step) =>
        $"{(step.Container is null ? ActivityCompletion.Workflow : NodeIdOf(step.Container))}:{step.Id}";

    /// <summary>Studio stores them as texts, by the variable's id. A list or an object is written as JSON.</summary>
    private static Dictionary<string, object?> TestValuesOf(WorkflowDefinition workflow)
    {
        var values = (workflow.Document["customProperties"] as JsonObject)?["VariableTestValues"] as JsonObject ?? [];
        return values.Where(value => value.Value is not null).ToDictionary(value => value.Key, value => (object?)Parsed(value.Value!));

        static JsonNode Parsed(JsonNode value) => References.Parse($$"""{"value": {{value}}}""")?["value"] switch
        {
            JsonArray list => list,
            JsonObject members => members,
            _ => value,
        };
    }

    /// <summary>Studio shows only these members, so the plan is among the outputs.</summary>
    private static object ModelOf(StepTestResult result)
    {
        var outputs = result.Step?.Outputs.ToDictionary() ?? [];
        if (result.Plan is not null)
            outputs["Step's plan"] = result.Plan;
        if (result.Warning is not null)
            outputs["Test's warning"] = result.Warning;

        var outcomes = result.Step?.Outcomes ?? [];
        return new
        {
            Status = StatusOf(result),
            ActivityState = result.Step?.Inputs ?? new Dictionary<string, object?>(),
            Outputs = outputs,
            Payload = outcomes.Count == 0 ? [] : new Dictionary<string, object> { ["Outcomes"] = outcomes },
            Exception = result.Error is null ? null : new { Type = nameof(Exception), Message = result.Error },
        };
    }

    private static ActivityStatus StatusOf(StepTestResult result)
    {
        if (result.Error is not null)
            return ActivityStatus.Faulted;

        return result.Step?.Waits == true ? ActivityStatus.Running : ActivityStatus.Completed;
    }

    /// <summary>The last two are not Elsa's: the workflow's inputs, and the outputs of other steps by their ids.</summary>
    private sealed record TestRequest(
        WorkflowHandle? WorkflowDefinitionHandle,
        StepHandle? ActivityHandle,
        Dictionary<string, object?>? Input,
        Dictionary<string, IReadOnlyDictionary<string, object?>>? Outputs);

    private sealed record WorkflowHandle(string? DefinitionId, string? VersionOptions, string? DefinitionVersionId);

    private sealed record StepHandle(string? ActivityId, string? ActivityNodeId);
}
