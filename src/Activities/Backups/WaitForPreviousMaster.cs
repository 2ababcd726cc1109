using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Backups;

// A member with data asks its peers for their hashes before it answers them (etcd, InitialCorruptCheck).
// Members that start together therefore wait 27 s for each peer. The port of the metrics opens after this check.
[Activity("Masterplan", "etcd",
    "In a restore, waits until etcd has started on the previous master, at most until the deadline. "
    + "Fails if a restore has replaced only a part of etcd's data.",
    DisplayName = "Wait for previous master")]
public sealed class WaitForPreviousMaster : NodeActivity, IUnplanned, ISafeguard
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        await HalfRestore.RefuseAsync(scope, name);

        var previous = scope.Plan.Masters.TakeWhile(master => master.Name != name).LastOrDefault();
        var memory = await scope.Registry.NodeAsync(scope.Cluster, name, scope.CancellationToken);
        if (previous is null || memory.ConfiguredAt is not null || !await IsRestoredAsync(scope, name))
            return Progress.Skipped;

        await using var node = await scope.OpenAsync(previous.Name);
        var listening = await node.MustRunAsync(scope.CancellationToken, "ss", "-Hltnp");
        if (EtcdCluster.All.All(etcd => ListeningPort.Find(listening, [etcd.MetricsPort]) is not null))
            return Progress.Done;

        return Progress.NotReady(previous.Name, $"etcd on '{previous.Name}' is starting");
    }

    /// <summary>One broken master must not keep the others from their quorum.</summary>
    protected override Task<Progress> ExpireAsync(
        ActivityExecutionContext context,
        string last,
        TimeSpan deadline,
        Exception? cause,
        CancellationToken cancellationToken) => Task.FromResult(Progress.Done);

    private static async Task<bool> IsRestoredAsync(ClusterScope scope, string name)
    {
        await using var node = await scope.OpenAsync(name);
        var data = new RestoredData(node, EtcdCluster.Infra, scope.Run, scope.CancellationToken);
        return await data.IsDoneAsync();
    }
}
