using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Reboots;

[Activity("Masterplan", "etcd",
    "Releases locksmith's reboot semaphore for a node, and records how long the node took.",
    DisplayName = "Release reboot lock")]
public sealed class GiveRebootLockBack : NodeActivity, IPreviewed, IOnlyChanges
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        await UpdateTrial.JudgeAsync(scope, scope.Run, name, failure: null);
        var memory = await scope.Registry.NodeAsync(scope.Cluster, name, scope.CancellationToken);
        if (memory.MachineId is null || memory.RebootBegan is not { } began)
            return Progress.Done;

        var release = Change.Of(Verbs.Release, Subjects.RebootLock, EtcdCluster.Infra.Id, name);
        await scope.ChangeAsync([release], () =>
        {
            var rebootLock = scope.Context.GetRequiredService<RebootLock>();
            return rebootLock.ReleaseAsync(scope.Cluster, memory.MachineId, scope.CancellationToken);
        });

        var took = scope.Clock.GetUtcNow() - began;
        var minutes = scope.Tempo.ToCloud(took).TotalMinutes;
        await scope.Registry.RememberAsync(scope.Cluster, name, row =>
        {
            row.RebootRun = null;
            row.RebootBegan = null;
            row.RebootMinutes = minutes;
        }, scope.CancellationToken);

        BodyReservations.Of(scope)?.Forget(BodyReservations.RebootLock);
        await AwaitedReboot.EndAsync(scope, name);
        scope.Context.JournalData["Minutes"] = Math.Round(took.TotalMinutes, 1);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeIfDrawnAsync($"Node '{NodeOf(scope)}' releases the reboot lock.");
}
