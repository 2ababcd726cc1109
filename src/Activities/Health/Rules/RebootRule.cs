using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Safeguards.Reservations;

[assembly: HealthRule(typeof(RebootRule), rank: 85)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Nodes get the updates of their operating system.</summary>
internal sealed class RebootRule : IHealthRule
{
    /// <summary>A reboot gets this many windows.</summary>
    private const int Chances = 3;

    public SnapshotParts Needs => SnapshotParts.Records;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot) => [OfUpdate(snapshot), OfReboot(snapshot)];

    private static Condition OfUpdate(ClusterSnapshot snapshot)
    {
        var update = new Condition("os-update", "operating-system") { Kind = ConditionKind.Care };
        if (snapshot.UpdateTrials is not [.., { Failure: not null } trial])
            return update.Holds();

        // The gate may still pass.
        if (snapshot.Runs.Any(run => run.Pace != RunPace.Halted && run.IsAt(trial.Node)))
            return update.Holds();

        var retry = Remedy.Run(Remedy.UpdateIsSound, UpdateTrial.RetryCommand(snapshot.Cluster));
        return (update with { Node = trial.Node, Alert = $"An update of Flatcar has failed in cluster '{snapshot.Cluster}'" })
            .Fails("An update of Flatcar has failed", trial.Describe())
            .Advise(UpdateTrial.Advice(snapshot.Cluster), retry);
    }

    private static Condition OfReboot(ClusterSnapshot snapshot)
    {
        var reboot = new Condition("reboot", "operating-system") { Kind = ConditionKind.Component };
        if (snapshot.AwaitedReboot is not { Node: { } name } awaited || snapshot.Plan.FindNode(name) is not { } node)
            return reboot.Holds();

        var end = awaited.Since;
        for (var chance = 0; chance < Chances; chance++)
            end = MaintenanceWindow.Next(snapshot.Plan.Spec.Maintenance, node.Role, end).Closes;
        if (snapshot.At < end)
            return reboot.Holds();

        var cause = $"'{name}' has waited for its reboot since {awaited.Since.UtcDateTime:yyyy-MM-dd}, through {Chances} windows.";
        return (reboot with { Node = name })
            .Fails("A node is not rebooted", cause)
            .AdviseCommand($"maintenance {snapshot.Cluster} --now", "reboots it, or shows why it cannot");
    }
}
