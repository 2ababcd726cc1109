using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Schedules;
using Masterplan.Runtime.Authoring;
using Masterplan.Server.Api;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Pages.Forms;
using Masterplan.Server.Pages.Runs;

namespace Masterplan.Server.Pages.Schedules;

internal sealed record SchedulesView(IReadOnlyList<ScheduleRow> Schedules);

/// <summary>The cluster is that of a spec's trigger, or the only one that the steps name.</summary>
internal sealed record ScheduleRow(ScheduleLine Line, string? Cluster)
{
    public bool VisitsAll { get; init; }

    public string? ShownCluster => Line.ServesAll || VisitsAll ? "All clusters" : Cluster;
}

internal sealed record RunNowView(SchedulePlan Plan, string? Fault = null);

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
            var visitsAll = line.Cluster is null && await names.VisitsAllAsync(line.Definition, cancellationToken);
            rows.Add(new(line, cluster) { VisitsAll = visitsAll });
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
        return View.SeeOther(Path, context);
    });

    /// <summary>Shows the plan. Only the form below the plan starts the run.</summary>
    private static Task<IResult> RunNowAsync(string id, HttpContext context) => ActAsync(context, async _ =>
    {
        var (plans, token) = (context.Service<SchedulePlans>(), context.RequestAborted);
        var form = await OperationPages.ReadAsync(context);
        return await OperationPages.StartOrShowAsync(form, StartAsync, ShowPlanAsync);

        async Task<IResult> ShowPlanAsync()
        {
            AuditTrail.Describe($"Show the plan of the schedule '{id}'");
            var view = new RunNowView(await plans.ReadAsync(id, token));
            if (!form.IsConfirmed)
                return View.Of<RunNowPage>(view).Answer();

            return View.Of<RunNowPage>(view with { Fault = PlanView.Outdated }).Answer(StatusCodes.Status409Conflict);
        }

        async Task<IResult> StartAsync()
        {
            if (await plans.NameToTypeAsync(id, token) is { } name && form[OperationPages.Name].Trim() != name)
            {
                var again = new RunNowView(await plans.ReadAsync(id, token), $"Nothing was started. Type '{name}' to continue.");
                return View.Of<RunNowPage>(again).Answer(StatusCodes.Status400BadRequest);
            }

            var run = await plans.RunAsync(context.Steerer(context.Request.FormFields()), id, form.Answer, token);
            RunOrigin.Explain(form[OperationPages.Reason]);
            context.Concerns(null, run);
            return View.SeeOther($"/runs/{run}", context);
        }
    });

    private static async Task<IResult> ActAsync(HttpContext context, Func<ScheduleBoard, Task<IResult>> act)
    {
        try
        {
            return await act(context.Service<ScheduleBoard>());
        }
        catch (Exception exception) when (exception is MasterplanException or AlreadyRunningException)
        {
            var status = exception is ScheduleNotFoundException ? StatusCodes.Status404NotFound : StatusCodes.Status409Conflict;
            return new Message("Not done", exception.Message) { Link = ("Back to the schedules", Path) }.Answer(status);
        }
    }
}
