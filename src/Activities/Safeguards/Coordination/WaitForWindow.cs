using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Coordination;

[Activity("Masterplan", "Actions",
    "Waits until a maintenance window of the spec is open, without a deadline. None opens in a freeze.",
    DisplayName = "Wait for window")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class WaitForWindow : ClusterActivity, IPreviewed, IMayFail
{
    private static readonly StepProperty<string> SinceProperty = new("Since");

    /// <summary>The spec may change meanwhile. No window is shorter than this.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(15);

    [Input(DisplayName = "Role", Description = "The workers' or the masters' window.",
        DefaultValue = "worker", UIHint = InputUIHints.DropDown, Options = new[] { "worker", "master" })]
    public Input<string> Role { get; set; } = new("worker");

    [Input(DisplayName = "Time needed", DefaultValue = "00:00:00",
        Description = "How long the window must still be open, as in 00:20:00.")]
    public Input<TimeSpan> TimeNeeded { get; set; } = new(TimeSpan.Zero);

    [Input(DisplayName = "Next window", DefaultValue = false,
        Description = "Whether it passes over a window that is open already, for work once in each window.")]
    public Input<bool> NextWindow { get; set; } = new(false);

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    private protected override bool HasDeadline => false;

    protected override Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var now = scope.Clock.GetUtcNow();
        var window = Choose(scope, Since(scope.Context, now), now);
        if (window.Opens <= now)
            return Task.FromResult(Progress.Done);

        // The calendar is no faster in a rehearsal.
        var ticks = Math.Min((window.Opens - now).Ticks, Pause.Ticks);
        var delay = scope.Tempo.ToCloud(TimeSpan.FromTicks(ticks));
        return Task.FromResult(Progress.NotYet(Describe(window), delay));
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var now = scope.Clock.GetUtcNow();
        var window = Choose(scope, since: now, now);
        if (window.Opens > now)
            await scope.DescribeAsync($"{Describe(window)}.");
    }

    private static string Describe(MaintenanceWindow window) =>
        $"The run waits for the window that opens at {window.Opens.UtcDateTime:yyyy-MM-dd HH:mm} UTC";

    private static DateTimeOffset Since(ActivityExecutionContext context, DateTimeOffset now)
    {
        var ticks = context.Get(SinceProperty) ?? $"{now.UtcTicks}";
        context.Set(SinceProperty, ticks);
        return new(long.Parse(ticks, CultureInfo.InvariantCulture), TimeSpan.Zero);
    }

    private MaintenanceWindow Choose(ClusterScope scope, DateTimeOffset since, DateTimeOffset now)
    {
        var (context, calendar) = (scope.Context, scope.Plan.Spec.Maintenance);
        var (role, minutes) = context.Get(Role)?.Trim().ToLowerInvariant() switch
        {
            null or "" or "worker" or "workers" => (NodeRole.Worker, calendar.Workers.Minutes),
            "master" or "masters" => (NodeRole.Master, calendar.Masters.Minutes),
            var other => throw Refusal("role", $"'{other}' is not a role; use worker or master."),
        };

        var needed = context.Get(TimeNeeded);
        if (needed < TimeSpan.Zero || needed.TotalMinutes >= minutes)
            throw Refusal("timeNeeded", $"{needed} does not fit into a window of {minutes} minutes.");

        if (MaintenanceWindow.Open(calendar, role, now) is { } open && open.HasRoom(now, needed))
        {
            if (open.Opens > since || !context.Get(NextWindow))
                return open;
        }

        return MaintenanceWindow.Next(calendar, role, now);
    }

    private static ConfigurationException Refusal(string input, string why) => new("The step", input, why);
}
