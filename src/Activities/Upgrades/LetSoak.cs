using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Upgrades",
    "Starts the soak's clock, unless it runs already. Other operations can then start on the cluster.",
    DisplayName = "Let it soak")]
public sealed class LetSoak : ClusterActivity, IPreviewed
{
    [Required]
    [Input(DisplayName = "Soak", Description = "How long it soaks, as 2d or 1h30m.")]
    public Input<string> Duration { get; set; } = default!;

    [Input(DisplayName = "Needs approval", Description = "Whether the workflow waits for a person after that time.", DefaultValue = false)]
    public Input<bool> NeedsApproval { get; set; } = new(false);

    [Output(DisplayName = "Time", Description = "The time that is left, for the input Watch of 'Check health'.")]
    public Output<TimeSpan> Time { get; set; } = default!;

    [Output(DisplayName = "Plan", Description = "What completing the upgrade means, for the person who approves it.")]
    public Output<string> Plan { get; set; } = default!;

    [Output(DisplayName = "Was rejected", Description = "Whether a person has rejected the completion. Then it needs an approval.")]
    public Output<bool> WasRejected { get; set; } = default!;

    protected override Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var text = scope.Context.Get(Duration) ?? "";
        if (scope.FindUpgrade() is not { Phase: UpgradePhase.Soaking } record || SoakTime.Parse(text) is not { } time)
            throw new ConfigurationException($"The soak of cluster '{scope.Cluster}'", "", "Put 'Begin soak' before this step.");
        var now = scope.Clock.GetUtcNow();
        var ends = record.SoakEnds ?? now + time;
        var wasRejected = record.ReportedRejection is not null;
        var needsApproval = wasRejected || scope.Context.Get(NeedsApproval);
        scope.Save(record with { SoakEnds = ends, NeedsApproval = needsApproval, WaitingRun = scope.Run });
        scope.Context.Set(WasRejected, wasRejected);
        var back = record.Lower.Minor == record.Higher.Minor ? ""
            : $" After that, a rollback is possible only while {record.From} can read all data.";
        // A soak is no shorter in a rehearsal, where steps count the time of its cloud.
        scope.Context.Set(Time, ends > now ? scope.Tempo.ToCloud(ends - now) : TimeSpan.Zero);
        scope.Context.Set(Plan, $"The control plane has {ProgramBuild.Of(record.Higher, record.Lower)}. Completing the upgrade takes a "
            + $"backup, and drains and upgrades all nodes from {record.From} to {record.To}.{back} "
            + $"`masterplan rollback {scope.Cluster}` returns to {record.From} instead.");
        return Task.FromResult(Progress.Done);
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        await AttemptAsync(scope);
        await scope.DescribeAsync($"The control plane soaks for {scope.Context.Get(Duration)}. A rollback loses nothing meanwhile.");
    }
}
