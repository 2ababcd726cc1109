using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Upgrades", "Records that the whole cluster has the older version again.", DisplayName = "Record rollback")]
public sealed class FinishRollback : ClusterActivity, IPreviewed
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (scope.FindUpgrade() is not { Phase: UpgradePhase.RollingBack } record)
            return Progress.Done;
        var nodes = await NodeSurvey.BuiltAsync(scope);
        var left = new List<string>();
        foreach (var node in nodes)
        {
            var version = await scope.VersionAsync(node.Name);
            var builds = StaticPods.ControlPlane.Select(program => record.BuildOf(node.Name, program, version));
            if (version != record.Lower || builds.Any(build => build.Version != record.From))
                left.Add(node.Name);
        }

        if (left.Count > 0)
            left = [.. left.Except(await AwayAsync(scope, left))];

        left = [.. left.Union(await KubeletVersions.LackingAsync(scope, record.From))];
        if (left.Count > 0)
            throw new ConfigurationException($"The rollback of cluster '{scope.Cluster}'", "", "Steps were skipped, so parts of "
                + $"{string.Join(", ", left)} do not have {record.From}. Cancel this run, and repeat the rollback.");
        await StoreAsync(scope, record);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) =>
        scope.FindUpgrade() is { Phase: UpgradePhase.RollingBack } record ? StoreAsync(scope, record) : Task.CompletedTask;

    private static Task StoreAsync(ClusterScope scope, UpgradeRecord record)
    {
        var ended = new UpgradeRecord(UpgradePhase.RolledBack, record.From, record.To, scope.Clock.GetUtcNow());
        return scope.StoreAsync(RecordChanges.End(Subjects.Rollback, record.From), () => scope.Save(ended));
    }

    /// <summary>The repair of such a worker takes it back.</summary>
    private static async Task<IEnumerable<string>> AwayAsync(ClusterScope scope, List<string> nodes)
    {
        var workers = nodes.Where(node => scope.Plan.Node(node).Role == NodeRole.Worker);
        var registered = await (await scope.AnyApiServerAsync()).NodesAsync(scope.CancellationToken);
        return registered.Unready(workers).Select(node => node.Name);
    }
}
