using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Gates;

internal sealed class Gate : IGate
{
    private static readonly JsonProperty<int> PollsProperty = new("BaselinePolls");
    private static readonly StepProperty<bool> PreparedProperty = new("DrainPrepared");
    private static readonly StepProperty<bool> RepeatedProperty = new("BaselineRepeated");

    private static readonly TimeSpan Flicker = TimeSpan.FromSeconds(10);

    /// <summary>A recovery never waits for the health that it is meant to restore.</summary>
    public static async Task<bool> AppliesAsync(ClusterScope scope) =>
        scope.Plan.Spec.Health.Gates && !(await scope.FootprintAsync()).IsRecovery;

    public async Task<Progress> NoteBaselineAsync(ClusterScope scope)
    {
        if (await Baseline.FindAsync(scope) is { IsBlind: false } || !await AppliesAsync(scope))
            return Progress.Done;
        if (await TakeBaselineAsync(scope) is not { } taken)
            return Progress.NotYet(JobChecks.Waiting, JobChecks.Pause);

        // A flicker in the baseline would excuse a real fault of the same part.
        var mayFlicker = !taken.IsBlind && taken.Problems.Any(MayFlicker);
        if (mayFlicker && !scope.Context.Get(RepeatedProperty))
        {
            scope.Context.Set(RepeatedProperty, true);
            scope.Context.Set(PollsProperty, 0);
            return Progress.NotYet("Checking whether the cluster's problems last", Flicker);
        }

        // Another branch of the run may have been faster, and may have changed its node since.
        await Baseline.ChangeAsync(scope, stored => stored.IsBlind ? taken with { Cordoned = stored.Cordoned } : stored);
        foreach (var check in taken.Problems.Where(problem => problem.Kind == ConditionKind.Check))
            scope.Warn($"{check.Cause} That was before the change, so the check stops no gate of this run.");

        return Progress.Done;
    }

    public Task ForgetHealedAsync(ClusterScope scope) => CutOffWorkers.ForgetHealedAsync(scope);

    public async Task<Progress> PrepareDrainAsync(ClusterScope scope, string node)
    {
        if (scope.Context.Get(PreparedProperty))
            return Progress.Done;
        var waiting = await NoteBaselineAsync(scope);
        if (!waiting.IsDone)
            return waiting;

        if (await Baseline.FindAsync(scope) is { } baseline)
            await CutOffWorkers.CordonAsync(scope, baseline, node);

        scope.Context.Set(PreparedProperty, true);
        return Progress.Done;
    }

    public async Task<IReadOnlyDictionary<string, CutOff>> FindCutOffAsync(ClusterScope scope) =>
        await AppliesAsync(scope) ? await CutOffWorkers.FindAsync(scope) : [];

    /// <summary>Looks once at nodes that have changed while they were in service.</summary>
    public static async Task<Progress> TryAsync(ClusterScope scope, IReadOnlyList<string> nodes) =>
        await AppliesAsync(scope) ? await new GateLook(scope, nodes, isTrial: true).JudgeAsync() : Progress.Done;

    private static bool MayFlicker(Condition problem) =>
        problem is { IsFalse: true, Kind: ConditionKind.Service } or { Kind: ConditionKind.Check };

    /// <summary>Null while the Jobs of the user's checks are running.</summary>
    private static async Task<Baseline?> TakeBaselineAsync(ClusterScope scope)
    {
        var rows = await scope.NodesAsync();
        if (!rows.Any(row => row.WasConfigured()))
            return Baseline.OfNewCluster(scope.Plan);

        var polls = scope.Context.Get(PollsProperty);
        scope.Context.Set(PollsProperty, polls + 1);
        if (await JobChecks.RunAsync(scope, "baseline", polls * JobChecks.Pause) is not { } jobs)
            return null;

        var snapshot = await new ClusterObserver(scope).TakeAsync(Baseline.Parts);
        return Baseline.Of(snapshot with { Jobs = jobs });
    }
}
