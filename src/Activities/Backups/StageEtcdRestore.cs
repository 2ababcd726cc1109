using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

[Activity("Masterplan", "etcd",
    "Builds the data of both etcd clusters from a backup, beside the current data of every master. Nothing is stopped.",
    DisplayName = "Stage etcd restore")]
public sealed class StageEtcdRestore : ClusterActivity, IPreviewed
{
    /// <summary>All masters get the same backup, also if 'latest' means another one in a later attempt.</summary>
    private static readonly StepProperty<string> StagingProperty = new("Staging");

    [Required]
    [Input(DisplayName = "Backup", Description = "The backup's id.")]
    public Input<string> Backup { get; set; } = default!;

    [Required]
    [Input(
        DisplayName = "Revision",
        Description = "The revision at which the etcd clusters continue, the same on all masters.")]
    public Input<string> Revision { get; set; } = default!;

    [Input(DisplayName = "Node", Description = "Retired: limits the step to one master.", IsBrowsable = false)]
    public Input<string> Node { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var backups = scope.Context.GetRequiredService<EtcdBackups>();
        var id = scope.Context.Get(StagingProperty) ?? scope.Context.Get(Backup) ?? "";
        var backup = await backups.FindAsync(scope.Cluster, id, scope.CancellationToken);
        scope.Context.Set(StagingProperty, backup.Id);
        var revision = long.Parse(scope.Context.Get(Revision) ?? "", CultureInfo.InvariantCulture);
        BackupUses.NoteStaged(scope, backup.Id);
        LastRestore.NoteStaged(scope.Service<ReservationBook>(), scope.Cluster, backup.TakenAt);

        return await scope.OnEachAsync(scope.NamedOrAll(Node, scope.Plan.Masters), async node =>
        {
            foreach (var etcd in EtcdCluster.All)
            {
                var data = new RestoredData(node, etcd, scope.Run, scope.CancellationToken);
                if (await data.IsStagedAsync())
                    continue;

                Task<byte[]> ReadPart(int part) => Task.FromResult(backups.Read(backup, etcd, part));
                await SnapshotRestore.CarryAsync(backup, etcd, ReadPart, node, etcd.SnapshotFile, scope.CancellationToken);

                await node.MustRunAsync(scope.CancellationToken, "rm", "-rf", data.Fresh);
                var restore = await CommandAsync(scope, backup, node, data, revision);
                await node.MustRunAsync(restore, scope.CancellationToken);

                await data.MarkStagedAsync();
                await node.DeleteAsync([etcd.SnapshotFile], scope.CancellationToken);
            }

            return Progress.Done;
        });
    }

    /// <summary>The backup that a recovery takes from its survivors does not exist yet.</summary>
    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        if (scope.HasDescribed(SurvivingData.Effect))
            return;

        var id = scope.Context.Get(Backup) ?? "";
        var backup = await scope.Service<EtcdBackups>().FindAsync(scope.Cluster, id, scope.CancellationToken);
        scope.Assumed<StagedBackup>()!.Backup = backup;
    }

    private static async Task<NodeCommand> CommandAsync(
        ClusterScope scope, EtcdBackup backup, INode node, RestoredData data, long revision)
    {
        var etcd = data.Etcd;
        var masters = await scope.MasterAddressesAsync();
        var address = await scope.AddressAsync(node.Name);
        var peers = masters.Select(master => $"{master.Key}={etcd.PeerUrl(master.Value)}");
        var member = new RestoredMember(
            node.Name,
            etcd.PeerUrl(address),
            InitialCluster: string.Join(',', peers),
            Token: $"{scope.Cluster}-{etcd.Id}-{scope.Run}");

        var bump = Math.Max(1, revision - backup.Of(etcd).Revision);
        return SnapshotRestore.Command(etcd.SnapshotFile, data.Fresh, member, bump, backup.Of(etcd).IsFileCopy);
    }
}
