using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Masters;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

[Activity("Masterplan", "etcd",
    "Ends the control planes and etcd members of all masters at once, and replaces etcd's data with the staged data. "
    + "The old data is kept until the next restore.",
    DisplayName = "Restore etcd")]
[Needs(Need.StagedRestore)]
public sealed class RestoreEtcd : ClusterActivity, IPreviewed, IMayBeExempt
{
    private const string Outage =
        "The API is unavailable until the masters have started again. Services can be unavailable until the restored pods run.";

    private static readonly string[] ControlPlane =
        [StaticPods.ControllerManager, StaticPods.Scheduler, StaticPods.ApiServer, StaticPods.Etcd];

    [Input(DisplayName = "Node", Description = "Retired: limits the step to one master.", IsBrowsable = false)]
    public Input<string> Node { get; set; } = default!;

    Exemption? IMayBeExempt.ExemptionIn(ActivityExecutionContext context) => Exemption.Restore;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        // A stopped control plane must not wait for an answer.
        if (!SafePoint.IsLeft(scope.Context))
            await ConfirmAsync(scope);

        var masters = scope.NamedOrAll(Node, scope.Plan.Masters);
        var hold = HoldCancel(scope);
        if (!hold.IsDone)
            return hold;

        if (Node is null && SafePoint.IsAwaited(scope.Context) && await TryTurnBackAsync(scope))
            return Progress.NotYet("The restore is cancelled, and etcd keeps its data");

        // Data must not move while a member or an API server uses it.
        var stopping = await scope.OnEachAsync(masters, node => StopAsync(scope, node));
        if (stopping is { IsDone: false })
            return stopping;

        await scope.OnEachAsync(masters, node => SwapAsync(scope, node));
        LastRestore.NoteRestored(scope.Service<ReservationBook>(), scope.Cluster, scope.Clock.GetUtcNow());
        ReviveEncryptionKeys(scope);
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (scope.Assumed<StagedBackup>()!.Backup is { } staged)
            await EtcdLosses.ConfirmRestoreAsync(scope, staged);
        await scope.DescribeAsync(Outage);

        var masters = scope.NamedOrAll(Node, scope.Plan.Masters);
        foreach (var master in masters)
        {
            await scope.ListAsync([.. EtcdCluster.All.Select(etcd => Swap(master.Name, etcd))]);
            await TakeOutOfServiceAsync(scope, master.Name);
        }

        ReviveEncryptionKeys(scope);

