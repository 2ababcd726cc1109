using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Health;

[Activity("Masterplan", "Health",
    "Checks nodes, etcd, traffic, workloads and the spec's own checks, and compares them with a baseline. Missing data is a failure.",
    DisplayName = "Check health")]
[FlowNode(Healthy, Worse, IMayFail.Port, StepVerdict.Done)]
public sealed class CheckHealth : ClusterActivity, ISucceedsInPreview, IGivesVerdict, IMayFail
{
    private const string Healthy = "Healthy";
    private const string Worse = "Worse";
    private static readonly JsonProperty<WatchState> WatchProperty = new("Watch");

    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(5);

    [Input(DisplayName = "Baseline", Order = -9,
        Description = "The output Health of an earlier check. Only newer problems count. Empty: every problem counts.")]
    public Input<string> Baseline { get; set; } = new("");

    [Input(DisplayName = "Watch", Order = -8, DefaultValue = "00:00:00",
        Description = "How long to keep checking, as in 2h or 1d. A lasting problem ends the step early.")]
    public Input<TimeSpan> Watch { get; set; } = new(TimeSpan.Zero);

    [Input(DisplayName = "Once", Order = -7, DefaultValue = false,
        Description = "Check once, without waiting to see whether a problem lasts for health.toleranceSeconds.")]
    public Input<bool> Once { get; set; } = new(false);

    [Output(DisplayName = "Health", Description = "The last state, as JSON. A later check takes it as its baseline.")]
    public Output<string> Health { get; set; } = default!;

    [Output(DisplayName = "Is worse", Description = "Whether a problem has lasted that the baseline did not have.")]
    public Output<bool> IsWorse { get; set; } = default!;

    [Output(DisplayName = "Problems", Description = "Those problems in sentences. Empty if there are none.")]
    public Output<string> Problems { get; set; } = default!;

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    /// <summary>A first check may only take a baseline, whose purpose is to excuse its problems.</summary>
    StepVerdict IGivesVerdict.Verdict => new(Healthy, Worse)
    {
        Outputs = [nameof(IsWorse), nameof(Problems)],
        Baseline = Baseline?.Expression?.Value is null or "" ? nameof(Health) : null,
        ReadBy = [WorkflowIds.Health],
    };

    private protected override bool HasDeadline => false;

    /// <summary>Deletes the Jobs that the checks of a cancelled workflow instance have left in a cluster.</summary>
    internal static Task DeleteJobsAsync(KubernetesApi api, string instance, CancellationToken cancellationToken) =>
        JobChecks.DeleteAsync(api, instance, cancellationToken);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var context = scope.Context;
        var baseline = HealthJson.Parse(context.Get(Baseline), "baseline");
        var watch = context.Get(WatchProperty)
            ?? new(scope.Clock.GetUtcNow() + scope.Tempo.ToReal(context.Get(Watch)), Suspicions.None);
        if (await JobChecks.RunAsync(scope, $"{watch.Looks}", watch.ForJobs) is not { } jobs)
            return Wait(scope, watch with { ForJobs = watch.ForJobs + JobChecks.Pause }, watch.Waiting, JobChecks.Pause);

