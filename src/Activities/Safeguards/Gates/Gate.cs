using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Gates;

internal sealed class Gate : IGate
{
    private const string PollsProperty = "BaselinePolls";
    private const string PreparedProperty = "DrainPrepared";
    private const string RepeatedProperty = "BaselineRepeated";

    private static readonly TimeSpan Flicker = TimeSpan.FromSeconds(10);

    /// <summary>A recovery never waits for the health that it is meant to restore.</summary>
    public static async Task<bool> AppliesAsync(ClusterScope scope) =>
        scope.Plan.Spec.Health.Gates && !(await scope.FootprintAsync()).IsRecovery;

    public async Task<Progress?> NoteBaselineAsync(ClusterScope scope)
    {
        if (await Baseline.FindAsync(scope) is { IsBlind: false } || !await AppliesAsync(scope))
            return null;
        if (await TakeBaselineAsync(scope) is not { } taken)
            return Progress.NotYet(JobChecks.Waiting, JobChecks.Pause);

        // A flicker in the baseline would excuse a real fault of the same part.
        var mayFlicker = !taken.IsBlind && taken.Problems.Any(MayFlicker);
        if (mayFlicker && !scope.Context.GetProperty<bool>(RepeatedProperty))
        {
            scope.Context.SetProperty(RepeatedProperty, true);
            scope.Context.SetProperty(PollsProperty, "0");
            return Progress.NotYet("Checking whether the cluster's problems last", Flicker);
        }

        // Another branch of the run may have been faster, and may have changed its node since.
        await Baseline.ChangeAsync(scope, stored => stored.IsBlind ? taken with { Cordoned = stored.Cordoned } : stored);
        foreach (var check in taken.Problems.Where(problem => problem.Kind == ConditionKind.Check))
            scope.Warn($"{check.Cause} That was before the change, so the check stops no gate of this run.");

        return null;
    }

    public Task ForgetHealedAsync(ClusterScope scope) => CutOffWorkers.ForgetHealedAsync(scope);

    public async Task<Progress> PrepareDrainAsync(ClusterScope scope, string node)
    {
        if (scope.Context.GetProperty<bool>(PreparedProperty))
            return Progress.Done;
        if (await NoteBaselineAsync(scope) is { } waiting)
            return waiting;

        if (await Baseline.FindAsync(scope) is { } baseline)
            await CutOffWorkers.CordonAsync(scope, baseline, node);

        scope.Context.SetProperty(PreparedProperty, true);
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

        var polls = int.Parse(scope.Context.GetProperty<string>(PollsProperty) ?? "0", CultureInfo.InvariantCulture);
        scope.Context.SetProperty(PollsProperty, $"{polls + 1}");
        if (await JobChecks.RunAsync(scope, "baseline", polls * JobChecks.Pause) is not { } jobs)
            return null;

        var snapshot = await new ClusterObserver(scope).TakeAsync(Baseline.Parts);
        return Baseline.Of(snapshot with { Jobs = jobs });
    }
}
