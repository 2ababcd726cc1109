using Masterplan.Activities.Records;
using Masterplan.Host.Clusters.Plans;
using Masterplan.Host.Simulation.Actors;

namespace Masterplan.Host.Simulation.Checks;

/// <summary>Compares the dry run of a command with the changes of its run, if nothing else has happened in between.</summary>
internal sealed class Plans
{
    private readonly Scene _scene;
    private readonly Dictionary<string, Planned> _running = new(StringComparer.Ordinal);
    private readonly List<Planned> _ended = [];

    public Plans(Scene scene)
    {
        _scene = scene;
        scene.Terminal.Accepted += typed =>
        {
            if (typed is { Run: { } run, IsNewRun: true, Plan: { Unreached: [], NotPreviewed: [] } plan })
                _running[run] = new(typed, plan, Events() + 1, [run]);
        };
        scene.Runs.Stopped += (run, outcome) =>
        {
            if (run.Id != run.Root && outcome == "succeeded" && _running.TryGetValue(run.Root, out var apply))
            {
                apply.Runs.Add(run.Id);
                return;
            }

            var isAlone = _running.Remove(run.Id, out var planned) && _running.Count == 0;
            if (isAlone && outcome == "succeeded" && Events() <= planned!.Events)
                _ended.Add(planned);

            // What another run has changed is in no plan.
            if (run.Workflow is not (WorkflowIds.ScheduledBackup or WorkflowIds.Drill))
                _running.Clear();
        };
    }

    public async Task CheckAsync()
    {
        if (!_scene.Host.IsRunning)
            return;

        foreach (var (typed, plan, _, runs) in _ended)
        {
            var recorded = new List<Change>();
            foreach (var run in runs)
                recorded.AddRange(await _scene.Host.Services.GetRequiredService<ChangeLog>().ReadAsync(run));

            if (PlanComparison.Differences(plan, recorded).FirstOrDefault() is { } difference)
                _scene.Break(Promise.Plan, $"{typed} has succeeded, but {difference}");
        }

        _ended.Clear();
    }

    private int Events() => _scene.Story.Lines.Count(line => line.IsEvent);

    /// <summary>The number of events includes the command itself. The runs include the parts of an apply.</summary>
    private sealed record Planned(TypedCommand Typed, RunPreview Plan, int Events, List<string> Runs);
}
