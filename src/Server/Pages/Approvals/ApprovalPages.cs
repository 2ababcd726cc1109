using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Runtime.Authoring;
using Masterplan.Server.Api;

namespace Masterplan.Server.Pages.Approvals;

internal sealed record ApprovalsView(IReadOnlyList<ApprovalLine> Approvals);

internal static class ApprovalPages
{
    public const string Path = "/approvals";

    public static void MapApprovalPages(this IEndpointRouteBuilder app)
    {
        LivePage.MapPolled(app, Path, AccessRole.Viewer, ReadAsync);
        app.MapPost(Path + "/{id}/approve", (string id, HttpContext context) => DecideAsync(id, Approval.Approved, context))
            .Audited(ApprovalEndpoints.Approve, AccessRole.Operator);
        app.MapPost(Path + "/{id}/reject", (string id, HttpContext context) => DecideAsync(id, Approval.Rejected, context))
            .Audited(ApprovalEndpoints.Reject, AccessRole.Operator);
    }

    private static async Task<View?> ReadAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var approvals = await context.Service<ApprovalDesk>().ListAsync(null, isOpenOnly: false, cancellationToken);
        return View.Of<ApprovalsPage>(new ApprovalsView(approvals));
    }

    private static async Task<IResult> DecideAsync(string id, string decision, HttpContext context)
    {
        try
        {
            var form = context.Request.HasFormContentType ? await context.Request.ReadFormAsync(context.RequestAborted) : null;
            var approval = await ApprovalEndpoints.DecideAsync(id, decision, form?["reason"], context);
            return View.SeeOther($"/runs/{approval.Run}", context);
        }
        catch (Exception exception) when (exception is (MasterplanException and not ForbiddenException) or RunStateException
            or InvalidDataException)
        {
            var status = exception is ApprovalNotFoundException ? StatusCodes.Status404NotFound : StatusCodes.Status409Conflict;
            return new Message("Not done", exception.Message) { Link = ("Back to the approvals", Path) }.Answer(status);
        }
    }
}
