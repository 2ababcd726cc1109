using Masterplan.Activities.Backups.Drills;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Clusters.Backups;

/// <summary>The last drill that passed, and the last drill if it failed. Each is null if there is none.</summary>
internal sealed record DrillView(DrillReport? Proven, DrillReport? Failed)
{
    public static DrillView None { get; } = new(null, null);

    public static DrillView Of(IReadOnlyDictionary<DrillKind, DrillReport> reports)
    {
        var proven = reports.GetValueOrDefault(DrillKind.Proof);
        var last = reports.GetValueOrDefault(DrillKind.Drill);
        return new(proven, last is { HasPassed: false } ? last : null);
    }

    public string DescribeProof(string cluster)
    {
        if (Proven is not { } proof)
            return $"Last proven backup: none yet. Prove one with: {Hints.Line("backup", cluster, "--verify")}";

        var time = $"{proof.At.UtcDateTime:yyyy-MM-dd HH:mm} UTC";
        var objects = Plural.Of(proof.Objects, "object");
        return $"Last proven backup: {proof.Backup}, restored at {time} with {objects} in {proof.Seconds:0.0} s.";
    }

    public string? DescribeFailure()
    {
        if (Failed is not { } drill)
            return null;

        var problem = Printable.Line(drill.Problems()[0]);
        return $"The restore test of {drill.At.UtcDateTime:yyyy-MM-dd HH:mm} UTC failed: {problem}";
    }
}
