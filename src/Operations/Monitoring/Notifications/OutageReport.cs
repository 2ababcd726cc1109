using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Monitoring.Notifications;

/// <summary>Says how long an outage lasted, and what was missed.</summary>
internal sealed class OutageReport(IWorkflowInstances instances, IDefinitionCatalog catalog, ApprovalBook approvals)
{
    /// <summary>In this time after an outage, each schedule starts its missed run or skips it.</summary>
    public static readonly TimeSpan CatchUp = TimeSpan.FromMinutes(1);

    public const string Subject = "Masterplan was down";

    private const int MostRuns = 1_000;
    private const int MostLines = 20;

    public static string LengthOf(TimeSpan time)
    {
        var days = Plural.Of(time.Days, "day");
        var hours = Plural.Of(time.Hours, "hour");
        var minutes = Plural.Of(time.Minutes, "minute");
        return time switch
        {
            { Days: > 0, Hours: > 0 } => $"{days} and {hours}",
            { Days: > 0 } => days,
            { Hours: > 0, Minutes: > 0 } => $"{hours} and {minutes}",
            { Hours: > 0 } => hours,
            _ => minutes,
        };
    }

    public async Task<Notice> WriteAsync(Outage outage, CancellationToken cancellationToken)
    {
        List<string> missed = [.. await ExpiredAsync(outage, cancellationToken), .. await SchedulesAsync(outage, cancellationToken)];
        List<string> lines = [$"No server could work from {Stamp(outage.From)} to {Stamp(outage.Until)} UTC.", .. missed.Take(MostLines)];
        if (missed.Count == 0)
            lines.Add("No schedule was due, and no approval expired.");
        if (missed.Count > MostLines)
            lines.Add($"`masterplan schedules` and `masterplan approvals` show {missed.Count - MostLines} more.");

        var subject = $"{Subject} for {LengthOf(outage.Until - outage.From)}";

        // Each host gives the message the same id, so it is sent once.
        return new(subject, string.Join('\n', lines)) { Id = $"outage-{outage.From.UtcTicks}" };
    }

    private static string Stamp(DateTimeOffset time) => $"{time.UtcDateTime:yyyy-MM-dd HH:mm}";

    /// <summary>The server may have worked for a moment after its last write.</summary>
    private static bool WasMissed(ScheduleFiring firing, Outage outage) =>
        outage.Includes(firing.DueAt) && (firing.IsLate || firing.DueAt > outage.From + ServerWatch.Period);

    private async Task<IEnumerable<string>> ExpiredAsync(Outage outage, CancellationToken cancellationToken) =>
        from approval in await approvals.ListAsync(cluster: null, cancellationToken)
        where outage.Includes(approval.ExpiresAt) && approval.Decision is null or Approval.Expired
        where approval.DecidedAt is null || approval.DecidedAt >= approval.ExpiresAt
        select $"Expired: the approval '{approval.Subject}' for cluster '{approval.Cluster}', at {Stamp(approval.ExpiresAt)}.";

    /// <summary>Skipped times come first, because nothing makes up for them.</summary>
    private async Task<IEnumerable<string>> SchedulesAsync(Outage outage, CancellationToken cancellationToken)
    {
        var filter = new InstanceFilter
        {
            RootsOnly = true,
            Ascending = true,
            Take = MostRuns,
            Times = [new(InstanceTime.CreatedAt, TimeComparison.GreaterThan, outage.From)],
        };
        var missed = new List<(string Name, ScheduleFiring Firing)>();
        foreach (var listed in (await instances.ListAsync(filter, cancellationToken)).Items)
        {
            var run = await instances.FindAsync(listed.Id, cancellationToken) ?? listed;
            if (ScheduleFiring.Of(run) is { } firing && WasMissed(firing, outage))
                missed.Add((await NameOfAsync(run, cancellationToken), firing));
        }

        return missed
            .OrderBy(one => (one.Firing.SkippedBecause is null, one.Firing.DueAt))
            .DistinctBy(one => (one.Name, one.Firing.SkippedBecause is null))
            .Select(one => Describe(one.Name, one.Firing));

        static string Describe(string name, ScheduleFiring firing) => firing.SkippedBecause is { } reason
            ? $"Skipped: {name}, due at {Stamp(firing.DueAt)}. {reason}"
            : $"Started late: {name}, due at {Stamp(firing.DueAt)}.";
    }

    private async Task<string> NameOfAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        var versions = await catalog.ListAsync(new() { Ids = [run.DefinitionVersionId] }, cancellationToken);
        var name = versions.Items is [{ Name: { Length: > 0 } title }] ? title : run.DefinitionId;
        return RunLine.ClusterOf(run) is { } cluster ? $"'{name}' for cluster '{cluster}'" : $"'{name}'";
    }
}
