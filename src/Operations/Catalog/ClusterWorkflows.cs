using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Operations.Catalog;

/// <summary>The workflows whose runs count as active runs of a cluster, and what they reserve.</summary>
internal static class ClusterWorkflows
{
    private static readonly Dictionary<string, Footprint> OfSchedules = new(StringComparer.Ordinal)
    {
        [WorkflowIds.ScheduledBackup] = Footprint.Harmless with
        {
            Priority = Priority.Background,
            Duties = Duties.SaveData,
        },
        [WorkflowIds.WorkerRepair] = Footprint.Routine with
        {
            Priority = Priority.Recovery,
            Needs = Parts.None,
            Keeps = Parts.WorkerCount | Parts.WorkerList,
            Duties = Duties.RepairWorkers,
        },
        [WorkflowIds.MasterRepair] = Footprint.Routine with
        {
            Priority = Priority.Recovery,
            Needs = Parts.MasterList,
            Keeps = Parts.MasterList | Parts.WorkerList,
            RecoversMasters = true,
            Duties = Duties.RepairMaster,
        },
    };

    public static IReadOnlyList<string> Ids { get; } = [.. Operation.Ids, .. OfSchedules.Keys];

    public static Footprint FootprintOf(string workflow) =>
        Operation.Find(workflow)?.Footprint ?? OfSchedules.GetValueOrDefault(workflow, Footprint.Routine);

    public static bool Does(string workflow, Duties any) => FootprintOf(workflow).Does(any);

    public static bool Does(this WorkflowInstance run, Duties any) => Does(run.DefinitionId, any);

    /// <summary>Whether the workflow's schedule looks for failed nodes, and starts their repairs.</summary>
    public static bool StartsRepairs(string workflow) => workflow == WorkflowIds.RepairCheck;

    /// <summary>Such a run explains no outage, and the steps of other runs need not know of it.</summary>
    public static bool OnlyWatches(string workflow) => FootprintOf(workflow).Reach == Reach.Watching;

    /// <summary>A user's run may last for ever, so it must not excuse the state of its cluster.</summary>
    public static bool ExplainsChanges(string workflow) => Ids.Contains(workflow) && !OnlyWatches(workflow);

    public static ActiveRun RunOf(string id, string workflow, RunPace pace, IReadOnlyList<BusyNode> nodes)
    {
        var footprint = Ids.Contains(workflow) ? FootprintOf(workflow) : Footprint.Undeclared;
        return new(id, workflow, pace, nodes) { Footprint = footprint };
    }

    /// <summary>Whether a run of the first must wait for a working run of the second.</summary>
    public static bool Excludes(string starting, string active)
    {
        var working = RunOf("", active, RunPace.Working, []);
        var work = new ClusterWork(new Situation([working]));
        return !work.Ask(starting).IsYes;
    }

    /// <summary>Whether it is a part of an apply among these runs.</summary>
    public static bool IsPart(WorkflowInstance run, IEnumerable<WorkflowInstance> among) =>
        MayBePart(run)
        && among.Any(root => root.Id == run.RootInstanceId && root.Does(Duties.ApplySpec));

    public static bool MayBePart(WorkflowInstance run) =>
        run is { ParentInstanceId: not null, CorrelationId: not null }
        && Operation.Ids.Contains(run.DefinitionId);
}

/// <summary>The active runs of one cluster.</summary>
internal sealed record ClusterWork(Situation Situation)
{
    /// <summary>An edited renewal of an earlier release does not skip the nodes that other runs are changing.</summary>
    public bool RenewsEveryNode { get; init; }

    public IReadOnlyList<ActiveRun> Runs => Situation.Runs;

    /// <summary>The run that prevents a start of this workflow, or null.</summary>
    public ActiveRun? Obstacle(string workflow) => Ask(workflow).Obstacle;

    public ClusterWork Without(IReadOnlyList<string> runs) =>
        this with { Situation = Situation with { Runs = [.. Runs.ExceptBy(runs, run => run.Id)] } };

    public Verdict Ask(string workflow, params IReadOnlyCollection<string> nodes)
    {
        if (workflow == WorkflowIds.Renewal && RenewsEveryNode)
            nodes = [.. Runs.SelectMany(run => run.BusyNodes).Select(node => node.Name)];

        var start = new Request.Start(workflow, ClusterWorkflows.FootprintOf(workflow)) { Nodes = nodes };
        return Arbiter.Decide(start, Situation);
    }

    public ActiveRun? ObstacleToContinue(string run) =>
        Arbiter.Decide(new Request.Continue(run), Situation).Obstacle;
}
