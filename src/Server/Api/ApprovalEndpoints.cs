using System.ComponentModel;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Steering;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Api;

internal static class ApprovalEndpoints
{
    public const string Approve = AuditEntry.Approval;
    public const string Reject = AuditEntry.Rejection;

    public static void MapApprovals(this IEndpointRouteBuilder api)
    {
        api.MapGet("/approvals", (ApprovalDesk desk, bool? all, CancellationToken token) => desk.ListAsync(null, all != true, token))
            .Answers<IReadOnlyList<ApprovalLine>>("The open approvals, newest first. With all=true, also the recent closed ones.");
        api.MapGet("/approvals/{id}", (string id, ApprovalDesk desk, CancellationToken token) => desk.ReadAsync(id, token))
            .Answers<ApprovalLine>("An approval with its plan.", 404);
        api.MapPost("/approvals/{id}/approve", (string id, DecisionRequest? request, HttpContext context) =>
                DecideAsync(id, Approval.Approved, request?.Reason, context))
            .Audited(Approve, AccessRole.Operator)
            .Answers<ApprovalLine>("Approves the plan of an open approval in the caller's name. Its run continues.", 400, 404, 409);
        api.MapPost("/approvals/{id}/reject", (string id, DecisionRequest? request, HttpContext context) =>
                DecideAsync(id, Approval.Rejected, request?.Reason, context))
            .Audited(Reject, AccessRole.Operator)
            .Answers<ApprovalLine>("Rejects the plan of an open approval in the caller's name.", 400, 404, 409);
    }

    public static async Task<ApprovalLine> DecideAsync(string id, string decision, string? reason, HttpContext context)
    {
        var services = context.RequestServices;
        var approval = await services.GetRequiredService<ApprovalDesk>().FindAsync(id, context.RequestAborted);
        context.Concerns(approval.Cluster, approval.Run);
        return await services.GetRequiredService<RunSteering>().DecideAsync(context.Steerer(reason), id, decision, reason);
    }
}

internal sealed record DecisionRequest([property: Description("Why, for the audit log and the run.")] string? Reason);
