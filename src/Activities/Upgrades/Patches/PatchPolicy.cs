using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Upgrades.Patches;

/// <summary>Decides which patch version a cluster gets, and when.</summary>
internal sealed class PatchPolicy(ClusterSpec spec, KubernetesVersion current, PatchRecord record)
{
    /// <summary>The schedule looks hourly, and a window may be shorter. So a run starts this early, and waits.</summary>
    public static readonly TimeSpan Lead = TimeSpan.FromHours(1);

    /// <summary>Null once the cluster has this version or a higher one.</summary>
    public RejectedPatch? Rejected =>
        record.Rejected is { } rejected && IsPatch(rejected.Version) ? rejected : null;

    /// <summary>The releases that may be tried, lowest first.</summary>
    public IReadOnlyList<PatchRelease> Candidates =>
    [
        .. from release in record.Releases
           let version = KubernetesVersion.Parse(release.Version)
           where IsPatch(release.Version)
           where Rejected is null || version > KubernetesVersion.Parse(Rejected.Version)
           orderby version
           select release,
    ];

    /// <summary>Null without a leader, and before the first look at it.</summary>
    internal PatchLead? Followed => record.Lead?.Leader == spec.Kubernetes.AutoUpgradeFollows ? record.Lead : null;

    /// <summary>The candidates that the leader has run in good health. Their age counts from then.</summary>
    internal IReadOnlyList<PatchRelease> Led => Followed is { Waiting: null } lead
        ? [.. lead.Healthy.IntersectBy(Candidates.Select(release => release.Version), release => release.Version)]
        : [];

    /// <summary>Null if the cluster has no leader, or its leader has run the version long enough.</summary>
    internal string? ObstacleOfLeader(string version, DateTimeOffset now)
    {
        var (leader, days) = (spec.Kubernetes.AutoUpgradeFollows, spec.Kubernetes.AutoUpgradeAfterDays);
        if (leader.Length == 0 || Led.Any(release => release.Version == version && release.At.AddDays(days) <= now))
            return null;

        return Followed?.Problem ?? Followed?.Waiting ?? $"The leader '{leader}' has not been healthy on {version} for long enough.";
    }

    /// <summary>Whether it is a higher version of the cluster's minor version.</summary>
    public bool IsPatch(string version) =>
        KubernetesVersion.TryParse(version, out var other)
        && (other.Major, other.Minor) == (current.Major, current.Minor)
        && other > current;

    /// <summary>The next automatic patch: the highest release that is old enough at the first possible time, which may be now.</summary>
    public (string Version, DateTimeOffset At)? Next(DateTimeOffset now)
    {
        var candidates = spec.Kubernetes.AutoUpgradeFollows.Length == 0 ? Candidates : Led;
        if (spec.Kubernetes.AutoUpgrade != KubernetesSpec.Patch || candidates.Count == 0)
            return null;

        var age = TimeSpan.FromDays(spec.Kubernetes.AutoUpgradeAfterDays);
        var ripe = candidates.Min(release => release.At) + age;
        var at = Opening(ripe > now ? ripe : now);
        var highest = candidates.Last(release => release.At + age <= at);
        return (highest.Version, at);
    }

    /// <summary>
    /// The first time from this one on in a window of the masters. Workers are drained right after them, so it must be a weekday of
    /// their window too, unless the two windows share none.
    /// </summary>
    public DateTimeOffset Opening(DateTimeOffset from)
    {
        var calendar = spec.Maintenance;
        var masterDays = MaintenanceCalendar.Weekdays(calendar.Masters);
        var workerDays = MaintenanceCalendar.Weekdays(calendar.Workers);
        var shared = masterDays.Intersect(workerDays).Select(day => $"{day}").ToList();
        if (shared.Count > 0)
            calendar = calendar with { Masters = calendar.Masters with { Days = shared } };

        if (CalendarRule.Patch.Allows(calendar, NodeRole.Master, from))
            return from;

        return MaintenanceWindow.Next(calendar, NodeRole.Master, from).Opens;
    }
}
