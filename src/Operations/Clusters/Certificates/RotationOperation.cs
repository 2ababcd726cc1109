using Masterplan.Activities.Certificates.Rotation;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Runs.Goals;

[assembly: Operation(typeof(RotationOperation))]

namespace Masterplan.Operations.Clusters.Certificates;

internal sealed class RotationOperation : Operation
{
    public static OperationInput Complete { get; } = new("Complete", InputKind.Flag, "Drop the old keys of the rotation that has begun.")
    {
        Label = "Complete the rotation, and drop the old keys",
    };

    public static OperationInput Leak { get; } =
        new("Leak", InputKind.Text, "Replace this node, whose keys were stolen. Then rotate and complete at once.")
        {
            ValueName = "NODE",
            NamesNodes = true,
            Label = "The node whose keys were stolen, if any",
            ChoicesAsync = async scope => ["", .. (await scope.PlanAsync()).AllNodes.Select(node => node.Name)],
        };

    public override string Id => WorkflowIds.Rotation;

    public override string Command => "rotate";

    public override string Summary =>
        "Replace all CAs and keys. The old ones work until you complete the rotation.";

    public override string Label => "Rotate all keys";

    public override int Rank => 76;

    public override IReadOnlyList<OperationInput> Inputs => [Complete, Leak];

    public override Footprint Footprint => Footprint.Routine with
    {
        Keeps = Parts.WorkerList,
        Duties = Duties.RotateAuthorities,
    };

    public override Consent Consent => Consent.Losses;

    public override TimeSpan? LongestCheck => TimeSpan.FromMinutes(10);

    public override IReadOnlyList<string> Effects => ["The components of each node restart twice, one node at a time. Your pods continue."];

    public override async Task CheckAsync(OperationScope scope)
    {
        var cluster = await scope.OfClusterAsync();
        var leak = scope.Input.Text(Leak);
        PlanRotation.Check(cluster, scope.Input.Flag(Complete), leak);
        if (leak.Length > 0)
            await CheckSuccessor.CheckAsync(cluster, leak);
    }

    public override async Task<IReadOnlyList<Loss>> LossesAsync(OperationScope scope)
    {
        if (!DropsOldKeys(scope))
            return [];

        var cluster = await scope.OfClusterAsync();
        var rotation = scope.Input.Flag(Complete) ? cluster.Secrets.FindRotation(scope.Cluster) : null;
        var users = await new OldCredentials(cluster, rotation).ListAsync(api: null);
        const string Text = "Kubeconfigs, tokens and the SSH key from before the rotation stop working.";
        return [new(LossKind.Credentials, scope.Cluster, Text), .. users.Select(Loss.Remark)];
    }

    private static Task<string?> MissedAsync(OperationScope scope)
    {
        var missed = scope.Get<ClusterSecrets>().FindRotation(scope.Cluster) switch
        {
            { IsOpen: false } done when done.Began[RotationStage.Done] >= scope.Began => null,
            _ when DropsOldKeys(scope) => "the old keys were not dropped",
            { IsOpen: true, IssuedAt: not null } => null,
            _ => "the nodes have no new keys",
        };
        return Task.FromResult(missed);
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        scope.Input.Text(Leak) is { Length: > 0 } node ? [new(MissedAsync), LiveGoals.Replaced(node)] : [new(MissedAsync)];

    public override string? ClosingText(RunSummary summary) => summary.IsSuccess
        ? "Hand out new kubeconfigs, and restart older pods that call the API. "
            + $"Next: {summary.Line("status", summary.Cluster)}"
        : null;

    private static bool DropsOldKeys(OperationScope scope) => scope.Input.Flag(Complete) || scope.Input.Text(Leak).Length > 0;
}
