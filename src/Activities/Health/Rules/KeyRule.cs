using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;

[assembly: HealthRule(typeof(KeyRule), rank: 16)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Each master has the same keys as the records and the other masters.</summary>
internal sealed class KeyRule : IHealthRule
{
    public SnapshotParts Needs => SnapshotParts.Machines;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot) =>
        snapshot.Keys.Select(reading => Of(snapshot.Cluster, reading));

    private static Condition Of(string cluster, KeyReading reading)
    {
        var master = reading.Master;
        var keys = new Condition($"keys/{master}", "keys", master) { Kind = ConditionKind.Component };
        if (reading.Damaged.Value is not { } paths)
            return keys.Unknown(reading.Damaged.Reason);
        if (paths.Count == 0)
            return keys.Holds();

        var files = string.Join(", ", paths);
        var cause =
            $"Master '{master}' is damaged: it differs from Masterplan's state and the other masters in {files}.";
        return (keys with { Breaks = Effects.OfKeys })
            .Fails("A master has damaged keys", cause)
            .AdviseCommand($"bootstrap {cluster}", "repairs it");
    }
}
