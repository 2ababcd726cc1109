using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Etcd;

// An API server compacts with a write, which a full etcd refuses. This step needs neither an API server nor a snapshot.
[Activity("Masterplan", "etcd", "Drops the history of an etcd cluster, returns the space one member at a time with the leader last, "
    + "and lets a full cluster accept changes again.", DisplayName = "Compact etcd")]
public sealed class CompactEtcd : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "etcd cluster", Description = "infra (flanneld and the reboot lock) or kubernetes (the API servers).",
        UIHint = InputUIHints.DropDown, Options = new[] { "infra", "kubernetes" })]
    public Input<string> EtcdCluster { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var holding = await scope.DisruptionLock.TakeAsync(scope.Cluster, scope.Run, "the compaction of etcd", scope.CancellationToken);
        try
        {
            var cluster = Nodes.Files.EtcdCluster.Parse(scope.Context.Get(EtcdCluster) ?? "");
            var held = await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken);
            var targets = NodeTarget.MastersOf(scope.Plan, held, scope.Secrets);
            if (targets.Count == 0)
                throw new EtcdException($"Cluster '{scope.Cluster}' has no master, so it has no etcd to compact.", isTransient: false);
            await using var node = await scope.Context.GetRequiredService<INodeConnector>().OpenAnyAsync(targets, scope.CancellationToken);
            return await new Compaction(scope, node, cluster, held.MasterAddresses(scope.Plan)).RunAsync(holding.Owner == scope.Run);
        }
        finally
        {
            await scope.DisruptionLock.ReleaseAsync(scope.Cluster, scope.Run, CancellationToken.None);
        }
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        await scope.ListAsync(Compaction.ChangeOf(Nodes.Files.EtcdCluster.Parse(scope.Context.Get(EtcdCluster) ?? "")));
        await scope.DescribeAsync(DefragmentEtcd.Effect);
    }
}

internal sealed class Compaction(ClusterScope scope, INode node, EtcdCluster cluster, IReadOnlyList<KeyValuePair<string, string>> masters)
{
    /// <summary>Bytes. A member does not answer while it is defragmented, so a smaller gain is not worth it.</summary>
    private const long LeastGain = 10L << 20;

    private readonly EtcdCtl _all = new(node, cluster, masters);

    /// <summary>
    /// Null if members may be defragmented. A cluster that refuses changes has little to lose, and no other repair can begin before this
    /// one. One that is nearly full cannot wait for a suspended run either.
    /// </summary>
    public static string? Obstacle(EtcdHealth health, bool isFull, bool hasLock)
    {
        if (isFull)
            return null;
        if (!health.AllHealthy)
            return health.Summary;
        return hasLock || health.IsNearlyFull ? null : "another run holds the disruption lock";
    }

    public static Change ChangeOf(EtcdCluster cluster) => Change.Of(Verbs.Compact, Subjects.Etcd, cluster.Id);

    public static IReadOnlyList<string> Order(EtcdObservation seen, string? leader) =>
    [
        .. from member in seen.Members
           where member.Status is { } status && status.Size - status.SizeInUse >= LeastGain
           orderby member.Name == leader
           select member.Name,
    ];

    public async Task<Progress> RunAsync(bool hasLock)
    {
        var (seen, health) = await ObserveAsync();
        if (!health.HasQuorum)
            return Progress.NotYet(new Cause.EtcdUnhealthy(), $"{cluster.Id}-etcd has no quorum: {health.Summary}");
        await CompactAsync(seen);
        var isFull = seen.Alarms.Any(Defragmentation.IsNoSpace);
        (seen, health) = await ObserveAsync();
        foreach (var member in Order(seen, health.Leader))
        {
            if (Obstacle(health, isFull, hasLock) is { } obstacle)
            {
                Warn($"{cluster.Id}-etcd on '{member}' was not defragmented: {obstacle}.");
                continue;
            }

            await scope.ChangeAsync([Change.Of(Verbs.Defragment, Subjects.Etcd, cluster.Id, member)],
                () => At(member).DefragmentAsync(scope.CancellationToken));
            (_, health) = await ObserveAsync();
        }

        if (isFull)
            await DisarmAsync(health);
        if (health.IsNearlyFull)
            Warn($"{EtcdHealth.NearlyFullText(cluster.Id)} Then run `masterplan compact {scope.Cluster}`, which returns the space.");
        return Progress.Done;
    }

    /// <summary>The first request compacts all members, but waits only for one. The further ones wait for the others.</summary>
    private async Task CompactAsync(EtcdObservation seen)
    {
        var answering = seen.Members.Where(member => member is { Status: not null, IsLearner: false }).ToList();
        var revision = answering.Min(member => member.Status!.Revision);
        await scope.ChangeAsync([ChangeOf(cluster)],
            () => At(answering[0].Name).CompactAsync(revision, scope.CancellationToken), isMade => isMade);
        foreach (var member in answering.Skip(1))
            await At(member.Name).CompactAsync(revision, scope.CancellationToken);
    }

    private async Task DisarmAsync(EtcdHealth health)
    {
        if (health.Size >= EtcdCluster.Quota)
            throw new EtcdException($"{cluster.Id}-etcd is still full without its history: it has {health.Size >> 20} MiB. "
                + "It still accepts deletions. Delete objects that nobody needs, then retry the step.", isTransient: false);
        await scope.ChangeAsync([Change.Of(Verbs.Disarm, Subjects.Etcd, cluster.Id)],
            () => _all.DisarmAsync(scope.CancellationToken));
    }

    /// <summary>
    /// The health leaves out the alarm that this step is to end, and new masters, which cannot join a full cluster.
    /// </summary>
    private async Task<(EtcdObservation Seen, EtcdHealth Health)> ObserveAsync()
    {
        var seen = await _all.ObserveAsync(scope.CancellationToken);
        return (seen, EtcdVerdict.Judge(Defragmentation.WithoutSpaceAlarms(seen), expectedMembers: 0));
    }

    private EtcdCtl At(string member) => new(node, cluster, [.. masters.Where(master => master.Key == member)]);

    private void Warn(string text) => scope.Context.AddExecutionLogEntry("Warning", text);
}
