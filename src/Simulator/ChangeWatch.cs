using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Interlocks;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Simulator;

/// <summary>Lets the sweep hold a run just before and just after its disruptive changes.</summary>
internal sealed class ChangeWatch : IChangeWatcher
{
    /// <summary>Gets the moment and the name of its node. The run continues when the task has ended.</summary>
    public Func<Moment, string, Task>? Hold { get; set; }

    public Task BeforeAsync(ClusterScope scope, IReadOnlyCollection<Change> changes) =>
        ReachAsync(scope, changes, isAfter: false);

    public Task AfterAsync(ClusterScope scope, IReadOnlyCollection<Change> changes) =>
        ReachAsync(scope, changes, isAfter: true);

    private static bool Disrupts(ChangeData change) =>
        ChangeStakes.Of(change) > Stakes.None
        || change is { Verb: Verbs.Restart, Name: StaticPods.ApiServer or NodeUnits.Kubelet }
        || change is { Kind: Subjects.Tunnel, Node: null };

    private Task ReachAsync(ClusterScope scope, IEnumerable<Change> changes, bool isAfter)
    {
        if (Hold is null || !scope.IsInStep)
            return Task.CompletedTask;
        if (changes.Select(change => change.Data).FirstOrDefault(Disrupts) is not { } change)
            return Task.CompletedTask;

        // A round of WireGuard changes all nodes.
        var node = change.Kind == Subjects.Tunnel ? scope.Plan.AllNodes.Last().Name : change.Node;
        if (node is null)
            return Task.CompletedTask;

        var subject = change.Name == node ? change.Kind : Path.GetFileName(change.Name);
        var moment = new Moment(
            $"{scope.Context.WorkflowExecutionContext.DefinitionId}/{scope.Step}",
            $"{change.Verb} {subject}",
            ChangeStakes.Of(change) ?? Stakes.None,
            node.StartsWith($"{scope.Cluster}-master-", StringComparison.Ordinal),
            isAfter);
        return Hold(moment, node);
    }
}

/// <summary>The instant before or after one kind of change of one step.</summary>
internal sealed record Moment(string Step, string Change, Stakes Stakes, bool IsOnMaster, bool IsAfter)
{
    /// <summary>The run waits for a person's answer.</summary>
    public bool IsApproval { get; private init; }

    public static Moment OfApproval(string workflow) =>
        new(workflow, "the answer", Stakes.None, IsOnMaster: false, IsAfter: false) { IsApproval = true };

    public override string ToString() => IsAfter ? $"after '{Change}' in {Step}" : $"before '{Change}' in {Step}";
}
