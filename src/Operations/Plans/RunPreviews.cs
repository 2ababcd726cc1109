using Masterplan.Activities.Composition;
using Masterplan.Activities.Lifecycle.Planning;
using Masterplan.Activities.Plans;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Host.Clusters.Bootstrap;
using Masterplan.Host.Clusters.Claims;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Host.Setup;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Clusters.Plans;

/// <summary>The one plan of an operation, for a dry run, a confirmation and the console.</summary>
internal sealed class RunPreviews(
    IServiceProvider services,
    WorkflowWalk walk,
    ActiveRuns active,
    TimeProvider clock)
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
        var found = await WalkAsync(start, preview, result, mayLose: operation.Consent != Consent.None, cancellationToken);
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
            Losses = losses,
            Warnings = [.. cancels.Except(losses)],
            Obstacles = await ConflictsAsync(operation, scope),
        };
        return request.With(found);
    }

    /// <summary>The plan of a user's own workflow.</summary>
    public Task<OwnRunPreview> ReadAsync(string workflow, RunInput input, CancellationToken cancellationToken) =>
        ReadAsync(new StartRequest(workflow) { Input = input.Values }, cancellationToken);

    /// <summary>A schedule's run has no cluster of its own. Its plan lists every cluster among the others.</summary>
    public async Task<OwnRunPreview> ReadAsync(StartRequest start, CancellationToken cancellationToken)
    {
        var (workflow, input) = (start.DefinitionId, new RunInput(start.Input));
        var scope = new OperationScope(services, input, cancellationToken);
        var plan = input.Cluster.Length > 0 ? await scope.PlanAsync() : new ClusterPlan(new() { Name = "" });
        var footprint = ClusterWorkflows.FootprintOf(workflow);
        var preview = await Preview.OfAsync(services, plan, footprint, cancellationToken);
        preview.Part<OtherClusters>().AreIncluded = true;
        var found = await WalkAsync(start, preview, new(preview), mayLose: false, cancellationToken);

        var request = new RunPreview(input.Cluster)
        {
            Workflow = workflow,
            Cloud = CloudName.Of(services.GetRequiredService<CloudEndpoint>().IsRehearsal),
        };
        var others = new List<RunPreview>();
        foreach (var other in preview.Part<OtherClusters>().Previews)
            others.Add(request.With(await new PreviewResult(other).ReadAsync(cancellationToken)) with { Cluster = other.Plan.Name });

        return new OwnRunPreview(request.With(found)) { OtherClusters = others };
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

    /// <summary>A broken cluster must not prevent its repair, so a walk that fails gives a part of the plan.</summary>
    private async Task<BootstrapPlan> WalkAsync(
        StartRequest start, Preview preview, PreviewResult result, bool mayLose, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await walk.WalkAsync(start, preview, either.Token);
            return await result.ReadAsync(either.Token);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            var why = limit.IsCancellationRequested
                ? $"No answer came within {Patience.TotalSeconds:0} s."
                : exception.Message;
            preview.Unreached[Rest] = why;
            if (mayLose)
                preview.Losses.Enqueue($"The plan is incomplete, so more may be lost: {why}");

            return result.Read([]);
        }
    }
}

/// <summary>An operation whose plan is more than one walk of its workflow.</summary>
internal interface IOwnPreview
{
    Task<RunPreview> PreviewAsync(
        IServiceProvider services, RunInput input, CancellationToken cancellationToken);
}
