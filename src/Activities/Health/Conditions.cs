using System.Reflection;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;

namespace Masterplan.Activities.Health;

/// <summary>A pure function from a snapshot to conditions. It says "unknown" for what the snapshot lacks.</summary>
internal interface IHealthRule
{
    /// <summary>The rule is left out unless all of these were asked for.</summary>
    SnapshotParts Needs { get; }

    IEnumerable<Condition> Judge(ClusterSnapshot snapshot);
}

/// <summary>Registers a rule from its own file. Rules about causes have a lower rank than those about their effects.</summary>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
internal sealed class HealthRuleAttribute(Type type, int rank) : Attribute
{
    public Type Type => type;

    public int Rank => rank;
}

/// <summary>The only judge of a cluster's health.</summary>
internal static class Conditions
{
    private static readonly IReadOnlyList<IHealthRule> Rules =
    [
        .. from rule in typeof(Conditions).Assembly.GetCustomAttributes<HealthRuleAttribute>()
           orderby rule.Rank
           select (IHealthRule)Activator.CreateInstance(rule.Type)!,
    ];

    public static IReadOnlyList<Condition> Of(ClusterSnapshot snapshot)
    {
        if (snapshot.RouteFault is { } fault)
            return [OfBastion(fault)];

        var conditions = Rules
            .Where(rule => snapshot.Parts.HasFlag(rule.Needs))
            .SelectMany(rule => rule.Judge(snapshot))
            .ToList();
        var causes = conditions.FindAll(condition => condition is { IsFalse: true, HarmsHealth: true });
        return OnePerSlowNode(conditions.ConvertAll(condition => Explain(condition, causes, snapshot)), snapshot);
    }

    private static Condition OfBastion(string fault)
    {
        var bastion = new Condition("bastion", "bastion").Unknown($"{fault} So the cluster's health is unknown.");
        return bastion.Advise("Repair the bastion, or apply a spec with another one.") with
        {
            Title = "The bastion does not work",
            Kind = ConditionKind.Component,
            IsGrave = true,
        };
    }

    private static List<Condition> OnePerSlowNode(List<Condition> conditions, ClusterSnapshot snapshot)
    {
        var first = new Dictionary<string, string>(StringComparer.Ordinal);
        return conditions.ConvertAll(condition =>
        {
            var isUnanswered = condition is { IsUnknown: true, Node: not null } && snapshot.IsUnanswered(condition.Node);
            var node = isUnanswered ? condition.Node : condition.SlowNode;
            if (node is null || !condition.HarmsHealth || first.TryAdd(node, condition.Key))
                return condition;

            return condition with { ExplainedBy = condition.ExplainedBy ?? first[node] };
        });
    }

    private static Condition Explain(Condition condition, List<Condition> causes, ClusterSnapshot snapshot)
    {
        if (!condition.IsFinding)
            return condition;

        var cause = causes.Find(other => Causes(other, condition) || UsageCauses.Explains(other, condition));
        var run = snapshot.Runs.FirstOrDefault(run => Explains(run, condition, snapshot.LockOwner));
        if (run is { Pace: RunPace.Halted } && condition is { Part: "etcd", IsFalse: true })
            return BesideHalted(run, condition);

        return condition with { ExplainedBy = cause?.Key ?? run?.Id };
    }

    private static bool Causes(Condition cause, Condition effect)
    {
        var isSamePlace = cause.Node == effect.Node;
        if (effect.Breaks is [] && cause.Breaks.Contains(effect.Part))
            return isSamePlace || cause.Node is null;

        return isSamePlace && cause.DependsOn is [] && effect.DependsOn.Contains(cause.Part);
    }

    /// <summary>
    /// A halted run brings no etcd member back, and may be waiting for this one.
    /// Only a restore that has halted while it stops the members needs them to stay stopped.
    /// </summary>
    private static Condition BesideHalted(ActiveRun run, Condition etcd) => run.Footprint.Reach switch
    {
        Reach.Final => etcd with { ExplainedBy = run.Id },
        Reach.Alone when run.IsStoppingEtcd => etcd.Advise($"Run '{run.Id}' is suspended or paused, and has to continue first."),
        _ => etcd,
    };

    /// <summary>Whether the run may cause the condition on purpose. That hides a finding, but makes nothing healthy.</summary>
    private static bool Explains(ActiveRun run, Condition condition, string? lockOwner)
    {
        var isAtNode = condition.Node is { } node && run.IsAt(node);
        if (condition.IsNeverIntended || condition.Kind is ConditionKind.Resource or ConditionKind.Check)
            return false;
        if (condition is { Kind: ConditionKind.Machine, IsFalse: true })
            return isAtNode && !run.IsQuiet;

        var isEtcd = condition.Part == "etcd";
        var isOfControlPlane = isEtcd || StaticPods.ControlPlane.Contains(condition.Part);
        return run.Footprint.Reach switch
        {
            Reach.Alone or Reach.Final => true,
            // A failed repair repeats every hour, and could hide the fault from each hourly check.
            Reach.Disruptive when isOfControlPlane && run.Does(Duties.RepairWorkers) => false,
            Reach.Disruptive when isOfControlPlane && run.Does(Duties.RepairMaster) && !IsOfRepair() => false,
            Reach.Disruptive when run.Pace == RunPace.Halted => isEtcd && isAtNode,
            Reach.Disruptive => isAtNode || !run.IsQuiet || ChangesMasters(),
            // Such a run takes the lock only to defragment, and each member is silent during its turn.
            Reach.Harmless => isEtcd && run.Id == lockOwner,
            _ => false,
        };

        // The repair of a master costs no quorum, and restarts each other master in its turn.
        bool IsOfRepair() => condition.Node is null
            ? !condition.IsGrave
            : isAtNode || lockOwner == DisruptionLock.Turn(run.Id, condition.Node);

        // One long step changes masters under the lock, without a child run that would name its node.
        bool ChangesMasters() =>
            isOfControlPlane
            && run.BusyNodes.Count == 0
            && lockOwner is not null
            && DisruptionLock.IsOf(run.Id, lockOwner);
    }
}
