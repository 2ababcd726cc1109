namespace Masterplan.Activities.Patches;

[Activity("Masterplan", "Patches", "Chooses the newest patch version that has not failed before. Changes nothing in the cluster.",
    DisplayName = "Choose patch")]
public sealed class ChoosePatch : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Version", Description = "Take this patch version, even if it has failed before. Empty: choose one.", Order = -9)]
    public Input<string> TargetVersion { get; set; } = new("");

    [Input(DisplayName = "When due", DefaultValue = false, Order = -8,
        Description = "Respect kubernetes.autoUpgrade, the age of the release and the calendar. Waits up to an hour for the window.")]
    public Input<bool> WhenDue { get; set; } = new(false);

    [Output(DisplayName = "Version", Description = "The patch version; empty if there is none.")]
    public Output<string> Chosen { get; set; } = default!;

    [Output(DisplayName = "Previous", Description = "The cluster's version.")]
    public Output<string> Previous { get; set; } = default!;

    [Output(DisplayName = "Watch", Description = "health.watchMinutes as a time span, for the step 'Check health'.")]
    public Output<string> Watch { get; set; } = default!;

    private protected override bool HasDeadline => false;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var (context, current) = (scope.Context, await scope.ClusterVersionAsync());
        if (context.Get(TargetVersion) is { Length: > 0 } named)
        {
            return new PatchPolicy(scope.Plan.Spec, current, new()).IsPatch(named)
                ? await EndAsync(scope, current, named)
                : throw new ConfigurationException("The patch", "version", $"'{named}' is not a higher patch version of {current}.");
        }

        var record = await PatchReleases.RefreshAsync(scope);
        if (record.LookProblem is { } problem)
            return await EndAsync(scope, current, "", $"The releases are unknown: {problem}");
        var (policy, now) = (new PatchPolicy(scope.Plan.Spec, current, record), scope.Clock.GetUtcNow());
        if (!context.Get(WhenDue))
        {
            var floor = policy.Rejected is { } rejected ? $"{rejected.Version}, which has failed" : $"{current}";
            return policy.Candidates is [.., var newest]
                ? await EndAsync(scope, current, newest.Version)
                : await EndAsync(scope, current, "", $"No patch version is newer than {floor}.");
        }

        if (policy.Next(now) is not var (version, at) || at > now + PatchPolicy.Lead)
            return await EndAsync(scope, current, "", "No automatic patch is due within the next hour.");
        return at > now
            ? Progress.NotYet($"The patch to {version} begins at {at.UtcDateTime:HH:mm} UTC", scope.Tempo.ToCloud(at - now))
            : await EndAsync(scope, current, version);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    private async Task<Progress> EndAsync(ClusterScope scope, KubernetesVersion current, string version, string? warning = null)
    {
        if (warning is not null)
            scope.Warn(warning);
        if (version.Length > 0)
        {
            var attempt = new PatchAttempt(scope.Run, $"{current}", version, PatchOutcome.Begun, scope.Clock.GetUtcNow());
            await scope.ChangePatchesAsync(record => record with { Last = attempt });
        }

        scope.Context.Set(Chosen, version);
        scope.Context.Set(Previous, $"{current}");
        scope.Context.Set(Watch, $"{TimeSpan.FromMinutes(scope.Plan.Spec.Health.WatchMinutes):c}");
        return Progress.Done;
    }
}

/// <summary>A step about the patch that 'Choose patch' has chosen.</summary>
public abstract class PatchActivity : ClusterActivity
{
    [Required]
    [Input(DisplayName = "Version", Description = "The patch version.", Order = -9)]
    public Input<string> TargetVersion { get; set; } = default!;

    [Required]
    [Input(DisplayName = "Previous", Description = "The cluster's version before the patch.", Order = -8)]
    public Input<string> Previous { get; set; } = default!;

    private protected PatchAttempt Attempt(ClusterScope scope, PatchOutcome outcome, string reason = "")
    {
        var (from, to) = (scope.Context.Get(Previous) ?? "", scope.Context.Get(TargetVersion) ?? "");
        return KubernetesVersion.TryParse(from, out _) && KubernetesVersion.TryParse(to, out _)
            ? new(scope.Run, from, to, outcome, scope.Clock.GetUtcNow(), reason)
            : throw new ConfigurationException("The step", "version", $"'{from}' and '{to}' are not both versions, such as v1.36.5.");
    }
}
