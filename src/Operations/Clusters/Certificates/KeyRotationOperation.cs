using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Runs.Goals;

[assembly: Operation(typeof(KeyRotationOperation))]

namespace Masterplan.Operations.Clusters.Certificates;

internal sealed class KeyRotationOperation : Operation
{
    public override string Id => WorkflowIds.KeyRotation;

    public override string Command => "certificates";

    public override string Switch => "--rotate-encryption-key";

    public override string Summary =>
        "Replace the key that encrypts Kubernetes Secrets in etcd. Masters restart three times, one at a time.";

    public override string Label => "Rotate encryption key";

    public override string Page => "encryption";

    public override int Rank => 75;

    public override Footprint Footprint => Footprint.Routine with { Keeps = Parts.None };

    public override IReadOnlyList<string> Effects =>
        ["A new key encrypts every Kubernetes Secret. Masters restart three times, one at a time. Pods continue."];

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [LiveGoals.OnEach(plan => plan.Masters, (master, token) => OldKeyAsync(scope, master, token))];

    private static async Task<string?> OldKeyAsync(OperationScope scope, INode master, CancellationToken token)
    {
        const string Path = ControlPlaneFiles.Encryption;
        var keys = ControlPlaneFiles.KeysIn(await master.ReadAsync(Path, offset: 0, length: 64 * 1024, token));
        var writes = await scope.Get<ChangeLog>().TimesAsync(
            scope.Run, Change.Of(Verbs.Write, Subjects.File, Path, master.Name), token);
        return keys.Count == 1 && writes > 0 ? null : $"master '{master.Name}' still has an old encryption key";
    }
}
