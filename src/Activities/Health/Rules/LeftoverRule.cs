using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(LeftoverRule), rank: 15)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>No run has left a node half built or half removed.</summary>
internal sealed class LeftoverRule : IHealthRule
{
    public const string Unbuilt = "unbuilt";

    public SnapshotParts Needs => SnapshotParts.Nodes | SnapshotParts.Records;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot) =>
        [OfUnreplaced(snapshot), OfUnbuilt(snapshot), .. Surplus(snapshot)];

    /// <summary>A cancelled run may leave masters without a machine, or with one that has no data.</summary>
    private static Condition OfUnreplaced(ClusterSnapshot snapshot)
    {
        var condition = new Condition("unreplaced", "machine") { Kind = ConditionKind.Machine, IsOfFailedNode = true };
        var masters = snapshot.Members.Except(snapshot.BuiltMasters).ToList();
        if (masters.Count == 0)
            return condition.Holds();

        // A recovery finds nothing to do if only the record of their return is missing.
        var verb = masters.TrueForAll(snapshot.ReadyApiServers.Contains) ? "bootstrap" : "recover";
        var command = $"{verb} {snapshot.Cluster}";
        var names = string.Join(" and ", masters.Select(name => $"'{name}'"));
        condition = (condition with { Nodes = masters })
            .Fails("A master is out of service", $"A run has left {names} out of service.");
        var replacer = snapshot.Runs.FirstOrDefault(MayReplace);
        if (replacer is { Pace: RunPace.Halted } && replacer.Does(Duties.RestoreData))
            return BesideHaltedRestore(condition, $"runs cancel {replacer.Id}", command);

        return (condition with { ExplainedBy = replacer?.Id })
            .Advise($"Run {Hint.Of(command)}.", Remedy.Run(Remedy.Always, command));

        bool MayReplace(ActiveRun run) => run.Footprint.Reach switch
        {
            Reach.Alone or Reach.Final => true,
            Reach.Disruptive => !run.IsQuiet || masters.Exists(run.IsAt),
            _ => false,
        };
    }

    /// <summary>A restore needs every master, and replaces none that dies after its launch.</summary>
    private static Condition BesideHaltedRestore(Condition condition, string cancel, string recover) =>
        condition.Advise(
            $"That run can continue once every master answers. "
            + $"If one is lost, run {Hint.Of(cancel)}, then {Hint.Of(recover)}.",
            Remedy.StartMachine,
            Remedy.RestartMachine,
            Remedy.Run(Remedy.MasterLost, cancel, recover),
            Remedy.Run(Remedy.MostMastersLost, cancel, recover));

    private static Condition OfUnbuilt(ClusterSnapshot snapshot)
    {
        var condition = new Condition(Unbuilt, "machine") { Kind = ConditionKind.Machine, IsOfFailedNode = true };
        var built = snapshot.Built.Select(node => node.Name).Concat(snapshot.Members);
        var nodes = snapshot.Plan.AllNodes.Select(node => node.Name).Except(built).ToList();
        if (nodes.Count == 0)
            return condition.Holds();

        var builder = snapshot.Runs.FirstOrDefault(run => run.Footprint.Reach is not (Reach.Harmless or Reach.Undeclared));
        var subject = nodes.Count == 1 ? $"Node '{nodes[0]}' is" : $"Node '{nodes[0]}' and {nodes.Count - 1} more are";
        return (condition with { ExplainedBy = builder?.Id, Nodes = nodes })
            .Fails("Nodes are not ready", $"{subject} not built.")
            .AdviseCommand($"bootstrap {snapshot.Cluster}", "completes the cluster", Remedy.FilesDiffer);
    }

    /// <summary>A removal of masters deletes their machines after it has changed the spec.</summary>
    private static IEnumerable<Condition> Surplus(ClusterSnapshot snapshot)
    {
        var plan = snapshot.Plan;
        return
            from entry in snapshot.Held
            where entry is { Kind: ResourceKinds.Instance, IsMade: true } && plan.FindNode(entry.Name) is null
            where entry.Name.StartsWith($"{plan.Name}-master-", StringComparison.Ordinal)
            let cause = $"Instance '{entry.Name}' has left the spec, but still costs money and holds the cluster's keys."
            select new Condition($"surplus/{entry.Name}", "machine", entry.Name) { Kind = ConditionKind.Component }
                .Fails("A removed master still exists", cause)
                .AdviseCommand($"master-remove {plan.Name} --masters {plan.Masters.Count}", "deletes it");
    }
}