        var existing = masters.Where(master => !scope.IsAssumed(master.Name));
        await scope.OnEachAsync(existing, async node =>
        {
            await StopAsync(scope, node);
            await scope.RestartAsync(node, [NodeUnits.InfraEtcd]);
            return Progress.Done;
        });
    }

    /// <summary>The hold ends when the run releases the disruption lock, after the control plane is healthy.</summary>
    internal static Progress HoldCancel(ClusterScope scope) => SafePoint.Leave(
        scope.Context,
        "A restore must not leave etcd's data half replaced, or the control plane stopped.",
        "The control plane is about to stop");

    private static async Task ConfirmAsync(ClusterScope scope)
    {
        var id = await BackupUses.FindStagedAsync(scope);
        if (id is null)
        {
            await DataLoss.OfEtcd(scope.Cluster, EtcdLosses.Since(scope.Cluster, "that the run has staged")).ConfirmAsync(scope);
            return;
        }

        var backup = await scope.Service<EtcdBackups>().FindAsync(scope.Cluster, id, scope.CancellationToken);
        await EtcdLosses.ConfirmRestoreAsync(scope, backup);
    }

    private static void ReviveEncryptionKeys(ClusterScope scope)
    {
        var keys = scope.Secrets.EncryptionKeys(scope.Cluster);
        scope.Secrets.SaveEncryptionKeys(scope.Cluster, EncryptionKey.Revive(keys));
    }

    /// <summary>Starts the control plane with its own data. False if data was replaced already, or no master has any.</summary>
    private static async Task<bool> TryTurnBackAsync(ClusterScope scope)
    {
        var log = scope.Context.GetRequiredService<ChangeLog>();
        var changes = await log.ReadAsync(scope.Run, scope.CancellationToken);
        var swaps =
            from master in scope.Plan.Masters
            from etcd in EtcdCluster.All
            select Swap(master.Name, etcd).Data;
        if (changes.IntersectBy(swaps, change => change.Data).Any())
            return false;

        var inService = await JoinEtcd.InServiceAsync(scope, except: "");
        if (inService.Count == 0)
            return false;

        foreach (var master in inService.Keys)
            await StartAgainAsync(scope, master);

        SafePoint.Reach(scope.Context);
        return true;
    }

    /// <summary>A master that does not answer may be the reason for the cancel, so it must not delay it.</summary>
    private static async Task StartAgainAsync(ClusterScope scope, string master)
    {
        try
        {
            var configuration = await scope.ConfigurationAsync(master);
            var manifests = configuration.StaticPods
                .Where(pod => ControlPlane.Contains(pod.Name))
                .Select(pod => pod.Manifest)
                .ToList();

            await using var node = await scope.OpenAsync(master);
            await node.MustRunAsync(scope.CancellationToken, "systemctl", "enable", "--no-reload", NodeUnits.InfraEtcd);
            var inactive = await node.InactiveAsync([NodeUnits.InfraEtcd], scope.CancellationToken);
            await scope.RestartAsync(node, inactive);

            var paths = manifests.ConvertAll(manifest => manifest.Path);
            var found = await node.InspectAsync(paths, scope.CancellationToken);
            var missing = manifests.FindAll(manifest => !found.ContainsKey(manifest.Path));
            await scope.UploadAsync(node, missing);
        }
        catch (NodeException exception)
        {
            var warning = $"The control plane of '{master}' was not started again: {exception.Message}";
            scope.Context.AddExecutionLogEntry("Warning", warning);
        }
    }

    private static Change Swap(string master, EtcdCluster etcd) =>
        Change.Of(Verbs.Write, Subjects.File, etcd.DataFolder, master);

    /// <summary>All masters stop together, so they also start etcd together again.</summary>
    internal static Task TakeOutOfServiceAsync(ClusterScope scope, string master) =>
        scope.RememberAsync(master, row => (row.ConfiguredAt, row.EtcdJoins) = (null, null));

    private static async Task<Progress> SwapAsync(ClusterScope scope, INode node)
    {
        foreach (var etcd in EtcdCluster.All)
        {
            var data = new RestoredData(node, etcd, scope.Run, scope.CancellationToken);
            if (await data.IsDoneAsync())
                continue;

            // The change is recorded first. Without that record, a cancel relies on the master being in service.
            await scope.ChangeAsync([Swap(node.Name, etcd)], async () =>
            {
                await TakeOutOfServiceAsync(scope, node.Name);
                await scope.PublishRecordsAsync();
                await data.SwapAsync();
            });
        }

        return Progress.Done;
    }

    internal static async Task<Progress> StopAsync(ClusterScope scope, INode node)
    {
        var inactive = await node.InactiveAsync([NodeUnits.InfraEtcd], scope.CancellationToken);
        if (inactive.Count == 0)
        {
            var stop = Change.Of(Verbs.Stop, Subjects.Unit, NodeUnits.InfraEtcd, node.Name);
            await scope.ChangeAsync([stop], () => KillInfraEtcdAsync(node, scope.CancellationToken));
        }

        var pods = await StaticPodChange.EndAsync(scope, node, ControlPlane);
        if (!pods.IsDone)
            return pods;

        var result = await node.RunAsync(new("systemctl", "is-active", NodeUnits.InfraEtcd), scope.CancellationToken);
        var state = result.Output.Trim();
        if (state is "inactive" or "failed")
            return Progress.Done;

        return Progress.NotReady(node.Name, $"infra-etcd on '{node.Name}' is {state}");
    }

    private static async Task KillInfraEtcdAsync(INode node, CancellationToken cancellationToken)
    {
        await node.MustRunAsync(
            cancellationToken, "systemctl", "disable", "--now", "--no-block", "--no-reload", NodeUnits.InfraEtcd);
        await node.MustRunAsync(cancellationToken, "systemctl", "kill", "--signal=SIGKILL", NodeUnits.InfraEtcd);
    }
}
