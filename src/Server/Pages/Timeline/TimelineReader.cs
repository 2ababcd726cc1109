using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Schedules;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Pages.Runs;
using Masterplan.Server.Pages.Schedules;

namespace Masterplan.Server.Pages.Timeline;

internal sealed record TimelineView(int Days, Period Past, Period Coming)
{
    /// <summary>False if the past has more runs than the page reads.</summary>
    public bool IsComplete { get; init; }

    public IReadOnlyList<ScheduleLine> Paused { get; init; } = [];
}

/// <summary>Collects what has happened to all clusters, and what will happen in the coming week.</summary>
internal sealed class TimelineReader(
    ClusterWatch watch,
    ClusterRegistry registry,
    CertificateInventory certificates,
    ScheduleBoard board,
    NamedRuns names,
    PastRuns runs,
    TimeProvider clock)
{
    public const string Path = "/timeline";
    public const int ComingDays = 7;

    public static IReadOnlyList<int> Choices { get; } = [1, 3, 7];

    /// <summary>Null for a number of days that the page does not offer.</summary>
    public LivePage? Find(HttpRequest request)
    {
        var wanted = request.Text("days") ?? "1";
        var days = Choices.FirstOrDefault(choice => $"{choice}" == wanted);
        return days == 0 ? null : new(token => ReadAsync(days, token), LivePage.ChangesARun);
    }

    private async Task<View?> ReadAsync(int days, CancellationToken cancellationToken)
    {
        // The axes move once a minute, so that the page is not sent again every few seconds.
        var now = clock.GetUtcNow();
        now = now.AddTicks(-(now.UtcTicks % TimeSpan.TicksPerMinute));
        var clusters = await watch.AllAsync(cancellationToken);
        var past = new Period(now.AddDays(-days), now.AddMinutes(1), IsPast: true) { Clusters = [.. clusters.Select(one => one.Cluster)] };
        var coming = past with { From = now, To = now.AddDays(ComingDays), IsPast = false };

        var (happened, isComplete) = await runs.ReadAsync(past.From, cancellationToken);
        var schedules = await SchedulePages.ListAsync(board, names, cancellationToken);
        var planned = schedules.SelectMany(row => Outlook.OfSchedule(row, coming)).ToList();
        foreach (var cluster in clusters.Where(cluster => cluster.Problem is null))
        {
            if (await FindPlanAsync(cluster.Cluster, cancellationToken) is not { } plan)
                continue;

            happened.AddRange(Outlook.OfCalendar(plan.Name, plan.Spec.Maintenance, past));
            planned.AddRange(Outlook.OfCalendar(plan.Name, plan.Spec.Maintenance, coming));
            planned.AddRange(Outlook.OfCare(cluster, schedules, now, coming));
            if (certificates.List(plan) is [var first, ..])
                planned.AddRange(Outlook.OfExpiry(plan.Name, first.NotAfter, coming));
        }

        return View.Of<TimelinePage>(new TimelineView(days, past with { Events = happened }, coming with { Events = planned })
        {
            IsComplete = isComplete,
            Paused = [.. schedules.Select(row => row.Line).Where(line => line.IsPaused)],
        });
    }

    /// <summary>Null if the cluster has been torn down meanwhile.</summary>
    private async Task<ClusterPlan?> FindPlanAsync(string cluster, CancellationToken cancellationToken) =>
        (await registry.FindAsync(cluster, cancellationToken))?.ReadSpec().LastKnown is { } spec ? new(spec) : null;
}
