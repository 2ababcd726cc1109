using System.Text.RegularExpressions;
using Masterplan.Host.Clusters.Schedules;
using Masterplan.Host.Pages.Runs;

namespace Masterplan.Host.Pages.Schedules;

internal sealed record SchedulesView(IReadOnlyList<ScheduleRow> Schedules);

/// <summary>The cluster is set if the workflow's steps name exactly one.</summary>
internal sealed record ScheduleRow(ScheduleLine Line, string? Cluster);

internal static partial class SchedulePages
{
    public const string Path = "/schedules";

    public static void MapSchedulePages(this IEndpointRouteBuilder app)
    {
        LivePage.Map(app, Path, context => Task.FromResult<LivePage?>(new(token => ReadAsync(context, token), LivePage.ChangesARun)));
        app.MapPost(Path + "/{id}/pause", (string id, HttpContext context) => SetPausedAsync(id, isPaused: true, context))
            .Audited("Pause a schedule", AccessRole.Operator);
        app.MapPost(Path + "/{id}/resume", (string id, HttpContext context) => SetPausedAsync(id, isPaused: false, context))
            .Audited("Resume a schedule", AccessRole.Operator);
        app.MapPost(Path + "/{id}/run", (string id, HttpContext context) => RunNowAsync(id, context))
            .Audited("Run a schedule now", AccessRole.Operator);
    }

    public static async Task<IReadOnlyList<ScheduleRow>> ListAsync(
        ScheduleBoard board, NamedRuns names, CancellationToken cancellationToken)
    {
        var rows = new List<ScheduleRow>();
        foreach (var line in await board.ListAsync(cancellationToken))
            rows.Add(new(line, await names.ClusterOfAsync(line.Definition, cancellationToken)));
        return rows;
    }

    /// <summary>The usual cron expressions in words. Null for the others.</summary>
    public static string? InWords(string rule)
    {
        var cron = Cron().Match(rule).Groups;
        if (cron["every"].Success)
            return cron["every"].Value == "1" ? "Every minute" : $"Every {cron["every"].Value} minutes";
        if (cron["hour"].Success)
            return $"Daily at {cron["hour"].Value.PadLeft(2, '0')}:{cron["minute"].Value.PadLeft(2, '0')} {cron["zone"].Value}";
        return cron["minute"].Success ? "Every hour" : null;
    }

    private static async Task<View?> ReadAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var rows = await ListAsync(context.Service<ScheduleBoard>(), context.Service<NamedRuns>(), cancellationToken);
        return View.Of<SchedulesPage>(new SchedulesView(rows));
    }

    private static Task<IResult> SetPausedAsync(string id, bool isPaused, HttpContext context) => ActAsync(context, async board =>
    {
        await board.SetPausedAsync(id, isPaused, context.RequestAborted);
        return Path;
    });

    private static Task<IResult> RunNowAsync(string id, HttpContext context) => ActAsync(context, async board =>
    {
        var run = await board.RunNowAsync(id, context.RequestAborted);
        context.Concerns(null, run);
        return $"/runs/{run}";
    });

    /// <summary>The action returns the page to show next.</summary>
    private static async Task<IResult> ActAsync(HttpContext context, Func<ScheduleBoard, Task<string>> act)
    {
        try
        {
            return SeeOther.To(await act(context.Service<ScheduleBoard>()), context);
        }
        catch (Exception exception) when (exception is MasterplanException or AlreadyRunningException)
        {
            var status = exception is ScheduleNotFoundException ? StatusCodes.Status404NotFound : StatusCodes.Status409Conflict;
            return new Message("Not done", exception.Message) { Link = ("Back to the schedules", Path) }.Answer(status);
        }
    }

    /// <summary>Only steps that divide an hour give equal intervals.</summary>
    [GeneratedRegex("""
        ^(\d+\ )?
        ( (\*|\d-59)/(?<every>[1-6]|10|12|15|20|30)\ \* | (?<minute>\d+)\ (\*|(?<hour>\d+)) )
        \ \*\ \*\ \*\ (?<zone>[A-Za-z]\S*)$
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Cron();
}
