using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Operations.Monitoring.Status;

namespace Masterplan.Operations.Monitoring.Notifications;

/// <summary>Turns the conditions of a cluster into notifications.</summary>
internal static class ConditionAlerts
{
    public static IEnumerable<Notice> Of(ClusterStatus status)
    {
        foreach (var condition in status.Conditions)
        {
            if (condition.Alert is { } subject)
                yield return NoticeOf(condition, CareOf(status), subject);
            else if (NeedsAlert(condition, status))
                yield return NoticeOf(condition, FoundIn(status), $"{condition.Title} in cluster '{status.Cluster}'");
        }

        Notice NoticeOf(Condition condition, string prefix, string subject) => new(subject, condition.Text)
        {
            Cause = prefix + condition.Key,
            Cluster = status.Cluster,
            Nodes = condition.Nodes,
            Remedies = condition.Remedies,
        };
    }

    /// <summary>Whether the status proves that an open alert, which it no longer raises, is over.</summary>
    public static bool Resolves(ClusterStatus status, string cause)
    {
        if (status.Problem is not null || status.Health == HealthVerdict.Behind)
            return false;
        if (cause.StartsWith(CareOf(status), StringComparison.Ordinal))
            return true;
        if (!cause.StartsWith(FoundIn(status), StringComparison.Ordinal))
            return false;

        return IsOver(status, cause[FoundIn(status).Length..]);
    }

    /// <summary>Whether the status proves that the finding with this key has ended.</summary>
    public static bool IsOver(ClusterStatus status, string key)
    {
        if (status.Conditions.FirstOrDefault(condition => condition.Key == key) is { } current)
        {
            // Beside a run, drift is only reported as care.
            return current.IsTrue || (current is { HarmsHealth: false, IsFalse: true } && status.Runs.Count == 0);
        }

        if (status.Conditions.Any(whole => whole.IsUnknown && key.StartsWith($"{whole.Key}/", StringComparison.Ordinal)))
            return false;

        // A machine that a run is replacing has no condition until it is built.
        if (status.Nodes.Any(node => key == MachineRule.KeyOf(node.Name)))
            return false;

        // The subject is gone, unless an unread part or a fault of the same family hides it.
        var family = $"{key.Split('/')[0]}/";
        return !status.Conditions.Any(condition => condition.HarmsHealth
            && (condition.IsUnknown || condition.Key.StartsWith(family, StringComparison.Ordinal)));
    }

    /// <summary>A drain may interrupt what a user's check asks.</summary>
    public static bool Counts(Condition condition, ClusterStatus status) =>
        condition.IsFinding
        && (condition.Kind != ConditionKind.Check || !HealthVerdict.IsChanging(status));

    /// <summary>No repair watches a node that is not built, and a halted run does not complete it.</summary>
    private static bool NeedsAlert(Condition condition, ClusterStatus status)
    {
        if (condition is { Key: LeftoverRule.Unbuilt, IsFalse: true })
            return status.ApiServer is not null && !HealthVerdict.IsChanging(status);

        return Counts(condition, status) && !IsLeftToRepairs(condition, status);
    }

    /// <summary>The check of repairs needs the API to name a failed machine.</summary>
    private static bool IsLeftToRepairs(Condition condition, ClusterStatus status)
    {
        var namesMachines = condition is { Kind: ConditionKind.Machine, Nodes.Count: > 0 };
        return condition.IsOfFailedNode && (status.ApiServer is not null || !namesMachines);
    }

    private static string CareOf(ClusterStatus status) => $"cluster/{status.Cluster}/";

    private static string FoundIn(ClusterStatus status) => $"found/{status.Cluster}/";
}
