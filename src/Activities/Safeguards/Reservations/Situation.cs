using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>All that the arbiter sees of one cluster. The runs are the unfinished ones, oldest first.</summary>
internal sealed record Situation(IReadOnlyList<ActiveRun> Runs)
{
    public IReadOnlyList<string> Masters { get; init; } = [];

    /// <summary>Whether all masters of the spec are configured.</summary>
    public bool HasMasters { get; init; } = true;

    /// <summary>Whether all workers of the spec are configured.</summary>
    public bool HasWorkers { get; init; } = true;

    /// <summary>The nodes that drains have taken out of service.</summary>
    public IReadOnlyList<DrainReservation> Drains { get; init; } = [];

    /// <summary>The run that has reserved the control plane.</summary>
    public string? ControlPlane { get; init; }

    public MaintenanceSpec Calendar { get; init; } = new();

    public DateTimeOffset Now { get; init; }

    public static Situation Of(
        IReadOnlyList<ActiveRun> runs, ClusterPlan plan, IEnumerable<NodeRow> nodes, ReservationBook reservations, DateTimeOffset now)
    {
        var built = nodes
            .Where(node => node.ConfiguredAt is not null)
            .Select(node => node.Name)
            .ToHashSet();

        return new(runs)
        {
            Masters = [.. plan.Masters.Select(master => master.Name)],
            HasMasters = plan.Masters.All(master => built.Contains(master.Name)),
            HasWorkers = plan.Workers.All(worker => built.Contains(worker.Name)),
            Drains = DrainReservation.Of(reservations, plan.Name),
            ControlPlane = ControlPlaneReservation.FindRun(reservations, plan.Name),
            Calendar = plan.Spec.Maintenance,
            Now = now,
        };
    }

    public ActiveRun? Find(string run) => Runs.FirstOrDefault(one => one.Id == run);

    public IEnumerable<ActiveRun> Except(string run) => Runs.Where(one => one.Id != run);

    public Parts KeptBy(ActiveRun run)
    {
        var building = HasWorkers ? Parts.None : run.Footprint.KeepsUntilBuilt;
        var drained = HasDrainedWorker(run) ? Parts.Drains : Parts.None;
        var masters = ControlPlane == run.Id ? Parts.MasterList : Parts.None;
        return Parts.Turn | run.Footprint.Keeps | building | drained | masters;
    }

    public bool IsAtMaster(ActiveRun run) => run.BusyNodes.Any(node => Masters.Contains(node.Name));

    private bool HasDrainedWorker(ActiveRun run) =>
        Drains.Any(drain => drain.Run == run.Id && run.IsAt(drain.Node) && !Masters.Contains(drain.Node));
}
