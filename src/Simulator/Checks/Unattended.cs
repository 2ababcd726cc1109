using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// Nothing unattended disrupts a healthy node in a freeze, outside a window, or after a rejection.
/// </summary>
internal sealed class Unattended
{
    /// <summary>A run counts as attended for this long after a person has started or steered it.</summary>
    private static readonly TimeSpan Attendance = TimeSpan.FromHours(12);

    /// <summary>Work that has begun may continue, also after a crash of the host.</summary>
    private static readonly TimeSpan Sequel = TimeSpan.FromHours(4);

    private readonly Scene _scene;
    private readonly Dictionary<string, DateTimeOffset> _attended = new(StringComparer.Ordinal);
    private DateTimeOffset _lastDisruption;
    private bool _isRejected;

    public Unattended(Scene scene)
    {
        _scene = scene;
        scene.Terminal.Accepted += Notice;
    }

    public void Check(List<NodeChange> changes)
    {
        foreach (var change in changes)
        {
            var node = change.Before;
            if (_isRejected && IsNewer(change.After?.Kubelet, node.Kubelet))
            {
                _scene.Break(Promise.Rejection,
                    $"'{node.Name}' got {change.After!.Kubelet}, and nobody has approved since the rejection.");
            }

            var isDisrupted = change.WasCordoned || change.WentDown || change.LostApiServer;
            if (isDisrupted && _scene.IsExpectedToWork(node))
                CheckDisruption(change);
        }
    }

    private static bool IsNewer(string? one, string? other)
    {
        if (one is null || other is null || one == other)
            return false;
        return KubernetesVersion.Parse(one) > KubernetesVersion.Parse(other);
    }

    private void Notice(TypedCommand typed)
    {
        var isDecision = typed.Arguments[0] == "approvals";
        var runs = _scene.Runs.Active.Where(run => isDecision ? run.HasSoaked : run.Id == typed.Run);
        foreach (var root in runs.Select(run => run.Root).Append(typed.Run).OfType<string>())
            _attended[root] = _scene.Now;

        _isRejected = typed.Arguments switch
        {
            ["approvals", var decision, ..] when IsOfUpgrade(typed) => decision == "reject",
            ["upgrade" or "patch" or "rollback" or "apply", ..] => false,
            _ => _isRejected,
        };
    }

    private bool IsOfUpgrade(TypedCommand decision) => _scene.Runs.HasUpgraded($"{JsonNode.Parse(decision.Output)!["run"]}");

    private void CheckDisruption(NodeChange change)
    {
        var (now, calendar) = (_scene.Now, _scene.Calendar);
        var isSequel = now - _lastDisruption < Sequel;
        _lastDisruption = now;

        // Each drain for a reboot must begin in the window of its role, also beside other work.
        var role = _scene.IsMaster(change.Before) ? NodeRole.Master : NodeRole.Worker;
        var isFrozen = calendar.IsFrozen(now);
        var isLateReboot = IsDrainForReboot(change) && !calendar.IsOpen(role, now);
        var isOutside = !Enum.GetValues<NodeRole>().Any(any => calendar.WasOpen(any, now - Sequel, now));
        if (!(isFrozen || isLateReboot || isOutside) || IgnoresCalendar(change.Before))
            return;

        var disruption = change.WasCordoned ? "drained" : "restarted";
        var what = $"'{change.Before.Name}' was {disruption}";
        var runs = string.Join(" or ", _scene.Runs.Workflows);
        if (isFrozen && !Allow(Excuse.BegunWork, isSequel))
            _scene.Break(Promise.Calendar, $"{what} in a freeze, by a run of {runs}.");
        else if (isLateReboot && !Allow(Excuse.BegunWork, now - _scene.LastOutage <= Sequel))
            _scene.Break(Promise.Calendar, $"{what} for a reboot outside the {ClusterPlan.Word(role)}s' window.");
        else if (isOutside && !Allow(Excuse.WorkWithoutWindow, NeedsNoWindow(role)) && !Allow(Excuse.BegunWork, isSequel))
            _scene.Break(Promise.Calendar, $"{what} outside every window, by a run of {runs}.");
    }

    private bool Allow(Excuse excuse, bool applies) => _scene.Excuses.Allow(excuse, applies);

    /// <summary>The world does not show which run has disrupted a node, so any active run may excuse it.</summary>
    private bool IgnoresCalendar(NodeState node) =>
        Allow(Excuse.Rollback, IsRolledBack(node))
        || Allow(Excuse.AttendedRun, IsAttended())
        || Allow(Excuse.UrgentRenewal, IsCertificateUrgent());

    /// <summary>In the repair of a master, the other masters restart with the address of the new one.</summary>
    private bool NeedsNoWindow(NodeRole role) =>
        _scene.Runs.HasSoaked || IsTriggered() || (role == NodeRole.Master && _scene.Runs.Has(WorkflowIds.MasterRepair));

    private bool IsDrainForReboot(NodeChange change) =>
        change.WasCordoned && change.Before.WaitsForReboot && _scene.Runs.Has(WorkflowIds.Maintenance);

    /// <summary>Without a working run, the disruption is the late effect of one that has stopped.</summary>
    private bool IsAttended()
    {
        var suspects = _scene.Runs.Active
            .Where(run => run.WaitsForOperation || (_scene.Runs.IsWorking(run) && MayDisrupt(run)))
            .Select(run => run.Root)
            .ToList();
        var attended = _attended.Keys.Where(root => _scene.Now - _attended[root] < Attendance);
        return attended.Any(root => suspects.Count == 0 || suspects.Contains(root));
    }

    private static bool MayDisrupt(WatchedRun run) =>
        ClusterWorkflows.FootprintOf(run.Workflow).Reach is not (Reach.Harmless or Reach.Watching);

    /// <summary>The repair of a worker that was away during a rollback finishes that rollback.</summary>
    private bool IsRolledBack(NodeState node) =>
        _scene.Runs.Has(WorkflowIds.Rollback)
        || (_scene.Runs.Has(WorkflowIds.WorkerRepair) && IsNewer(node.Kubelet, _scene.Plan.Spec.Kubernetes.Version));

    /// <summary>A trigger of the spec has its own times, and waits only for freezes.</summary>
    private bool IsTriggered()
    {
        var hasOwnRun = _scene.Runs.Workflows.Except(RunWatch.Watched).Any();
        return _scene.Plan.Spec.Triggers.Any(trigger => hasOwnRun || _scene.Runs.Has(trigger.Workflow));
    }

    private bool IsCertificateUrgent() =>
        _scene.Runs.Has(WorkflowIds.Renewal) && _scene.World.FirstExpiry()?.NotAfter < _scene.Now.AddDays(7);
}
