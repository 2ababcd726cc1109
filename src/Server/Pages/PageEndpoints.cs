using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Api;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Pages.Admin;
using Masterplan.Server.Pages.Approvals;
using Masterplan.Server.Pages.Clusters;
using Masterplan.Server.Pages.Forms;
using Masterplan.Server.Pages.Nodes;
using Masterplan.Server.Pages.Runs;
using Masterplan.Server.Pages.Schedules;
using Masterplan.Server.Pages.Timeline;
using Masterplan.Server.SignIn;
using Microsoft.AspNetCore.OpenApi;

namespace Masterplan.Server.Pages;

internal static class PageEndpoints
{
    /// <summary>The form on a run's page that corrects its inputs posts to this address below the run's.</summary>
    public const string Correct = "correct";

    public static void MapPages(this IEndpointRouteBuilder app)
    {
        LivePage.Map(app, "/", context => Task.FromResult<LivePage?>(context.Service<OverviewReader>().Page()));
        LivePage.Map(app, "/clusters/{name}", context =>
            context.Service<ClusterReader>().FindAsync(context.Route("name"), context.RequestAborted));
        LivePage.Map(app, "/runs", context => Task.FromResult(context.Service<RunListReader>().Find(context.Request)));
        LivePage.Map(app, "/runs/{id}", context =>
            context.Service<RunReader>().FindAsync(context.Route("id"), context.User, context.RequestAborted));
        LivePage.Map(app, TimelineReader.Path, context => Task.FromResult(context.Service<TimelineReader>().Find(context.Request)));
        app.MapOperations();
        app.MapOwnWorkflows();
        app.MapUnlock();
        app.MapNodePages();
        app.MapHostChanges().MapSchedulePages();
        app.MapApprovalPages();
        app.MapHostChanges().MapAdminPages();
        app.MapHostChanges().MapShippedWorkflowPage();
        foreach (var action in RunAction.All)
        {
            app.MapPost($"/runs/{{id}}/{action.Name}", (string id, HttpContext context) => ActAsync(action, id, context))
                .Audited(action.Audited, action.Role);
        }

        app.MapPost($"/runs/{{id}}/{Correct}", CorrectAsync).Audited(RunAction.Retry.Audited, RunAction.Retry.Role);
        LivePage.MapPolled(app.MapGroup("").WithMetadata(new ChecksClustersAttribute()), "/audit", AccessRole.Operator, ReadAuditAsync);
    }

    public static T Service<T>(this HttpContext context)
        where T : notnull => context.RequestServices.GetRequiredService<T>();

    public static string Route(this HttpContext context, string name) => (string)context.Request.RouteValues[name]!;

    public static void MapReference(this IEndpointRouteBuilder app)
    {
        app.MapOpenApi("/api/{documentName}.json").Demand(AccessRole.Viewer);
        app.MapGet("/api", ShowReferenceAsync).Demand(AccessRole.Viewer);
    }

    private static async Task<IResult> ShowReferenceAsync(
        [FromKeyedServices(ApiDocument.Name)] IOpenApiDocumentProvider provider,
        CancellationToken cancellationToken) =>
        View.Of<ReferencePage>(await provider.GetOpenApiDocumentAsync(cancellationToken)).Answer();

    private static Task<IResult> ActAsync(RunAction action, string id, HttpContext context) =>
        SteerAsync(id, context, steering => steering.ActAsync(context.Steerer(), action, id));

    private static Task<IResult> CorrectAsync(string id, HttpContext context) => SteerAsync(id, context, async steering =>
    {
        var form = await OperationPages.ReadAsync(context);
        var run = context.User.Shown(await context.Service<IWorkflowInstances>().GetAsync(id, context.RequestAborted));
        var workflow = await context.Service<RunReader>().FindCorrectionAsync(run, context.RequestAborted);
        return await steering.CorrectAsync(context.Steerer(context.Request.FormFields()), id, workflow?.ReadChanges(form, run) ?? []);
    });

    private static async Task<IResult> SteerAsync(string id, HttpContext context, Func<RunSteering, Task<Receipt>> steer)
    {
        var page = $"/runs/{Uri.EscapeDataString(id)}";
        context.Concerns(null, id);
        try
        {
            var run = await steer(context.Service<RunSteering>());
            context.Concerns(run.Cluster, id);
            return View.SeeOther(page, context);
        }
        catch (Exception exception) when (exception is RunStateException or RunNotFoundException or MasterplanException)
        {
            var status = exception is ForbiddenException ? StatusCodes.Status403Forbidden : StatusCodes.Status409Conflict;
            return new Message("Not done", exception.Message) { Link = ("Back to the run", page) }.Answer(status);
        }
    }

    private static async Task<View?> ReadAuditAsync(HttpContext context, CancellationToken cancellationToken)
    {
        if (!int.TryParse(context.Request.Text("page") ?? "0", out var page))
            return null;

        var number = Math.Clamp(page, 0, int.MaxValue / AuditView.PageSize);
        var log = context.Service<NamedAudit>();
        AuditFilter filter;
        try
        {
            filter = log.FilterOf(context.Request);
        }
        catch (ConfigurationException refused)
        {
            var empty = new AuditView([], Page: 0, HasOlder: false) { Fault = refused.Message };
            return View.Of<AuditPage>(empty) with { Status = StatusCodes.Status400BadRequest };
        }

        var entries = await log.ReadAsync(filter, number * AuditView.PageSize, AuditView.PageSize + 1, cancellationToken);
        var view = new AuditView([.. entries.Take(AuditView.PageSize)], number, HasOlder: entries.Count > AuditView.PageSize);
        return View.Of<AuditPage>(view);
    }
}

internal sealed record AuditView(IReadOnlyList<AuditEntry> Entries, int Page, bool HasOlder)
{
    public const int PageSize = 100;

    public string? Fault { get; init; }
}
