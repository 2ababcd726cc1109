using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Workers;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Workers;
using Masterplan.Operations.Runs.Goals;

[assembly: Operation(typeof(WorkerReplaceOperation))]

namespace Masterplan.Operations.Clusters.Workers;

internal sealed class WorkerReplaceOperation : Operation
{
    public static OperationInput Node { get; } =
        new("Node", InputKind.Text, "The worker's name, such as demo-worker-2.")
        {
            Option = "worker",
            NamesNodes = true,
            IsRequired = true,
            Label = "Worker",
            ChoicesAsync = WorkerRemoveOperation.Nodes.ChoicesAsync,
        };

    public override string Id => WorkflowIds.WorkerReplace;

    public override string Command => Id;

    public override string Summary => "Drain a worker, and replace its machine.";

    public override string Label => "Replace worker";

    public override int Rank => 55;

    public override IReadOnlyList<OperationInput> Inputs => [Node];

    public override Footprint Footprint => Footprint.Routine with { Keeps = Parts.WorkerList };

    public override Consent Consent => Consent.Losses;

    public override async Task CheckAsync(OperationScope scope)
    {
        var cluster = await scope.OfClusterAsync();
        CheckWorker.Check(cluster, WorkerOf(scope));
        await CheckSuccessor.CheckAsync(cluster, WorkerOf(scope));
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [LiveGoals.Joined(plan => [plan.Node(WorkerOf(scope))]), LiveGoals.Replaced(WorkerOf(scope))];

    public override Task<IReadOnlyList<string>> NodesAsync(OperationScope scope) =>
        Task.FromResult<IReadOnlyList<string>>([WorkerOf(scope)]);

    public override Task<IReadOnlyList<string>> LostMachinesAsync(OperationScope scope) => NodesAsync(scope);

    public override Task<IReadOnlyList<Loss>> LossesAsync(OperationScope scope)
    {
        var loss = $"{WorkerOf(scope)} is drained, deleted with everything on it, and created again.";
        return Task.FromResult<IReadOnlyList<Loss>>([new(LossKind.Machine, WorkerOf(scope), loss)]);
    }

    private static string WorkerOf(OperationScope scope) =>
        NodeNames.InFull(scope.Cluster, scope.Input.Text(Node).Trim());
}
