using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(CheckRule), rank: 70)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>The spec's own checks pass. A Job counts with its last result.</summary>
internal sealed class CheckRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Checks;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        if (snapshot.Built.Count == 0)
            yield break;

        var health = snapshot.Plan.Spec.Health;
        foreach (var check in health.Http.Concat<HealthCheckSpec>(health.Prometheus))
            yield return Of(check, snapshot.FailedRequests);

        if (snapshot.Jobs is not { } jobs)
            yield break;

        var again = new Hint("health", snapshot.Cluster);
        HintedText advice = $"That was at {jobs.At.UtcDateTime:yyyy-MM-dd HH:mm} UTC. {again} runs it again.";
        foreach (var job in health.Jobs.Select(check => Of(check, jobs.Problems)))
            yield return job.IsTrue ? job : job.Advise(advice);
    }

    private static Condition Of(HealthCheckSpec check, IEnumerable<Condition> problems)
    {
        var condition = new Condition(CheckVerdict.KeyOf(check), "check") { Kind = ConditionKind.Check };
        if (problems.FirstOrDefault(problem => problem.Key == condition.Key) is not { } problem)
            return condition.Holds();

        return condition.Fails(CheckVerdict.Title, problem.Cause) with { State = problem.State };
    }
}
