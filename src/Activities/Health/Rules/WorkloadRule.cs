using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;

[assembly: HealthRule(typeof(WorkloadRule), rank: 75)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Each Deployment, StatefulSet and DaemonSet has all of its pods available.</summary>
internal sealed class WorkloadRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Workloads;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot) =>
        from pods in snapshot.Workloads.Value ?? []
        where pods.LacksPods
        select new Condition(pods.Title, "workload") { Kind = ConditionKind.Workload, Available = pods.Available }
            .Fails("A workload lacks pods", $"{pods.Summary}.");
}
