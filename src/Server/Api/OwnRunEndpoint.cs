using System.ComponentModel;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Schedules;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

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

    public static async Task<OwnRun> StartAsync(
        string name, OwnRunRequest request, [Description(Answer.AboutPlanParameter)] string? acceptedLosses, HttpContext context)
    {
        context.Concerns(name);
        var (services, token) = (context.RequestServices, context.RequestAborted);
        var workflow = await FindAsync(services, request.Workflow ?? "", token);
        var starting = services.GetRequiredService<RunStarting>();
        var sender = context.Sender(workflow.DefinitionId, request);
        var answer = new Answer(request.AcceptLosses, acceptedLosses);
        var started = await starting.StartAsync(sender, () => PrepareAsync(workflow, name, request, answer, context), token);
        context.Concerns(name, started.Run);

        var known = await services.GetRequiredService<ClusterRegistry>().ListAsync(token);
        var visited = ClusterSteps.Visited(workflow.Document["root"], known.Select(cluster => cluster.Name));
        return new(started.Run, started.IsRejoined)
        {
            Queued = await services.GetRequiredService<IStartQueues>().DescribeWaitAsync(started.Run, token),
            OtherClusters = [.. OwnInputs.OtherClusters(workflow, name).Union(visited).Except([name])],
        };
    }

    private static async Task<RunRequest> PrepareAsync(
        WorkflowDefinition workflow, string name, OwnRunRequest request, Answer answer, HttpContext context)
    {
        var (services, token) = (context.RequestServices, context.RequestAborted);
        var start = new StartRequest(workflow.DefinitionId)
        {
            DefinitionVersionId = workflow.Id,
            CorrelationId = name,
            Input = await ReadInputsAsync(workflow, name, request, context),
            TriggerActivityId = await services.GetRequiredService<ScheduleBoard>().EntryOfAsync(workflow, token),
        };
        AuditTrail.Describe($"Start {DefinitionAudit.Title(workflow)}");

        // A command that has started its own host continues the run that it was interrupted in.
        var isServed = services.GetRequiredService<HostSetup>().Begin.IsCompleted;
        var isQueued = isServed && await services.GetRequiredService<IStartQueues>().HasQueueAsync(workflow.Id, name);
        var needsPlan = answer.HasPlan || WorkflowCalls.MayReachCluster(workflow.Document);
        return new(start) { Rejoins = !isQueued, Answer = answer, ReadPlan = needsPlan ? ReadPlanAsync : null };

        async Task<PlanOutline> ReadPlanAsync()
        {
            var plan = await services.GetRequiredService<RunPreviews>().ReadAsync(workflow.DefinitionId, new(start.Input), token);
            return plan.OutlineOfAll();
        }
    }

    public static async Task<OwnRunPreview> PlanAsync(string name, OwnRunRequest request, HttpContext context)
    {
        context.Concerns(name);
        var (services, token) = (context.RequestServices, context.RequestAborted);
        var workflow = await FindAsync(services, request.Workflow ?? "", token);
        var inputs = await ReadInputsAsync(workflow, name, request, context);
        await services.GetRequiredService<StartChecks>().CheckClustersAsync([name, .. OwnInputs.OtherClusters(workflow, name)], token);
        var plan = await services.GetRequiredService<RunPreviews>().ReadAsync(workflow.DefinitionId, new(inputs), token);

        // A start also refuses a name in a step that the plan leaves out.
        if (plan.Obstacles.Count == 0)
            await new WrittenNames(workflow.Document).RequireAsync(name, services, token);
        return plan;
    }

    private static async Task<WorkflowDefinition> FindAsync(IServiceProvider services, string name, CancellationToken token)
    {
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var shipped = name == WorkflowIds.StagedUpgrade ? await definitions.FindAsync(name, VersionOptions.Published, token) : null;
        return shipped ?? await UsersWorkflows.FindAsync(services, name, token);
    }

    private static async Task<Dictionary<string, object?>> ReadInputsAsync(
        WorkflowDefinition workflow, string name, OwnRunRequest request, HttpContext context)
    {
        var services = context.RequestServices;
        var canned = await RequestedResults.ReadAsync(request, workflow, name, context);
        var texts = (request.Inputs ?? []).UnionBy(canned?.Inputs ?? [], input => input.Key, StringComparer.OrdinalIgnoreCase);
        var inputs = OwnInputs.Read(workflow, name, texts.ToDictionary());
        if (canned is not null)
        {
            // Viewers can read a run's input.
            var mask = SecretMasks.MaskOf(services.GetRequiredService<ClusterSecrets>(), name);
            inputs[CannedResults.InputKey] = JsonSerializer.Serialize(canned.Results.Select(result => result.Masked(mask.Hide)));
        }

        if (workflow.DefinitionId == WorkflowIds.StagedUpgrade)
            await StagedUpgrade.CheckAsync(services, inputs, context.RequestAborted);

        var mayBeNew = UsersWorkflows.BuildsItsCluster(workflow);
        await UsersWorkflows.CheckNamesAsync(services, workflow, name, context.RequestAborted, mayBeUnknown: mayBeNew);
        return RuntimeJson.Deserialize<Dictionary<string, object?>>(inputs.ToJsonString())!;
    }
}

/// <summary>The workflow is a name or an id. Inputs that are no text are written as JSON.</summary>
internal sealed record OwnRunRequest(string? Workflow, Dictionary<string, string>? Inputs = null)
{
    [Description("Mocks for a rehearsal.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ResultsFile? Results { get; init; }

    [Description("The name of a case in these results.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Case { get; init; }

    [Description("Accept all losses.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AcceptLosses { get; init; }
}

internal sealed record OwnRun(string Run, bool Rejoined)
{
    [Description("What the run waits for, if it is in a queue.")]
    public string? Queued { get; init; }

    [Description("Further clusters that the workflow's steps name.")]
    public IReadOnlyList<string> OtherClusters { get; init; } = [];
}
