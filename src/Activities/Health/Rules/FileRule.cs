using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(FileRule), rank: 42)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Each node still has the files and keys that Masterplan has written.</summary>
internal sealed class FileRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Drift;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot) =>
        snapshot.Drift.Nodes.Select(node => Judge(snapshot, node));

    private static Condition Judge(ClusterSnapshot snapshot, NodeInspection inspection)
    {
        var node = inspection.Node;
        var files = new Condition($"files/{node}", "files", node) { Kind = ConditionKind.Component };
        if (inspection.Files.Value is not { } changed)
            return files.Uncompared(inspection.Files.Reason);

        var paths = changed.Paths.Except(NamedByOtherRules(snapshot, node)).ToList();
        if (changed.Paths.Count == 0)
            return files.Holds();

        var isHalfway = snapshot.Drift.IsBesideRun || snapshot.Upgrade is { IsUnfinished: true };
        if (paths.Count == 0 || (isHalfway && !changed.IsDamage))
            return files.Uncompared($"The files of '{node}' are not compared until its other finding or the unfinished run has ended.");

        var cause = $"'{node}' differs from the spec and Masterplan's state in {DriftConditions.Names(paths)}.";
        if (!changed.IsDamage)
        {
            return files.AsCare()
                .Fails("A node has other files", cause)
                .Advise($"{new Hint("plan", snapshot.Cluster)} shows what a bootstrap would change.");
        }

        if (paths.Exists(SharedKeys.Paths.Contains))
            files = files with { Breaks = Effects.OfKeys };
        return files.Drifts(snapshot, "A node has damaged files", cause, "restores its files");
    }

    private static IEnumerable<string> NamedByOtherRules(ClusterSnapshot snapshot, string node) =>
    [
        .. snapshot.FactsOf(node)?.MissingFiles ?? [],
        .. snapshot.FactsOf(node)?.ChangedFiles ?? [],
        .. snapshot.Keys.Where(keys => keys.Master == node).SelectMany(keys => keys.Damaged.Value ?? []),
    ];
}
