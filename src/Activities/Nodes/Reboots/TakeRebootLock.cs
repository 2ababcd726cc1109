using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Nodes.Reboots;

[Activity("Masterplan", "etcd",
    "Takes locksmith's reboot semaphore in infra-etcd for a node; waits while another machine holds it.",
    DisplayName = "Take reboot lock")]
public sealed class TakeRebootLock : NodeActivity, IPreviewed, IDisruptsNode, ISafeguard
{
    private static readonly StepProperty<bool> TakesProperty = new("TakesRebootLock");

    protected override Task<Progress> AttemptAsync(ClusterScope scope, string name) => TryAsync(scope, name);

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.DescribeIfDrawnAsync($"Node '{NodeOf(scope)}' takes the reboot lock, so no other node reboots.");

    /// <summary>Takes the lock for a turn whose branch has missed this step. Done once the run may reboot.</summary>
    internal static async Task<Progress> MakeUpAsync(ClusterScope scope, string name)
    {
        var isOwed = Turn.Around(scope.Context)
            .Any(turn => Turn.IsOf(turn, scope.Cluster, name) && turn.Get(Turn.RebootsKey));
        if (!isOwed)
            return Progress.Done;

        // The reservation precedes the lock, so it must not pass for the lock at the next attempt.
        if (!scope.Context.Get(TakesProperty))
        {
            if ((await scope.NodeAsync(name)).RebootRun == scope.Run)
                return Progress.Done;

            scope.Context.Set(TakesProperty, true);
            return Progress.NotYet($"Node '{name}' needs the reboot lock", TimeSpan.Zero);
        }

        if (await TryAsync(scope, name) is { IsDone: false } waiting)
            return waiting;

        scope.Context.Set(TakesProperty, false);
        return Progress.Done;
    }

    private static async Task<Progress> TryAsync(ClusterScope scope, string name)
    {
        var machineId = await MachineIdAsync(scope, name);
        var memory = await scope.NodeAsync(name);
        if (memory is { RebootBegan: not null, MachineId: { } replaced } && replaced != machineId)
            await scope.Service<RebootLock>().ReleaseAsync(scope.Cluster, replaced, scope.CancellationToken);

        if (await TakeAsync(scope, name, machineId) is not { } holders)
            return Progress.Done;

        await ReleaseUnreservedAsync(scope, holders);
        return Progress.UntilCommand(await RefusalAsync(scope, holders)) with { Cause = new Cause.LockHeld(holders[0]) };
    }

    /// <summary>Null if the machine holds the lock now; otherwise its holders.</summary>
    private static async Task<IReadOnlyList<string>?> TakeAsync(ClusterScope scope, string name, string machineId)
    {
        await ReserveAsync(scope, name, machineId);
        try
        {
            var taking = Change.Of(Verbs.Take, Subjects.RebootLock, EtcdCluster.Infra.Id, name);
            return await scope.ChangeAsync(
                [taking],
                () => scope.Service<RebootLock>().TakeAsync(scope.Cluster, machineId, scope.CancellationToken),
                holders => holders is null);
        }
        finally
        {
            BodyReservations.Of(scope)?.Note(BodyReservations.RebootLock);

            // A cancel may have removed the reservation just before etcd granted the lock.
            await ReserveAsync(scope, name, machineId);
        }
    }

    private static Task ReserveAsync(ClusterScope scope, string name, string machineId) =>
        scope.Registry.RememberAsync(scope.Cluster, name, row =>
        {
            row.MachineId = machineId;
            row.RebootRun = scope.Run;
            row.RebootBegan = scope.Clock.GetUtcNow();
        }, CancellationToken.None);

    /// <summary>A run that ended while etcd was away has left its lock.</summary>
    private static async Task ReleaseUnreservedAsync(ClusterScope scope, IReadOnlyList<string> holders)
    {
        var rows = await scope.NodesAsync();
        var isOurs = rows.Any(row => row.RebootRun is not null && holders.Contains(row.MachineId));
        if (isOurs && scope.FindService<IUnreservedChanges>() is { } unreserved)
            await unreserved.UndoAsync(scope);
    }

    /// <summary>Closes the connection again: the lock is taken on a master, which may be this node.</summary>
    private static async Task<string> MachineIdAsync(ClusterScope scope, string name)
    {
        await using var node = await scope.OpenAsync(name);
        var content = await node.MustRunAsync(scope.CancellationToken, "cat", "/etc/machine-id");
        return content.Trim();
    }

    /// <summary>Only people may remove a holder that is gone: someone else may be rebooting that node.</summary>
    private static async Task<string> RefusalAsync(ClusterScope scope, IReadOnlyList<string> holders)
    {
        var rows = await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken);
        var names = rows
            .Where(row => row.MachineId is not null)
            .ToDictionary(row => row.MachineId!, row => row.Name, StringComparer.Ordinal);

        if (holders.Count == 0)
            return $"The reboot lock of cluster '{scope.Cluster}' has no free place. Raise its maximum with `locksmithctl set-max 1`";

        var held = string.Join(", ", holders.Select(id => Describe(id, names)));
        return $"The reboot lock of cluster '{scope.Cluster}' is held by {held}. "
            + $"If nothing reboots there any more, free it with `masterplan maintenance {scope.Cluster} --unlock {holders[0]}`";
    }

    private static string Describe(string machineId, Dictionary<string, string> names)
    {
        if (names.TryGetValue(machineId, out var node))
            return $"'{node}' (machine {machineId})";

        return $"machine {machineId}, which is no node that was rebooted from here";
    }
}
