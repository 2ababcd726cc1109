using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health.Rules;

internal static class DriftConditions
{
    private const int MostNamed = 3;

    /// <summary>The effect completes the sentence about a bootstrap, as in "restores it".</summary>
    public static Condition Drifts(
        this Condition subject, ClusterSnapshot snapshot, string title, string cause, string effect)
    {
        var drift = subject.Fails(title, cause);
        if (snapshot.Drift.IsBesideRun)
            return drift.AsCare().Advise($"Unless the unfinished run has caused that, a bootstrap {effect}.");

        return drift.AdviseCommand($"bootstrap {snapshot.Cluster}", effect);
    }

    public static Condition AsCare(this Condition condition) => condition with { Kind = ConditionKind.Care };

    /// <summary>
    /// Other rules test whether the cluster works, so a missing comparison harms no health.
    /// </summary>
    public static Condition Uncompared(this Condition subject, string reason) =>
        subject.AsCare().Unknown(reason);

    /// <summary>An error of the cluster is a finding, whereas silence has the finding of the part that does not answer.</summary>
    public static Condition Uncompared<T>(this Condition subject, Observed<T> reading)
        where T : class
    {
        if (!reading.IsError)
            return subject.Uncompared(reading.Reason);

        const string Work = "Remove the cause that the error names. The API server's log shows more.";
        return subject.Fails("The cluster answers with an error", reading.Reason).Advise(Work, Remedy.Work(Remedy.Always, Work));
    }

    public static string Names(IReadOnlyCollection<string> names)
    {
        var first = string.Join(", ", names.Take(MostNamed).Select(name => $"'{name}'"));
        return names.Count > MostNamed ? $"{first} and {names.Count - MostNamed} more" : first;
    }
}
