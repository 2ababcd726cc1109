using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Nodes.Programs;

[assembly: HealthRule(typeof(ProgramRule), rank: 15)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>Each program whose control has failed gives one finding, however many parts of its node stay unknown.</summary>
internal sealed class ProgramRule : IHealthRule
{
    public const string Restore = "Restore the program, or replace the node. If an update of Flatcar has removed it, pin another version.";

    public SnapshotParts Needs => SnapshotParts.Nodes;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot)
    {
        var ofMachines =
            from node in snapshot.Built
            from fault in snapshot.FactsOf(node.Name)?.Unread.Values ?? []
            select Of(node.Name, fault);
        var ofTraffic =
            from path in snapshot.Traffic.Value?.Paths ?? []
            where path.Fault is not null
            select Of(path.From, path.Fault!);
        return ofMachines.Concat(ofTraffic).DistinctBy(condition => condition.Key);
    }

    /// <summary>Unknown, because the node may serve its pods as well as ever.</summary>
    private static Condition Of(string node, ProgramFault fault) =>
        new Condition(Condition.KeyOfProgram(fault.Program, node), "program", node)
        {
            State = ConditionState.Unknown,
            Kind = ConditionKind.Component,
            IsUntestable = true,
            Title = "A node could not be tested",
            Cause = $"A part of '{node}' could not be tested. {fault.DescribeWithEffect(node)}",
        }.Advise(Restore, Remedy.Work(Remedy.ProgramMissing, Restore));
}
