using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Masters;
using Masterplan.Operations.Runs.Goals;

[assembly: Operation(typeof(MasterReplaceOperation))]

namespace Masterplan.Operations.Clusters.Masters;

internal sealed class MasterReplaceOperation : Operation
{
    public static OperationInput Node { get; } =
        new("Node", InputKind.Text, "The master's name, such as demo-master-2.")
        {
            Option = "master",
            NamesNodes = true,
            IsRequired = true,
            Label = "Master",
            ChoicesAsync = MastersAsync,
        };

    public override string Id => WorkflowIds.MasterReplace;

    public override string Command => Id;

    public override string Summary => "Replace the machine of a master, lost or not.";

    public override string Label => "Replace master";

    public override string Page => "master";

    public override int Rank => 50;

    public override IReadOnlyList<OperationInput> Inputs => [Node];

    public override Footprint Footprint => Footprint.Routine with
    {
        Needs = Parts.MasterList,
        Keeps = Parts.MasterList | Parts.WorkerList,
        RecoversMasters = true,
    };

    public override Consent Consent => Consent.Losses;

    public override async Task CheckAsync(OperationScope scope)
    {
        var subject = $"The replacement of a master of cluster '{scope.Cluster}'";
        var node = scope.Input.Text(Node);
        var masters = await MastersAsync(scope);
        if (!masters.Contains(node))
        {
            var names = string.Join(", ", masters);
            throw new ConfigurationException(subject, Node.Path, $"'{node}' is no master of it; they are {names}.");
        }

        if (masters.Count == 1)
        {
            var problem = $"'{node}' is the only master: etcd's data would go with it, and no other member has it. "
                + $"Raise masters.count to 3 first. If it is lost, run `masterplan recover {scope.Cluster}`.";
            throw new ConfigurationException(subject, Node.Path, problem);
        }

        await CheckSuccessor.CheckAsync(await scope.OfClusterAsync(), node);
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [LiveGoals.Joined(plan => [plan.Node(scope.Input.Text(Node))]), LiveGoals.Replaced(scope.Input.Text(Node))];

    public override Task<IReadOnlyList<string>> LostMachinesAsync(OperationScope scope) =>
        Task.FromResult<IReadOnlyList<string>>([scope.Input.Text(Node)]);

    public override Task<IReadOnlyList<Loss>> LossesAsync(OperationScope scope)
    {
        var node = scope.Input.Text(Node);
        IReadOnlyList<Loss> losses =
        [
            new(LossKind.Machine, node, $"The instance {node} is deleted with its disk and created again. It gets a new address."),
            Loss.Remark("The cluster works with the other masters meanwhile."),
        ];
        return Task.FromResult(losses);
    }

    private static async Task<IReadOnlyList<string>> MastersAsync(OperationScope scope)
    {
        var plan = await scope.PlanAsync();
        return [.. plan.Masters.Select(master => master.Name)];
    }
}
