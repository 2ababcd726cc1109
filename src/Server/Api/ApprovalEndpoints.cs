using System.ComponentModel;
using Masterplan.Activities.Approvals;
using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Approvals;

namespace Masterplan.Host.Api;

internal static class ApprovalEndpoints
{
    public const string Approve = "Approve a plan";
    public const string Reject = "Reject a plan";

    public static void MapApprovals(this IEndpointRouteBuilder api)
    {
        api.MapGet("/approvals", (ApprovalDesk desk, bool? all, CancellationToken token) => desk.ListAsync(null, all != true, token))
            .Answers<IReadOnlyList<ApprovalLine>>("The open approvals, newest first. With all=true, also the recent closed ones.");
        api.MapGet("/approvals/{id}", (string id, ApprovalDesk desk, CancellationToken token) => desk.ReadAsync(id, token))
            .Answers<ApprovalLine>("An approval with its plan.", 404);
        api.MapPost("/approvals/{id}/approve", (string id, DecisionRequest? request, HttpContext context, ApprovalDesk desk) =>
                desk.DecideAsync(id, Approval.Approved, request?.Reason, context))
            .Audited(Approve, AccessRole.Operator)
            .Answers<ApprovalLine>("Approves the plan of an open approval in the caller's name. Its run continues.", 400, 404, 409);
        api.MapPost("/approvals/{id}/reject", (string id, DecisionRequest? request, HttpContext context, ApprovalDesk desk) =>
                desk.DecideAsync(id, Approval.Rejected, request?.Reason, context))
            .Audited(Reject, AccessRole.Operator)
            .Answers<ApprovalLine>("Rejects the plan of an open approval in the caller's name.", 400, 404, 409);
    }
}

internal sealed record DecisionRequest([property: Description("Why, for the audit log and the run.")] string? Reason);
