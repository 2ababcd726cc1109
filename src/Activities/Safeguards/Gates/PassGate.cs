using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Gates;

[Activity("Masterplan", "Health",
    "Starts a pod on changed nodes, sends traffic through them, and then runs the spec's own checks. "
    + "A problem that is newer than the run's baseline suspends the run. Put it before 'Uncordon node'.",
    DisplayName = "Pass gate")]
public sealed class PassGate : ClusterActivity, IUnplanned, ISafeguard
{
    private static readonly StepProperty<DateTimeOffset> SinceKey = new("NewNodesSince");

    [Input(DisplayName = "Nodes", Description = "The changed nodes. Empty tests the whole cluster and its add-ons.")]
    public Input<List<string>> Nodes { get; set; } = new(new List<string>());

    /// <summary>Tests the nodes that have joined since the step's owner began.</summary>
    internal bool OfNewNodes { get; init; }

    internal bool AssumesBaseline { get; init; }

    internal static void CountNewNodesFromNow(ActivityExecutionContext owner) =>
        owner.Set(SinceKey, owner.GetRequiredService<TimeProvider>().GetUtcNow());

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if (Spent(scope.Context) == TimeSpan.Zero && !await Gate.AppliesAsync(scope))
            return Progress.Skipped;

        if (await ChooseAsync(scope) is not { } nodes)
            return Progress.Skipped;

        if (AssumesBaseline)
            await Baseline.AssumeUnlessNotedAsync(scope);

        var verdict = await new GateLook(scope, nodes).JudgeAsync();
        if (!verdict.IsDone)
            return verdict;
        if (verdict.BadOutcome?.Reason is { } failure)
            return await FailAsync(scope, nodes, failure, verdict.BadOutcome.Loss);

        if (Turn.NodeOf(scope.Context) is not null && nodes is [var passed])
            await UpdateTrial.JudgeAsync(scope, scope.Run, passed, failure: null);

        // An earlier attempt may have failed.
        if (await Baseline.FindAsync(scope) is { } baseline)
            await CutOffWorkers.ReleaseAsync(scope, [.. baseline.Cordoned.Intersect(nodes)]);

        return Progress.Done;
    }

    /// <summary>Empty for the whole cluster, and null if there is nothing to test.</summary>
    private async Task<List<string>?> ChooseAsync(ClusterScope scope)
    {
        var named = scope.NodesNamed(Nodes);
        if (named.Count == 0 && Turn.NodeOf(scope.Context) is { } current)
            named = [scope.Plan.FindNode($"{scope.Cluster}-{current}")?.Name ?? current];
        if (named.Count == 0 && !OfNewNodes)
            return [];

        // A node whose launch was skipped has nothing to test. The goal of the run names it.
        var configured = (await scope.NodesAsync()).Where(row => row.ConfiguredAt is not null);
        List<string> nodes = [.. configured.Where(IsMeant).Select(row => row.Name)];
        return nodes.Count == 0 ? null : nodes;

        bool IsMeant(NodeRow row) => OfNewNodes
            ? row.ConfiguredAt >= scope.Context.ParentActivityExecutionContext!.Get(SinceKey)
            : named.Contains(row.Name);
    }

    private async Task<Progress> FailAsync(ClusterScope scope, List<string> nodes, string failure, Cause? cause)
    {
        // A suspended replacement of a master would keep other runs from fixing the problem.
        if (scope.Context.Get(MayFail) || (await scope.FootprintAsync()).RecoversMasters)
        {
            scope.Warn(failure);
            return Progress.Done;
        }

        if (nodes.Count > 0)
            await CutOffWorkers.CordonAsync(scope, GateState.Of(scope.Context).Problems);

        throw new GateException(failure) { Cause = cause };
    }
}

internal sealed class GateException(string message) : MasterplanException(message, isTransient: false, exitCode: 15)
{
    private protected override Cause UsualCause => new Cause.GateFails();
}
