using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Diagnosis;

/// <summary>Asks the observer and the rule of `status` whether a machine for which a step waits is lost.</summary>
internal static class MachineDiagnosis
{
    public static async Task<LostMachines?> FindAsync(ClusterScope scope, Cause cause)
    {
        var suspects = await Suspects.FindAsync(scope, cause);
        var names = suspects.Names;
        if (names.Count == 0)
            return null;

        // A worker that answers shows that the silence of all masters is no fault of this host's network.
        var witness = suspects.Snapshot.Nodes.Value is null ? scope.Plan.Workers.Take(1).Select(worker => worker.Name) : [];
        var observer = new ClusterObserver(scope) { Focus = [.. names.Union(witness)] };
        var snapshot = await observer.TakeAsync(SnapshotParts.Cloud | SnapshotParts.Machines, suspects.Snapshot);
        var conditions = new MachineRule().Judge(snapshot).Where(condition => condition.Loss is not null).ToList();
        var lost = names.SelectMany(name => conditions.Where(condition => condition.Node == name)).ToList();
        if (lost.Count == 0)
            return null;

        var text = string.Join(' ', lost.Select(condition => condition.Cause));

        // The remedy for a moved member replaces the other lost masters too.
        var losses = lost.Select(condition => condition.Loss!).OrderByDescending(loss => loss is Cause.MemberMoved).ToList();
        var blocking = losses.FindAll(loss => suspects.Blocks(loss.Node));
        var deleted = blocking.FindAll(loss => loss is not (Cause.MachineStopped or Cause.MachineSilent));
        var final = deleted.Find(loss => loss is Cause.QuorumLost || suspects.Needs(loss.Node));
        if (final is not null)
            return new(text, final, IsFinal: !await IsBeingReplacedAsync(scope, final.Node));

        return new(text, blocking.FirstOrDefault());
    }

    private static async Task<bool> IsBeingReplacedAsync(ClusterScope scope, string node)
    {
        var others = (await scope.ActiveRunsAsync()).Where(run => run.Id != scope.Run && run.Pace != RunPace.Halted);
        return others.Any(run => run.IsAt(node) || run.Footprint.IsRecovery);
    }
}
