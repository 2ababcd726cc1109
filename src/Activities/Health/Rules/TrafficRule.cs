using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Rules;

[assembly: HealthRule(typeof(TrafficRule), rank: 60)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>The probe's traffic passes.</summary>
internal sealed class TrafficRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Nodes | SnapshotParts.Traffic;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        if (snapshot.Traffic.Value is { } reading)
            return TrafficDiagnosis.Of(snapshot.Plan, reading);

        var reason = snapshot.Traffic.Failure ?? "No traffic was sent.";
        return [ApiServerRule.Unread(snapshot, new("traffic", "traffic"), reason)];
    }
}
