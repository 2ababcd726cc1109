using Masterplan.Host.Simulation.Actors;
using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Host.Simulation.Checks;

/// <summary>What a person's command has asked for. It must be true in the world when the run succeeds.</summary>
internal sealed class Goals(Scene scene, TypedCommand typed)
{
    private readonly DateTimeOffset _began = scene.Now;
    private readonly List<NodeState> _before = [.. scene.World.Nodes().Where(scene.IsWell)];
    private readonly bool _beganCalmly = scene.Injuries.Open.Count == 0 && scene.Runs.Active.Count <= 1;

    /// <summary>A run may skip nodes, with a warning, beside failures and other runs.</summary>
    private bool WasCalm => _beganCalmly && scene.Injuries.Last < _began && scene.Runs.Active.Count == 0;

    public static void Watch(Scene scene)
    {
        var goals = new Dictionary<string, Goals>(StringComparer.Ordinal);
        scene.Terminal.Accepted += typed =>
        {
            if (typed is { Run: { } run, IsNewRun: true })
                goals[run] = new(scene, typed);
        };
        scene.Runs.Stopped += (run, outcome) =>
        {
            if (outcome == "succeeded" && goals.Remove(run.Id, out var goal))
                goal.Check();
        };
    }

    private void Check()
    {
        if (Missed(scene.World.Nodes()) is { } missed)
            scene.Break(typed.Arguments[0] == "teardown" ? Promise.Billing : Promise.Success, $"{typed} has succeeded, but {missed}.");
    }

    private string? Missed(IReadOnlyList<NodeState> nodes) => typed.Arguments switch
    {
        ["upgrade", .., "--rehearse"] or ["backup", .., "--verify"] => null,
        ["upgrade" or "patch", ..] => OtherVersion(nodes, typed.ValueOf("--to")),
        ["rollback", ..] => OtherVersion(nodes, Kept(nodes).Select(node => node.Kubelet).FirstOrDefault()),
        ["bootstrap", .., "--spec", _] => Unbuilt(nodes, typed.Spec is { } spec ? new ClusterPlan(spec).AllNodes : []),
        [WorkflowIds.WorkerAdd, ..] => Unbuilt(nodes, Workers(int.Parse(typed.ValueOf("--workers")!)).TakeLast(1)),
        [WorkflowIds.WorkerRemove, .., var name] => nodes.Any(node => node.Name == name) ? $"'{name}' still exists" : null,
        [WorkflowIds.MasterRemove, .., var count] => nodes.Count(scene.IsMaster) > int.Parse(count) ? "more masters exist" : null,
        [WorkflowIds.MasterReplace, _, var name] => Kept(nodes).Any(node => node.Name == name) ? $"'{name}' has the same machine" : null,
        ["maintenance", .., "--now"] when WasCalm => NotRebooted(nodes),
        ["certificates", .., "--all"] when WasCalm => NotRenewed(),
        ["backup", _] when !scene.Runs.Has(WorkflowIds.Restore, WorkflowIds.Teardown) =>
            scene.World.World.Etcds.LastSnapshot >= _began.AddSeconds(-1) ? null : "no snapshot was taken",
        ["restore", ..] when !scene.Injuries.HasFresh => nodes.Any(node => node.ApiServer is not null) ? null : "no API server runs",
        ["teardown", ..] => Differences.Billed(scene).FirstOrDefault(),
        _ => null,
    };

    /// <summary>The machines that were well at the start, and still exist.</summary>
    private IEnumerable<NodeState> Kept(IReadOnlyList<NodeState> nodes) =>
        nodes.Where(node => _before.Exists(old => old.Id == node.Id) && !scene.Injuries.Excuses(node));

    private IEnumerable<PlannedNode> Workers(int count) =>
        new ClusterPlan(scene.Plan.Spec with { Workers = scene.Plan.Spec.Workers with { Count = count } }).WorkersOf(null);

    private string? OtherVersion(IReadOnlyList<NodeState> nodes, string? version) =>
        Kept(nodes).Where(node => node.IsReady && scene.IsPlanned(node))
            .Where(node => node.Kubelet != version || (node.ApiServer ?? version) != version)
            .Select(node => $"'{node.Name}' runs {(node.Kubelet != version ? node.Kubelet : node.ApiServer)} instead of {version}")
            .FirstOrDefault();

    private string? Unbuilt(IReadOnlyList<NodeState> nodes, IEnumerable<PlannedNode> planned) =>
        planned.Select(node => node.Name).Except(scene.Injuries.Open.Keys)
            .Except(nodes.Where(node => scene.Built.Contains(node.Id)).Select(node => node.Name))
            .Where(_ => !scene.Runs.Has(WorkflowIds.WorkerRemove))
            .Select(name => $"'{name}' has never been Ready").FirstOrDefault();

    private string? NotRebooted(IReadOnlyList<NodeState> nodes) =>
        Kept(nodes).Where(node => node.WaitsForReboot && node.Machine.State.BootedAt < _began && !node.IsCordoned)
            .Select(node => $"'{node.Name}' was not rebooted").FirstOrDefault();

    private string? NotRenewed() =>
        scene.World.FirstExpiry() is var (place, notAfter) && notAfter < _began.AddDays(360) ? $"{place} was not renewed" : null;
}
