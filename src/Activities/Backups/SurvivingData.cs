using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>For each etcd cluster, the newest data that any master has. It needs no quorum.</summary>
internal sealed class SurvivingData(ClusterScope scope, IReadOnlyList<SnapshotFile> newest)
{
    public const string Effect = "The data of the surviving masters is saved as a backup.";

    public long Revision => newest.Single(file => file.Etcd == EtcdCluster.Kubernetes).Revision;

    /// <summary>Null if none of these masters has data. Throws if they have some, and none of it can be read.</summary>
    public static async Task<SurvivingData?> FindAsync(ClusterScope scope, IEnumerable<string> masters)
    {
        var (files, faults) = (new List<SnapshotFile>(), new List<MasterplanException>());
        foreach (var (master, etcd) in masters.SelectMany(_ => EtcdCluster.All, (master, etcd) => (master, etcd)))
        {
            try
            {
                if (await SaveAsync(scope, master, etcd) is { } file)
                    files.Add(file);
            }
            catch (MasterplanException fault) when (fault is NodeException or EtcdException)
            {
                faults.Add(fault);
            }
        }

        var reasons = string.Join("; ", faults.Select(fault => fault.Message).Distinct());
        var newest = files.OrderByDescending(file => file.Revision).DistinctBy(file => file.Etcd).ToList();
        var hasObjects = newest.Exists(file => file.Etcd == EtcdCluster.Kubernetes);
        if (!hasObjects && faults.Count > 0)
        {
            var problem = $"The data of the surviving masters could not be saved: {reasons}";
            throw new EtcdException(problem, isTransient: true) { Cause = faults[0].Cause };
        }

        if (faults.Count > 0)
            scope.Warn($"The data of some masters could not be compared: {reasons}");

        foreach (var file in files.Except(newest))
        {
            await using var node = await MovedMachines.OpenAsync(scope, file.Master);
            await node.DeleteAsync([file.Path], scope.CancellationToken);
        }

        return hasObjects ? new(scope, newest) : null;
    }

    /// <summary>Returns the id of the new backup. It replaces no older one.</summary>
    public async Task<string> StoreAsync(bool isBeforeRestore)
    {
        var (backups, token) = (scope.Service<EtcdBackups>(), scope.CancellationToken);
        var cluster = await scope.Registry.FindAsync(scope.Cluster, token);
        var id = await backups.BeginAsync(scope.Cluster, scope.Run, cluster!.Version, isBeforeRestore, token);

        var snapshots = new List<EtcdSnapshot>();
        foreach (var file in newest)
        {
            await using var node = await MovedMachines.OpenAsync(scope, file.Master);
            snapshots.Add(await file.StoreAsync(scope, node, id));
        }

        if (newest.All(file => file.Etcd != EtcdCluster.Infra))
            snapshots.Add(await CopyEarlierAsync(backups, id, EtcdCluster.Infra));

        await backups.CompleteAsync(scope.Cluster, id, snapshots, token);
        scope.Context.JournalData["Backup"] = id;
        return id;
    }

    /// <summary>The leases of the pod network rarely change, and are not worth the cluster's objects.</summary>
    private async Task<EtcdSnapshot> CopyEarlierAsync(EtcdBackups backups, string id, EtcdCluster etcd)
    {
        var all = await backups.ListAsync(scope.Cluster, scope.CancellationToken);
        var earlier = all.FirstOrDefault(backup => backups.IsIntact(backup, etcd))
            ?? throw new EtcdException($"Neither a surviving master nor a backup has readable data of {etcd.Id}-etcd.", isTransient: true);

        var snapshot = earlier.Of(etcd);
        for (var part = 0; (long)part * EtcdBackups.PartLength < snapshot.Size; part++)
            backups.Write(scope.Cluster, id, etcd, part, backups.Read(earlier, etcd, part));

        scope.Warn($"No master has readable data of {etcd.Id}-etcd, so that of backup {earlier.Id} is taken.");
        return snapshot;
    }

    private static async Task<SnapshotFile?> SaveAsync(ClusterScope scope, string master, EtcdCluster etcd)
    {
        var (database, token) = ($"{etcd.DataFolder}/member/snap/db", scope.CancellationToken);
        var address = await scope.AddressAsync(master);
        await using var node = await MovedMachines.OpenAsync(scope, master);
        if (await node.AskAsync(new("test", "-e", database), token) is { Succeeded: false })
            return null;

        // A member that does not answer accepts no writes either, so its file is at rest.
        var member = new EtcdCtl(node, etcd, [new(master, address)]);
        var answers = await member.AnswersAsync(token);
        if (answers)
            await member.SaveSnapshotAsync(etcd.SnapshotFile, token);
        else
            await node.MustRunAsync(new NodeCommand("cp", database, etcd.SnapshotFile) { Limit = NodeLimits.Download }, token);

        var file = await SnapshotFile.ReadAsync(node, etcd, etcd.SnapshotFile, token);
        return file with { IsFileCopy = !answers };
    }
}
