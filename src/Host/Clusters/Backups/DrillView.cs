using Masterplan.Activities.Drills;

namespace Masterplan.Host.Clusters.Backups;

/// <summary>The last drill that passed, and the last drill if it failed. Each is null if there is none.</summary>
internal sealed record DrillView(DrillReport? Proven, DrillReport? Failed)
{
    public static DrillView None { get; } = new(null, null);

    public static DrillView Of(IReadOnlyDictionary<DrillKind, DrillReport> reports) => new(
        reports.GetValueOrDefault(DrillKind.Proof), reports.GetValueOrDefault(DrillKind.Drill) is { HasPassed: false } last ? last : null);

    public string DescribeProof(string cluster) => Proven is { } proof
        ? $"Last proven backup: {proof.Backup}, restored at {proof.At.UtcDateTime:yyyy-MM-dd HH:mm} UTC "
            + $"with {Plural.Of(proof.Objects, "object")} in {proof.Seconds:0.0} s."
        : $"Last proven backup: none yet. Prove one with: ./masterplan backup {cluster} --verify";

    public string? DescribeFailure() => Failed is { } drill
        ? $"The drill of {drill.At.UtcDateTime:yyyy-MM-dd HH:mm} UTC failed: {Printable.Line(drill.Problems()[0])}"
        : null;
}
