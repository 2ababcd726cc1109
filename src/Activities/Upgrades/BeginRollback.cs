using System.Collections.Concurrent;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Upgrades", "Cancels a waiting or suspended upgrade, records the older version as the cluster's, and lists the "
    + "nodes that have another. From then on, new nodes get the older version.", DisplayName = "Begin rollback")]
public sealed class BeginRollback : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Version", Description = "The version to go back to.")]
    public Input<string> TargetVersion { get; set; } = default!;

    [Output(DisplayName = "Masters", Description = "The masters whose kubelet or kube-proxy has another version.")]
    public Output<ICollection<string>> Masters { get; set; } = default!;

    [Output(DisplayName = "Workers", Description = "The workers whose kubelet or kube-proxy has another version.")]
    public Output<ICollection<string>> Workers { get; set; } = default!;

    [Output(DisplayName = "Most unavailable", Description = "How many workers may be drained at the same time.")]
    public Output<int> MaxUnavailable { get; set; } = default!;

    [Output(DisplayName = "Nodes first", Description = "Whether a kubelet has a newer minor version than the older API server allows.")]
    public Output<bool> NodesFirst { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        await UpgradeJournal.CancelSoakAsync(scope);
        var cancelling = await scope.SupersedeAsync();
        if (!cancelling.IsDone)
            return cancelling;
        await BeginAsync(scope);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => BeginAsync(scope);

    private async Task BeginAsync(ClusterScope scope)
    {
        var rollback = await PlanRollback.ReadAsync(scope, scope.Context.Get(TargetVersion) ?? "");
        var nodes = await NodeSurvey.BuiltAsync(scope);
        var failed = rollback.ChangesNodes ? await FailedWorkersAsync(scope, nodes) : [];
        var due = rollback.ChangesNodes ? await DueAsync(scope, nodes, failed, rollback.Target) : [];
        var record = await PinAsync(scope, nodes, rollback);
        await scope.StoreAsync(RecordChanges.Start(Subjects.Rollback, $"{rollback.Target}"), async () =>
        {
            scope.Save(record);
            await scope.SetVersionAsync(rollback.Target);
        });

        var names = nodes.Where(node => due.ContainsKey(node.Name)).ToLookup(node => node.Role, node => node.Name);
        scope.Context.Set(Masters, names[NodeRole.Master].ToList());
        scope.Context.Set(Workers, names[NodeRole.Worker].OrderByDescending(failed.Contains).ToList());
        scope.Context.Set(MaxUnavailable, scope.Plan.Spec.Maintenance.MaxUnavailable);
        scope.Context.Set(NodesFirst, due.Values.Any(kubelet => kubelet.Minor > rollback.Target.Minor));
    }

    /// <summary>They go back first, so that they have room for the pods of the others.</summary>
    private static async Task<List<string>> FailedWorkersAsync(ClusterScope scope, IEnumerable<PlannedNode> nodes)
    {
        if (await scope.FindApiServerAsync() is not { } api)
            return [];
        var workers = nodes.Where(node => node.Role == NodeRole.Worker).Select(node => node.Name);
        return [.. (await api.NodesAsync(scope.CancellationToken)).Unready(workers).Select(node => node.Name)];
    }

    /// <summary>With the versions of their kubelets. A cancelled upgrade may have changed more of a node than its record says.</summary>
    private static async Task<ConcurrentDictionary<string, KubernetesVersion>> DueAsync(
        ClusterScope scope, IReadOnlyList<PlannedNode> nodes, List<string> failed, KubernetesVersion target)
    {
        var due = new ConcurrentDictionary<string, KubernetesVersion>(StringComparer.Ordinal);
        foreach (var node in nodes)
        {
            if (await scope.VersionAsync(node.Name) is var version && (version != target || failed.Contains(node.Name)))
                due[node.Name] = version;
        }

        await scope.OnEachAsync(nodes.Where(node => !due.ContainsKey(node.Name)), async node =>
        {
            await OutdatedRecords.AdoptVersionAsync(scope, node);
            var manifests = (await scope.ConfigurationAsync(node.Name, target)).StaticPods
                .Where(pod => pod.Name is StaticPods.KubeProxy or StaticPods.Haproxy).Select(pod => pod.Manifest).ToList();
            var found = await node.InspectAsync([.. manifests.Select(manifest => manifest.Path)], scope.CancellationToken);
            var version = await scope.VersionAsync(node.Name);
            if (version != target || manifests.Exists(manifest => found.GetValueOrDefault(manifest.Path) != manifest.Fact))
                due[node.Name] = version;
            return Progress.Done;
        });
        return due;
    }

    /// <summary>Each node and each program of the control plane keeps its version, until a step changes it.</summary>
    private static async Task<UpgradeRecord> PinAsync(ClusterScope scope, IReadOnlyList<PlannedNode> nodes, Rollback rollback)
    {
        var earlier = scope.FindUpgrade();
        var record = new UpgradeRecord(UpgradePhase.RollingBack, $"{rollback.Target}", $"{rollback.Newest}", scope.Clock.GetUtcNow())
        {
            HasLeftSoak = rollback.ChangesNodes && (rollback.NeedsProof || rollback.Newest.Minor == rollback.Target.Minor),
        };
        // A machine that is not in service yet starts with the older version.
        foreach (var row in (await scope.NodesAsync()).ExceptBy(nodes.Select(node => node.Name), row => row.Name))
            await scope.RememberAsync(row.Name, stored => stored.Version = null);
        foreach (var node in nodes)
        {
            var version = await scope.VersionAsync(node.Name);
            await scope.RememberAsync(node.Name, row => row.Version = $"{version}");
            foreach (var program in node.Role == NodeRole.Master ? StaticPods.ControlPlane : [])
                record = record.With(node.Name, [program], await BuildAsync(scope, earlier, node.Name, program, version));
        }

        return record;
    }

    /// <summary>An upgrade that ended at this master has changed its control plane before its kubelet.</summary>
    private static async Task<ProgramBuild> BuildAsync(
        ClusterScope scope, UpgradeRecord? earlier, string master, string program, KubernetesVersion version)
    {
        var recorded = earlier?.BuildOf(master, program, version) ?? ProgramBuild.Of(version, version);
        if (earlier is not { Phase: UpgradePhase.Upgrading } || earlier.Builds.ContainsKey(UpgradeRecord.KeyOf(master, program)))
            return recorded;
        var manifest = (await scope.ConfigurationAsync(master)).StaticPods.Single(pod => pod.Name == program).Manifest;
        await using var node = await scope.OpenAsync(master);
        var found = await node.InspectAsync([manifest.Path], scope.CancellationToken);
        return found.GetValueOrDefault(manifest.Path) == manifest.Fact ? recorded : ProgramBuild.Of(earlier.Higher, earlier.Higher);
    }
}
