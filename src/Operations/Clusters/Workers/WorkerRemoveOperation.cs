using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Workers;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Workers;
using Masterplan.Operations.Runs.Goals;
using Masterplan.Rehearsal.Latencies;

[assembly: Operation(typeof(WorkerRemoveOperation))]

namespace Masterplan.Operations.Clusters.Workers;

internal sealed class WorkerRemoveOperation : Operation
{
    public static OperationInput Workers { get; } = new(
        "Workers",
        InputKind.Number,
        "The new total number of workers. The workers with the highest numbers are removed.")
    {
        ValueName = "N",
    };

    public static OperationInput Nodes { get; } =
        new("Nodes", InputKind.Names, "A worker to remove, such as demo-worker-2. May be repeated.")
        {
            Option = "--node",
            ValueName = "NODE",
            NamesNodes = true,
            IsLater = true,
            Label = "Worker",
            ChoicesAsync = async scope => [.. (await scope.PlanAsync()).Workers.Select(worker => worker.Name)],
        };

    public override string Id => WorkflowIds.WorkerRemove;

    public override string Command => Id;

    public override string Summary => "Remove workers by name, or down to a total number.";

    public override string Label => "Remove worker";

    public override string Page => "worker";

    public override int Rank => 30;

    public override IReadOnlyList<OperationInput> Inputs => [Workers, WorkerAddOperation.Pool, Nodes];

    public override Footprint Footprint => Footprint.Routine with
    {
        Needs = Parts.WorkerCount | Parts.WorkerList,
        Keeps = Parts.WorkerCount | Parts.WorkerList,
        Duties = Duties.RemoveWorkers,
    };

    public override Consent Consent => Consent.Losses;

    public static IReadOnlyList<string> Leaving(ClusterPlan plan, RunInput input)
    {
        var total = input.Number(Workers);
        var pool = input.Text(WorkerAddOperation.Pool);
        return [.. WorkerRemoval.Surplus(plan, total, pool, input.Text(Nodes))];
    }

    public override async Task CheckAsync(OperationScope scope)
    {
        // The run writes the new number into the text after the workers are gone.
        (await scope.KnownAsync()).ReadSpec().EditableYaml();

        var plan = await scope.PlanAsync();
        var leaving = Leaving(plan, scope.Input);
        if (!SpecRevision.RepelsAddOns(plan, leaving) || SpecRevision.RepelsAddOns(plan, []))
            return;

        // Workers that were never configured run no add-on, and an autoscaler must be able to give them up.
        var known = await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken);
        if (known.Any(node => node.ConfiguredAt is not null && leaving.Contains(node.Name)))
        {
            throw new ConfigurationException($"The workers of cluster '{scope.Cluster}'", Workers.Path,
                "Every remaining worker has a NoSchedule or NoExecute taint, so the add-ons would stop. "
                + "Keep a worker without such taints, or switch the add-ons off.");
        }
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [new(MissedAsync), LiveGoals.Shrunk(NodeRole.Worker)];

    public override async Task<IReadOnlyList<string>> NodesAsync(OperationScope scope) =>
        Leaving(await scope.PlanAsync(), scope.Input);

    public override Task<IReadOnlyList<string>> LostMachinesAsync(OperationScope scope) => NodesAsync(scope);

    public override async Task<IReadOnlyList<Loss>> LossesAsync(OperationScope scope)
    {
        var plan = await scope.PlanAsync();
        var leaving = Leaving(plan, scope.Input);
        return [.. leaving.Select(Loss.OfRemoval)];
    }

    public override async Task<IReadOnlyList<string>> ChangesAsync(OperationScope scope)
    {
        var plan = await scope.PlanAsync();
        var leaving = Leaving(plan, scope.Input);
        var total = $"workers: {plan.Workers.Count} -> {plan.Workers.Count - leaving.Count}";
        if (leaving.Count == 0)
            return [total];

        var names = string.Join(' ', leaving);
        return [total, $"nodes: {names}"];
    }

    private static async Task<string?> MissedAsync(OperationScope scope)
    {
        var named = WorkerRemoval.Names(scope.Input.Text(Nodes));
        if (named.Length == 0)
            return await WorkerAddOperation.MissedTotalAsync(scope);

        var plan = await scope.PlanAsync();
        var left = plan.Workers.FirstOrDefault(worker => named.Contains(worker.Name));
        return left is null ? null : $"cluster '{scope.Cluster}' still has {left.Name}";
    }

    public override string? ClosingText(RunSummary summary)
    {
        if (summary is not { IsSuccess: true, Changes: 0 })
            return null;

        return "There was no worker to remove. "
            + $"List the workers with: {summary.Line("status", summary.Cluster)}";
    }

    public override Task<double> WaitChainAsync(OperationScope scope, IReadOnlyList<LatencyLog.Entry> waits) =>
        Task.FromResult(WaitChain.OfRemoval(waits));
}
