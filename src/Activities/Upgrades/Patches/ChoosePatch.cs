using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades.Patches;

[Activity("Masterplan", "Patches",
    "Chooses the newest patch version that has not failed before. Changes nothing in the cluster.",
    DisplayName = "Choose patch")]
public sealed class ChoosePatch : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Version", Order = -9,
        Description = "Take this patch version, even if it has failed before. Empty: choose one.")]
    public Input<string> TargetVersion { get; set; } = new("");

    [Input(DisplayName = "When due", DefaultValue = false, Order = -8,
        Description = "Respect kubernetes.autoUpgrade, the age of the release and the calendar. "
            + "Waits up to an hour for the window.")]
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
        var current = await scope.ClusterVersionAsync();
        if (scope.Context.Get(TargetVersion) is { Length: > 0 } named)
            return await ChooseNamedAsync(scope, current, named);

        var record = await PatchReleases.RefreshAsync(scope);
        if (record.LookProblem is { } problem)
            return await EndAsync(scope, current, "", $"The releases are unknown: {problem}");

        var policy = new PatchPolicy(scope.Plan.Spec, current, record);
        var now = scope.Clock.GetUtcNow();
        if (!scope.Context.Get(WhenDue))
            return await ChooseNewestAsync(scope, current, policy);

        if (policy.Next(now) is not var (version, at) || at > now + PatchPolicy.Lead)
            return await EndAsync(scope, current, "", "No automatic patch is due within the next hour.");
        if (at <= now)
            return await EndAsync(scope, current, version);

        var delay = scope.Tempo.ToCloud(at - now);
        return Progress.NotYet($"The patch to {version} begins at {at.UtcDateTime:HH:mm} UTC", delay);
    }

    private async Task<Progress> ChooseNamedAsync(ClusterScope scope, KubernetesVersion current, string named)
    {
        var policy = new PatchPolicy(scope.Plan.Spec, current, new());
        if (policy.IsPatch(named))
            return await EndAsync(scope, current, named);

        var fault = $"'{named}' is not a higher patch version of {current}.";
        throw new ConfigurationException("The patch", "version", fault);
    }

    private async Task<Progress> ChooseNewestAsync(ClusterScope scope, KubernetesVersion current, PatchPolicy policy)
    {
        if (policy.Candidates is [.., var newest])
            return await EndAsync(scope, current, newest.Version, policy.ObstacleOfLeader(newest.Version, scope.Clock.GetUtcNow()));

        var floor = policy.Rejected is { } rejected ? $"{rejected.Version}, which has failed" : $"{current}";
        return await EndAsync(scope, current, "", $"No patch version is newer than {floor}.");
    }

    private async Task<Progress> EndAsync(
        ClusterScope scope, KubernetesVersion current, string version, string? warning = null)
    {
        if (warning is not null)
            scope.Warn(warning);

        if (version.Length > 0)
        {
            var now = scope.Clock.GetUtcNow();
            var attempt = new PatchAttempt(scope.Run, $"{current}", version, PatchOutcome.Begun, now);
            await scope.ChangePatchesAsync(record => record with { Last = attempt });
            await scope.DescribeAsync($"The cluster is patched from {current} to {version}.");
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
        var from = scope.Context.Get(Previous) ?? "";
        var to = scope.Context.Get(TargetVersion) ?? "";
        if (KubernetesVersion.TryParse(from, out _) && KubernetesVersion.TryParse(to, out _))
            return new(scope.Run, from, to, outcome, scope.Clock.GetUtcNow(), reason);

        var fault = $"'{from}' and '{to}' are not both versions, such as v1.36.5.";
        throw new ConfigurationException("The step", "version", fault);
    }
}
