using Masterplan.Activities.Steps;
using Masterplan.Host.Access;
using Masterplan.Host.Api;
using Masterplan.Host.Clusters.Schedules;
using Masterplan.Host.Pages.Runs;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Host.Pages.Schedules;

internal sealed record SchedulesView(IReadOnlyList<ScheduleRow> Schedules);

/// <summary>The cluster is that of a spec's trigger, or the only one that the steps name.</summary>
internal sealed record ScheduleRow(ScheduleLine Line, string? Cluster);

internal static class SchedulePages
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
        {
            var cluster = line.Cluster ?? await names.ClusterOfAsync(line.Definition, cancellationToken);
            rows.Add(new(line, cluster));
        }

        return rows;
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
            return View.SeeOther(await act(context.Service<ScheduleBoard>()), context);
        }
        catch (Exception exception) when (exception is MasterplanException or AlreadyRunningException)
        {
            var status = exception is ScheduleNotFoundException ? StatusCodes.Status404NotFound : StatusCodes.Status409Conflict;
            return new Message("Not done", exception.Message) { Link = ("Back to the schedules", Path) }.Answer(status);
        }
    }
}
