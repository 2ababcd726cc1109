using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Upgrades.Patches;

[Activity("Masterplan", "Patches",
    "Decides whether a patch may continue now. Otherwise, it records and reports why it is postponed.",
    DisplayName = "Confirm patch")]
[FlowNode(Confirmed, Postponed, StepVerdict.Done)]
public sealed class ConfirmPatch : PatchActivity, IPreviewed, IGivesVerdict
{
    private const string Confirmed = "Confirmed";
    private const string Postponed = "Postponed";

    [Input(DisplayName = "Health", Order = -7,
        Description = "The output Health of 'Check health'. "
            + "Every problem but an unavailable workload postpones the patch.")]
    public Input<string> Health { get; set; } = new("");

    [Input(DisplayName = "Rehearsal's problem", Order = -6,
        Description = "The problem that the upgrade trial has found. It postpones the patch.")]
    public Input<string> Problem { get; set; } = new("");

    [Input(DisplayName = "When due", DefaultValue = false, Order = -5,
        Description = "Respect kubernetes.autoUpgrade and the calendar.")]
    public Input<bool> WhenDue { get; set; } = new(false);

    [Output(DisplayName = "May continue", Description = "False if the patch is postponed.")]
    public Output<bool> MayContinue { get; set; } = default!;

    StepVerdict IGivesVerdict.Verdict => new(Confirmed, Postponed) { Outputs = [nameof(MayContinue)] };

    internal static string CauseOf(string cluster) => $"patch/{cluster}/postponed";

    internal static string? UnfinishedUpgrade(ClusterScope scope) => scope.FindUpgrade() switch
    {
        { Phase: UpgradePhase.Soaking } soak => $"Its upgrade to {soak.To} is in its soak.",
        { IsUnfinished: true } upgrade =>
            $"It is between {upgrade.From} and {upgrade.To}. Finish that upgrade, or roll it back.",
        _ => null,
    };

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var attempt = Attempt(scope, PatchOutcome.Postponed);
        if (await BadTimeAsync(scope, attempt) is { } badTime)
            return await EndAsync(scope, badTime, needsAttention: false);

        if (await OtherRunAsync(scope) is { } other)
        {
            // A reboot in the same window, for example.
            if (other.Pace != RunPace.Halted)
                return Progress.NotYet($"Run '{other.Id}' of '{other.Workflow}' is under way");

            var halted = $"Run '{other.Id}' of '{other.Workflow}' is suspended or paused.";
            return await EndAsync(scope, halted, needsAttention: false);
        }

        var obstacle = await ObstacleAsync(scope, attempt);
        return await EndAsync(scope, obstacle, needsAttention: obstacle is not null);
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var unfinished = UnfinishedUpgrade(scope);
        scope.Context.Set(MayContinue, unfinished is null);
        if (unfinished is null)
            return;

        scope.Warn($"The patch is postponed. {unfinished}");
        var outcomes = scope.Context.GetVerdictHandling().OutcomesAfter(Postponed);
        await scope.Context.CompleteActivityWithOutcomesAsync(outcomes ?? [Postponed]);
    }

    protected override async Task<Progress> ExpireAsync(
        ActivityExecutionContext context,
        string last,
        TimeSpan deadline,
        Exception? cause,
        CancellationToken cancellationToken)
    {
        var registry = context.GetRequiredService<ClusterRegistry>();
        var plan = await registry.PlanAsync(ClusterOf(context), cancellationToken);
        var scope = new ClusterScope(context, plan, cancellationToken);
        return await EndAsync(scope, $"{last.TrimEnd('.')}.", needsAttention: cause is not null);
    }

    private static async Task<ActiveRun?> OtherRunAsync(ClusterScope scope)
    {
        var verdict = await scope.AskAsync(new Request.Start(WorkflowIds.Upgrade, Footprint.Routine));
        return verdict.Obstacle;
    }

    private async Task<string?> BadTimeAsync(ClusterScope scope, PatchAttempt attempt)
    {
        var spec = scope.Plan.Spec;
        var current = await scope.ClusterVersionAsync();
        var now = scope.Clock.GetUtcNow();

        if ($"{current}" != attempt.From)
            return $"The cluster's version has changed to {current}.";
        if (UnfinishedUpgrade(scope) is { } unfinished)
            return unfinished;
        if (!scope.Context.Get(WhenDue))
            return null;
        if (spec.Kubernetes.AutoUpgrade != KubernetesSpec.Patch)
            return "kubernetes.autoUpgrade was switched off.";

        var record = await PatchLeader.RefreshAsync(scope, await scope.PatchesAsync());
        if (new PatchPolicy(spec, current, record).ObstacleOfLeader(attempt.To, scope.Clock.GetUtcNow()) is { } unproven)
            return unproven;

        var opening = new PatchPolicy(spec, current, new()).Opening(now);
        return opening > now ? "The maintenance window has closed." : null;
    }

    private async Task<string?> ObstacleAsync(ClusterScope scope, PatchAttempt attempt)
    {
        var health = HealthJson.Parse(scope.Context.Get(Health), "health");
        var problems = health?.Problems.Where(one => one.Available is null).ToList();
        if (problems is { Count: > 0 })
            return $"The cluster is not healthy: {Expectation.Describe(problems)}";
        if (scope.Context.Get(Problem) is { Length: > 0 } problem)
            return $"The rehearsal did not succeed: {problem}";

        // The upgrade would wait for these, get stuck, and count against the version.
        var review = scope.Service<UpgradeReview>();
        var report = await review.ReadAsync(scope.Plan, attempt.To, scope.CancellationToken);
        List<string> obstacles = [.. report.VersionFaults.Select(fault => fault.Message), .. report.Obstacles];
        if (obstacles.Count == 0)
            return null;

        var reasons = string.Join(' ', obstacles);
        return $"The upgrade may not start: {reasons}";
    }

    private async Task<Progress> EndAsync(ClusterScope scope, string? reason, bool needsAttention)
    {
        scope.Context.Set(MayContinue, reason is null);
        if (reason is null)
            return Progress.Done;

        var attempt = Attempt(scope, PatchOutcome.Postponed, reason);
        await scope.ChangePatchesAsync(record => record with { Last = attempt });
        scope.Warn(attempt.Describe());

        var isReported = needsAttention && scope.Context.Get(WhenDue);
        if (isReported && await ReportAsync(scope, attempt) is { IsDone: false } sending)
            return sending;

        return Progress.No(new(Postponed, reason));
    }

    internal static async Task<Progress> ReportAsync(ClusterScope scope, PatchAttempt attempt)
    {
        var message = $"{attempt.Reason}\nNothing was changed. It is tried again in each window. "
            + $"Details: `masterplan runs show {scope.Run}`.";
        var notice = new Notice($"The patch of cluster '{scope.Cluster}' to {attempt.To} is postponed", message)
        {
            Cause = CauseOf(scope.Cluster),
            Cluster = scope.Cluster,
            Run = scope.Run,
        };

        await scope.Service<Notifier>().RaiseAsync(notice, scope.CancellationToken);
        return await SendNotifications.SendAsync(scope.Context, scope.CancellationToken);
    }
}
