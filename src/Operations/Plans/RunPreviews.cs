using Masterplan.Activities.Clusters.Plans;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Composition;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Plans;

/// <summary>The one plan of an operation, for a dry run, a confirmation and the console.</summary>
internal sealed class RunPreviews(
    IServiceProvider services,
    WorkflowWalk walk,
    ActiveRuns active,
    TimeProvider clock)
    : IOperationPlans
{
    private const string Rest = "The rest of the run";
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>The input has passed the checks of a start.</summary>
    public async Task<RunPreview> ReadAsync(Operation operation, RunInput input, CancellationToken cancellationToken)
    {
        if (operation is BootstrapOperation)
        {
            var bootstraps = services.GetRequiredService<BootstrapPreviews>();
            return await bootstraps.ReadAsync(input, onlyChanged: false, cancellationToken);
        }

        if (operation is IOwnPreview own)
            return await own.PreviewAsync(services, input, cancellationToken);

        var scope = new OperationScope(services, input, cancellationToken);
        var plan = await scope.PlanAsync();
        var preview = await Preview.OfAsync(services, plan, operation.Footprint, cancellationToken);
        var result = new PreviewResult(preview) { KnownLosses = await operation.LostMachinesAsync(scope) };
        var start = new StartRequest(operation.Id) { Input = input.Values };
        var mayLose = operation.Consent != Consent.None;
        var found = await WalkAsync(WalkOf(start), preview, result, mayLose, cancellationToken);
        var fields = preview.Stored is { } stored ? SpecChanges.Fields(stored, preview.Plan.Spec) : [];
        var ofSpec = fields.Select(change => $"{change}").ToList();
        var losses = await operation.LossesAsync(scope);
        var cancels = await active.CancelledByAsync(operation.Id, input.Cluster, cancellationToken);

        var request = new RunPreview(input.Cluster)
        {
            Workflow = operation.Id,
            Cloud = CloudName.Of(services.GetRequiredService<CloudEndpoint>().IsRehearsal),
            Changes = await operation.VersionChangeAsync(scope) is { } version ? [version, .. ofSpec] : ofSpec,
            ChangedFields = fields,
            StoredSpec = preview.Stored,
            LossItems = losses,
            Warnings = [.. cancels.Except(losses.Select(loss => loss.Text))],
            Obstacles = await ConflictsAsync(operation, scope),
        };
        return request.With(found);
    }

    async Task<PlanOutline> IOperationPlans.OutlineAsync(Operation operation, RunInput input, CancellationToken cancellationToken) =>
        (await ReadAsync(operation, input, cancellationToken)).Outline();

    /// <summary>The plan of a user's own workflow. A start's checks admit an unknown cluster only if the workflow builds it.</summary>
    public Task<OwnRunPreview> ReadAsync(string workflow, RunInput input, CancellationToken cancellationToken) =>
        ReadAsync(workflow, input, WalkOf(new(workflow) { Input = input.Values }), cancellationToken, mayBeNew: true);

    /// <summary>A schedule's run has no cluster of its own. Its plan lists every cluster among the others.</summary>
    public Task<OwnRunPreview> ReadAsync(StartRequest start, CancellationToken cancellationToken) =>
        ReadAsync(start.DefinitionId, new(start.Input), WalkOf(start), cancellationToken);

    /// <summary>The plan of the version that the request names, which may be a draft, and may build its cluster.</summary>
    public Task<OwnRunPreview> ReadVersionAsync(StartRequest start, CancellationToken cancellationToken) =>
        ReadAsync(start.DefinitionId, new(start.Input), WalkOf(start), cancellationToken, mayBeNew: true);

    /// <summary>The plan of any part of a workflow.</summary>
    public async Task<OwnRunPreview> ReadAsync(
        string workflow, RunInput input, PlanWalk steps, CancellationToken cancellationToken, bool mayBeNew = false)
    {
        var scope = new OperationScope(services, input, cancellationToken);
        var plan = await FirstPlanAsync(scope, mayBeNew);
        var footprint = ClusterWorkflows.FootprintOf(workflow);
        var preview = await Preview.OfAsync(services, plan, footprint, cancellationToken);
        preview.IsOfUsersWorkflow = !ClusterWorkflows.Ids.Contains(workflow);
        preview.Part<OtherClusters>().AreIncluded = true;
        var found = await WalkAsync(steps, preview, new(preview), mayLose: false, cancellationToken);

        var request = new RunPreview(input.Cluster)
        {
            Workflow = workflow,
            Cloud = CloudName.Of(services.GetRequiredService<CloudEndpoint>().IsRehearsal),
        };
        var others = new List<RunPreview>();
        foreach (var other in preview.Part<OtherClusters>().Previews)
        {
            var ofOther = request.With(await new PreviewResult(other).ReadAsync(cancellationToken));
            others.Add(WithRecords(ofOther, other) with { Cluster = other.Plan.Name });
        }

        return new OwnRunPreview(WithRecords(request.With(found), preview)) { OtherClusters = others };
    }

    public async Task<IReadOnlyList<string>> ConflictsAsync(Operation operation, OperationScope scope)
    {
        var work = await active.ReadAsync(scope.Cluster, scope.CancellationToken);
        var nodes = await operation.NodesAsync(scope);
        var replaced = await operation.ReplacesAsync(scope);
        if (work.Without(replaced).Ask(operation.Id, nodes).Obstacle is not { } run)
            return [];

        return [$"Run {run.Id} of '{run.Workflow}' is active. A new {operation.Command} starts only after its end."];
    }

    /// <summary>A workflow that builds its cluster begins with the default spec.</summary>
    private static async Task<ClusterPlan> FirstPlanAsync(OperationScope scope, bool mayBeNew)
    {
        if (scope.Cluster.Length == 0)
            return new(new() { Name = "" });
        if (mayBeNew && await scope.FindAsync() is null)
            return new(ResolvedSpec.OfNewCluster("", scope.Cluster).Spec);

        return await scope.PlanAsync();
    }

    private static RunPreview WithRecords(RunPreview plan, Preview preview)
    {
        var fields = preview.Stored is { } stored ? SpecChanges.Fields(stored, preview.Plan.Spec) : [];
        return plan with
        {
            Changes = [.. fields.Select(change => $"{change}")],
            ChangedFields = fields,
            StoredSpec = preview.Stored,
            WaitsForApproval = preview.Visited.ContainsKey(typeof(WaitForApproval)),
        };
    }

    private PlanWalk WalkOf(StartRequest start) => (preview, token) => walk.WalkAsync(start, preview, token);

    /// <summary>A broken cluster must not prevent its repair, so a walk that fails gives a part of the plan.</summary>
    private async Task<BootstrapPlan> WalkAsync(
        PlanWalk steps, Preview preview, PreviewResult result, bool mayLose, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await steps(preview, either.Token);
            return await result.ReadAsync(either.Token);
        }
        catch (DefinitionException unusable)
        {
            foreach (var fault in unusable.Faults)
                preview.Obstacles.Enqueue($"A workflow cannot be used. {fault.Message}");
            return result.Read([]);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            var why = limit.IsCancellationRequested
                ? $"No answer came within {Patience.TotalSeconds:0} s."
                : exception.Message;
            preview.Unreached[Rest] = why;
            if (mayLose)
                preview.Losses.Enqueue(Loss.Unknown($"The plan is incomplete, so more may be lost: {why}"));

            return result.Read([]);
        }
    }
}

internal delegate Task PlanWalk(Preview preview, CancellationToken cancellationToken);

/// <summary>An operation whose plan is more than one walk of its workflow.</summary>
internal interface IOwnPreview
{
    Task<RunPreview> PreviewAsync(
        IServiceProvider services, RunInput input, CancellationToken cancellationToken);
}
