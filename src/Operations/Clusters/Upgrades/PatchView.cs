using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Upgrades.Patches;

namespace Masterplan.Operations.Clusters.Upgrades;

/// <summary>
/// The state of a cluster's automatic patches. <c>next</c> is the version that is installed at <c>nextAt</c>.
/// </summary>
internal sealed record PatchView(bool IsAutomatic, string? Next, DateTimeOffset? NextAt, string? Rejected, string Text)
{
    /// <summary>Why the last patch was postponed or has failed, or why the releases are unknown.</summary>
    public string? Problem { get; init; }

    /// <summary>Null for a cluster that has nothing to report.</summary>
    public static PatchView? Of(
        ClusterSpec spec, string version, PatchRecord record, UpgradeRecord? upgrade, DateTimeOffset now)
    {
        var isAutomatic = spec.Kubernetes.AutoUpgrade == KubernetesSpec.Patch;
        var current = KubernetesVersion.Parse(version);
        var policy = new PatchPolicy(spec, current, isAutomatic ? record.With(upgrade) : record);
        if (!isAutomatic && policy.Rejected is null)
            return null;

        var isBetween = upgrade?.IsUnfinished == true;
        var next = isBetween ? null : policy.Next(now);
        var outlook = (isAutomatic, next) switch
        {
            (false, _) => "not automatic.",
            (_, var (patch, at)) when at > now => $"automatic. {patch} is due at {at.UtcDateTime:yyyy-MM-dd HH:mm} UTC.",
            (_, var (patch, _)) => $"automatic. {patch} is due in the open window.",
            _ when isBetween => "automatic, after the current upgrade has ended.",
            _ when policy.Candidates is [.., var newest] =>
                $"automatic. {newest.Version} waits for the leader '{spec.Kubernetes.AutoUpgradeFollows}'.",
            _ => "automatic. No newer one is known.",
        };

        var problem = string.Join(' ', Problems(spec.Name, policy, record, isAutomatic, isBetween));
        var text = $"{outlook} {problem}".TrimEnd();
        return new(isAutomatic, next?.Version, next?.At, policy.Rejected?.Version, text)
        {
            Problem = problem.Length == 0 ? null : problem,
        };
    }

    private static IEnumerable<string> Problems(
        string cluster, PatchPolicy policy, PatchRecord record, bool isAutomatic, bool isBetween)
    {
        if (policy.Rejected is { Version: var version } rejected)
        {
            yield return $"{version} is not tried again. {rejected.Reason}";
            if (!isBetween)
                yield return $"Install it by hand with: `masterplan upgrade {cluster} --to {version}`.";
        }

        if (!isAutomatic)
            yield break;

        if (record.Last is { Outcome: PatchOutcome.Postponed } last && policy.IsPatch(last.To))
            yield return last.Describe();
        if ((policy.Followed?.Problem ?? policy.Followed?.Waiting) is { } ofLeader)
            yield return ofLeader;
        if (record.LookProblem is { } problem)
            yield return $"The releases are unknown: {problem}";
    }
}