        // A run that changes the cluster causes drift itself, and no rollback would undo that of others.
        var comparesWithSpec = baseline is null && (await scope.FootprintAsync()).Reach != Reach.Disruptive;
        var parts = comparesWithSpec ? SnapshotParts.Live | SnapshotParts.Drift : SnapshotParts.Live;
        var snapshot = await new ClusterObserver(scope).TakeAsync(parts);
        return await JudgeAsync(scope, watch, Activities.Health.Baseline.WithWorkloads(snapshot with { Jobs = jobs }), baseline);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        ((ISucceedsInPreview)this).Succeed(scope.Context);
        return scope.DescribeAsync("The cluster's health is checked.");
    }

    void ISucceedsInPreview.Succeed(ActivityExecutionContext context)
    {
        context.Set(Health, "");
        context.Set(IsWorse, false);
        context.Set(Problems, "");
    }

    /// <summary>Such a run takes nodes away on purpose. A repair is no excuse: it begins because a node has failed.</summary>
    private static async Task<ActiveRun?> FindDisruptionAsync(ClusterScope scope)
    {
        var holder = (await scope.DisruptionLock.FindAsync(scope.Cluster, scope.CancellationToken))?.Owner.Split('/')[0];
        return (await scope.OtherRunsAsync()).FirstOrDefault(run => (run.Id == holder || run.BusyNodes.Count > 0)
            && run.Pace != RunPace.Halted
            && !run.Does(Duties.RepairWorkers | Duties.RepairMaster));
    }

    private static Progress Wait(ClusterScope scope, WatchState watch, string waiting, TimeSpan pause)
    {
        scope.Context.Set(WatchProperty, watch with { Waiting = waiting });
        return Progress.NotYet(waiting, pause);
    }

    private static Progress LookAgain(ClusterScope scope, WatchState watch, string waiting, TimeSpan pause) =>
        Wait(scope, watch with { Looks = watch.Looks + 1, Pause = pause, ForJobs = TimeSpan.Zero }, waiting, pause);

    private async Task<Progress> JudgeAsync(ClusterScope scope, WatchState watch, Baseline report, Baseline? baseline)
    {
        var limit = TimeSpan.FromSeconds(scope.Plan.Spec.Health.ToleranceSeconds);
        var used = watch.Suspicions.After(watch.Pause + watch.ForJobs);
        var expectation = Expectation.Of(report.Problems, baseline, new(limit, limit) { Used = used });
        var worse = expectation.Problems;
        if (scope.Context.Get(Once))
            return End(scope.Context, report, worse);
        if (worse.Count > 0 && await FindDisruptionAsync(scope) is { } other)
        {
            return LookAgain(scope, watch with { Suspicions = Suspicions.None },
                $"Run '{other.Id}' of '{other.Workflow}' is changing the cluster, so problems do not count yet", ShortestPause);
        }

        watch = watch with { Suspicions = used with { Failing = worse.ConvertAll(problem => problem.Key) } };
        var left = scope.Tempo.ToCloud(watch.Until - scope.Clock.GetUtcNow());
        if (expectation.IsHopeless)
            return End(scope.Context, report, worse);
        if (expectation.Fails || (expectation.Passes && left <= TimeSpan.Zero))
            return End(scope.Context, report, expectation.Lasting);
        if (expectation.Waits)
            return LookAgain(scope, watch, $"Checking whether this lasts: {Expectation.Describe(worse)}", ShortestPause);

        // Looks stay frequent while a part is suspected, so that its failures and its recoveries weigh the same.
        var usual = watch.Suspicions.Seconds.Count > 0 ? ShortestPause : scope.Context.Get(Watch) / 60;
        var pause = TimeSpan.FromTicks(Math.Min(Math.Clamp(usual.Ticks, ShortestPause.Ticks, LongestPause.Ticks), left.Ticks));
        return LookAgain(scope, watch, $"Watching health until {watch.Until.UtcDateTime:yyyy-MM-dd HH:mm} UTC", pause);
    }

    private Progress End(ActivityExecutionContext context, Baseline report, List<Condition> lasting)
    {
        var problems = Expectation.Describe(lasting);
        context.Set(Health, HealthJson.Of(report));
        context.Set(IsWorse, lasting.Count > 0);
        context.Set(Problems, problems);
        var loss = lasting.Find(problem => problem.Loss is not null)?.Loss;
        return lasting.Count == 0 ? Progress.Done : Progress.No(new(Worse, problems) { Warns = true, Loss = loss });
    }

    /// <summary>Only the step's own pauses count as time in which a part has failed, so an outage of the host does not.</summary>
    private sealed record WatchState(DateTimeOffset Until, Suspicions Suspicions)
    {
        public int Looks { get; init; }

        public TimeSpan Pause { get; init; }

        public TimeSpan ForJobs { get; init; }

        public string Waiting { get; init; } = JobChecks.Waiting;
    }
}
