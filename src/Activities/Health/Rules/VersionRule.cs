using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(VersionRule), rank: 16)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>
/// Each Ready node has the cluster's version. Gates and soaks read no records, so this stops none.
/// </summary>
internal sealed class VersionRule : IHealthRule
{
    private const int MostNamed = 5;

    public SnapshotParts Needs => SnapshotParts.Nodes | SnapshotParts.Records;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        var wanted = snapshot.Upgrade is { Phase: UpgradePhase.Upgrading } upgrade
            ? upgrade.To
            : snapshot.Version;
        var byVersion = snapshot.Built
            .Select(node => node.Name)
            .Where(snapshot.IsReady)
            .GroupBy(node => snapshot.FindNode(node)!.KubeletVersion());
        return byVersion
            .Where(nodes => wanted is not null && nodes.Key is not null && nodes.Key != wanted)
            .SelectMany(nodes => Judge(snapshot, [.. nodes], nodes.Key!, wanted!));
    }

    private static IEnumerable<Condition> Judge(
        ClusterSnapshot snapshot, List<string> nodes, string found, string wanted)
    {
        if (snapshot.Upgrade is { Phase: UpgradePhase.RolledBack } rollback && found == rollback.To)
            return nodes.Select(node => LeftBehind(snapshot.Cluster, node, rollback));
        if (snapshot.Runs.Any(run => run.Does(Duties.ChangeVersion)))
            return [];

        var names = string.Join(", ", nodes.Take(MostNamed).Select(node => $"'{node}'"));
        var more = nodes.Count > MostNamed ? $" and {nodes.Count - MostNamed} more" : "";
        var condition =
            new Condition($"version/{found}", "version") { Kind = ConditionKind.Component, Nodes = nodes }
            .Fails(
                "Nodes have another version", $"The kubelet of {names}{more} is {found} instead of {wanted}.");
        return [Advise(condition, snapshot, Newer(found, wanted))];
    }

    private static Condition LeftBehind(string cluster, string node, UpgradeRecord rollback) =>
        new Condition($"version/{node}", "kubelet", node) { Kind = ConditionKind.Component }
            .Fails("A node has missed a rollback", $"'{node}' still has {rollback.To}.")
            .AdviseCommand($"rollback {cluster}", $"takes it back to {rollback.From}");

    /// <summary>An unfinished change of version has remedies of its own, for both directions.</summary>
    private static Condition Advise(Condition condition, ClusterSnapshot snapshot, string newer)
    {
        const string Effect = "brings all nodes to one version";
        var command = snapshot.Upgrade is { Phase: UpgradePhase.RollingBack }
            ? $"rollback {snapshot.Cluster}"
            : $"upgrade {snapshot.Cluster} --to {newer}";
        return snapshot.Upgrade is { IsUnfinished: true }
            ? condition.Advise($"{Hint.Of(command)} {Effect}.")
            : condition.AdviseCommand(command, $"{Effect}. Replace a node whose kubelet was changed by hand");
    }

    private static string Newer(string found, string wanted) =>
        KubernetesVersion.TryParse(found, out var version) && version > KubernetesVersion.Parse(wanted)
            ? found
            : wanted;
}
