using System.ComponentModel;
using Masterplan.Activities.Records;
using Masterplan.Activities.Runbooks;
using Masterplan.Activities.Steps;
using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Clusters.Plans;
using Masterplan.Host.Clusters.Runbooks;
using Masterplan.Host.Clusters.Schedules;
using Masterplan.Host.Elsa.Definitions;
using Masterplan.Host.Elsa.Definitions.Files;
using Masterplan.Host.Elsa.Definitions.Shipped;
using Masterplan.Host.Elsa.Runs;
using Masterplan.Host.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Api;

/// <summary>Starts a user's own workflow for a cluster.</summary>
internal static class OwnRunEndpoint
{
    public static void MapOwnRuns(this IEndpointRouteBuilder api)
    {
        api.MapPost("/clusters/{name}/runs", StartAsync).Audited("Start a workflow", AccessRole.Operator)
            .Answers<OwnRun>("Starts a published workflow of your own, or names its active run with the same inputs.", 400);
        api.MapPost("/clusters/{name}/dry-run", PlanAsync).Audited("Plan a workflow", AccessRole.Operator).ForPlans()
            .Answers<OwnRunPreview>("What a workflow of your own would do with these inputs. Changes nothing.", 400);
    }

    public static async Task<OwnRun> StartAsync(string name, OwnRunRequest request, HttpContext context)
    {
        var (services, token) = (context.RequestServices, context.RequestAborted);
        var (workflow, inputs) = await CheckAsync(name, request, context);

        var entry = await services.GetRequiredService<ScheduleBoard>().EntryOfAsync(workflow, token);
        var start = await services.GetRequiredService<Starter>()
            .PrepareAsync(workflow.DefinitionId, new(CorrelationId: name, entry, null, null, inputs, null), context)
            ?? throw new ConfigurationException($"The workflow '{request.Workflow}'", "", "It was just retracted.");

        // A command that has started its own host continues the run that it was interrupted in.
        var queues = services.GetRequiredService<IStartQueues>();
        var waitsItsTurn = services.GetRequiredService<HostSetup>().Begin.IsCompleted && await queues.HasQueueAsync(workflow.Id, name);
        var same = waitsItsTurn ? null : await FindSameAsync(services.GetRequiredService<IWorkflowInstances>(), start, token);
        var id = same ?? await services.GetRequiredService<IWorkflowRuntime>().StartAsync(start, token);
        context.Concerns(name, id);
        var known = await services.GetRequiredService<ClusterRegistry>().ListAsync(token);
        var visited = ClusterSteps.Visited(workflow.Document["root"], known.Select(cluster => cluster.Name));
        return new(id, Rejoined: same is not null)
        {
            Queued = await queues.DescribeWaitAsync(id, token),
            OtherClusters = [.. OwnInputs.OtherClusters(workflow, name).Union(visited).Except([name])],
        };
    }

    private static async Task<OwnRunPreview> PlanAsync(string name, OwnRunRequest request, HttpContext context)
    {
        var (workflow, inputs) = await CheckAsync(name, request, context);
        var values = RuntimeJson.Deserialize<Dictionary<string, object?>>(inputs.ToJsonString())!;
        var previews = context.RequestServices.GetRequiredService<RunPreviews>();
        return await previews.ReadAsync(workflow.DefinitionId, new(values), context.RequestAborted);
    }

    private static async Task<(WorkflowDefinition Workflow, JsonObject Inputs)> CheckAsync(
        string name, OwnRunRequest request, HttpContext context)
    {
        context.Concerns(name);
        var (services, token) = (context.RequestServices, context.RequestAborted);
        var workflow = await FindAsync(services, request.Workflow ?? "", token);
        var canned = await RequestedResults.ReadAsync(request, workflow, name, context);
        var texts = (request.Inputs ?? []).UnionBy(canned?.Inputs ?? [], input => input.Key, StringComparer.OrdinalIgnoreCase);
        var inputs = OwnInputs.Read(workflow, name, texts.ToDictionary());
        if (canned is not null)
        {
            // Viewers can read a run's input.
            var mask = StepValues.MaskOf(services.GetRequiredService<ClusterSecrets>(), name);
            inputs[CannedResults.InputKey] = JsonSerializer.Serialize(canned.Results.Select(result => result.Masked(mask.Hide)));
        }

        await OwnStartCheck.PassAsync(services, workflow, name, token);
        return (workflow, inputs);
    }

    private static async Task<string?> FindSameAsync(IWorkflowInstances instances, StartRequest start, CancellationToken token)
    {
        var filter = new InstanceFilter { DefinitionId = start.DefinitionId, Status = WorkflowStatus.Running, RootsOnly = true };
        foreach (var run in (await instances.ListAsync(filter, token)).Items)
        {
            if (JsonNode.DeepEquals(JsonOf((await instances.GetAsync(run.Id, token)).Input), JsonOf(start.Input)))
                return run.Id;
        }

        return null;
    }

    private static JsonNode? JsonOf(IEnumerable<KeyValuePair<string, object?>> input) =>
        JsonNode.Parse(RuntimeJson.Serialize(input.Where(pair => pair.Key != RunStarter.InputKey).ToDictionary()));

    public static async Task<WorkflowDefinition> FindAsync(IServiceProvider services, string name, CancellationToken token)
    {
        var shipped = services.GetRequiredService<ShippedWorkflows>();
        var published = await services.GetRequiredService<IWorkflowDefinitions>().ListAsync(VersionOptions.Published, token);
        var own = published.Where(workflow => !shipped.Has(workflow.DefinitionId) && !workflow.IsInternal).ToList();
        var named = own.FindAll(workflow => string.Equals(workflow.Name, name, StringComparison.OrdinalIgnoreCase));
        var ids = string.Join(", ", named.Select(workflow => workflow.DefinitionId));
        var hasOwn = named.Count > 0 || own.Exists(workflow => workflow.DefinitionId == name);
        var operation = Operation.Find(name) ?? Operation.All.FirstOrDefault(one => !hasOwn && one.Command == name);
        if (operation is not null)
            throw Refusal($"It has a command of its own. See `masterplan help {operation.Command}`.");

        var known = string.Join(", ", own.Select(workflow => $"'{workflow.Name ?? workflow.DefinitionId}'"));
        return own.Find(workflow => workflow.DefinitionId == name) ?? named switch
        {
            [var only] => only,
            [] when own.Count == 0 => throw Refusal("You have published no workflow of your own. Create one in Studio."),
            [] => throw Refusal($"It is none of your published workflows: {known}."),
            _ => throw Refusal($"Several have this name. Use an id: {ids}."),
        };

        ConfigurationException Refusal(string why) => new($"The workflow '{name}'", "", why);
    }
}

/// <summary>The workflow is a name or an id. Inputs that are no text are written as JSON.</summary>
internal sealed record OwnRunRequest(string? Workflow, Dictionary<string, string>? Inputs = null)
{
    [Description("Canned results for a rehearsal.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ResultsFile? Results { get; init; }

    [Description("The name of a case in these results.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Case { get; init; }
}

internal sealed record OwnRun(string Run, bool Rejoined)
{
    [Description("What the run waits for, if it is in a queue.")]
    public string? Queued { get; init; }

    [Description("Further clusters that the workflow's steps name.")]
    public IReadOnlyList<string> OtherClusters { get; init; } = [];
}
