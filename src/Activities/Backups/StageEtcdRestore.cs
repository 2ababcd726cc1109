namespace Masterplan.Activities.Etcd.Backups;

[Activity("Masterplan", "etcd",
    "Builds the data of both etcd clusters from a backup, beside the current data of every master. Nothing is stopped.",
    DisplayName = "Stage etcd restore")]
public sealed class StageEtcdRestore : ClusterActivity, IUnplanned
{
    [Required]
    [Input(DisplayName = "Backup", Description = "The backup's id.")]
    public Input<string> Backup { get; set; } = default!;

    [Required]
    [Input(DisplayName = "Revision", Description = "The revision at which the etcd clusters continue, the same on all masters.")]
    public Input<string> Revision { get; set; } = default!;

    [Input(DisplayName = "Node", Description = "Retired: limits the step to one master.", IsBrowsable = false)]
    public Input<string> Node { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var backups = scope.Context.GetRequiredService<EtcdBackups>();
        var backup = await backups.FindAsync(scope.Cluster, scope.Context.Get(Backup) ?? "", scope.CancellationToken);
        var revision = long.Parse(scope.Context.Get(Revision) ?? "", CultureInfo.InvariantCulture);
        return await scope.OnEachAsync(scope.NamedOrAll(Node, scope.Plan.Masters), async node =>
        {
            foreach (var data in EtcdCluster.All.Select(etcd => new RestoredData(node, etcd, scope.Run, scope.CancellationToken)))
            {
                if (await data.IsStagedAsync())
                    continue;
                await SnapshotRestore.CarryAsync(backup, data.Etcd, part => Task.FromResult(backups.Read(backup, data.Etcd, part)), node,
                    data.Etcd.SnapshotFile, scope.CancellationToken);
                await node.MustRunAsync(scope.CancellationToken, "rm", "-rf", data.Fresh);
                await node.MustRunAsync(await CommandAsync(scope, backup, node, data, revision), scope.CancellationToken);
                await data.MarkStagedAsync();
                await node.DeleteAsync([data.Etcd.SnapshotFile], scope.CancellationToken);
            }

            return null;
        });
    }

    private static async Task<NodeCommand> CommandAsync(ClusterScope scope, EtcdBackup backup, INode node, RestoredData data, long revision)
    {
        var (etcd, masters) = (data.Etcd, await scope.MasterAddressesAsync());
        var member = new RestoredMember(
            node.Name,
            etcd.PeerUrl(await scope.AddressAsync(node.Name)),
            string.Join(',', masters.Select(master => $"{master.Key}={etcd.PeerUrl(master.Value)}")),
            $"{scope.Cluster}-{etcd.Id}-{scope.Run}");
        return SnapshotRestore.Command(etcd.SnapshotFile, data.Fresh, member, Math.Max(1, revision - backup.Of(etcd).Revision));
    }
}
