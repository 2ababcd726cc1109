using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;

namespace Masterplan.Activities.Upgrades.Patches;

/// <summary>What a cluster has seen of the leader whose patches it follows.</summary>
/// <param name="Leader">The leader's name.</param>
/// <param name="Healthy">Each version with the time since which every check has found the leader healthy with it.</param>
internal sealed record PatchLead(string Leader, IReadOnlyList<PatchRelease> Healthy)
{
    /// <summary>Why no patch is due for now.</summary>
    public string? Waiting { get; init; }

    /// <summary>Why a patch will not become due by itself.</summary>
    public string? Problem { get; init; }

    /// <summary>An earlier version stays proven if the leader had run it long enough before it moved on.</summary>
    public PatchLead After(PatchRelease installed, IEnumerable<Condition> conditions, TimeSpan soak, DateTimeOffset now)
    {
        var version = KubernetesVersion.Parse(installed.Version);
        var proven = Healthy
            .Where(earlier => KubernetesVersion.Parse(earlier.Version) < version && earlier.At + soak <= installed.At)
            .ToList();

        var expectation = Expectation.Of(conditions.Where(one => one.HarmsHealth), baseline: null, Tolerance.None);
        if (expectation.Problems.Find(problem => problem.IsFinding) is { } finding)
            return new(Leader, proven) { Waiting = $"The leader '{Leader}' is not healthy: {finding.Cause}" };

        var current = Healthy.Where(seen => seen.Version == installed.Version && seen.At >= installed.At);
        return expectation.Passes
            ? new(Leader, [.. proven, .. current.DefaultIfEmpty(installed with { At = now })])
            : new(Leader, [.. proven, .. current]) { Waiting = $"A run is changing the leader '{Leader}'." };
    }
}
