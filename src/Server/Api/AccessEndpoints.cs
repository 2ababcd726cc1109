using System.ComponentModel;
using Masterplan.Operations.Access;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

internal static class AccessEndpoints
{
    public const int LargestPage = 1_000;
    private const int UsualPage = 100;

    public static void MapAccess(this IEndpointRouteBuilder api)
    {
        var admins = api.MapGroup("").Demand(AccessRole.Admin);
        admins.MapUsers();
        api.MapOwnPassword();
        admins.MapKeys();
        api.MapGet("/audit", ReadAuditAsync).Demand(AccessRole.Operator)
            .Answers<IReadOnlyList<AuditEntry>>("Who did what, newest first. Operators get the entries of their clusters.", 400);
        admins.MapGet("/audit/check", (HttpContext context, CancellationToken token) =>
            new BucketAudit(context.RequestServices, token).CheckAsync())
            .Answers<AuditCheck>("Whether a line of the audit log was changed or removed.");
    }

    [ChecksClusters]
    private static async Task<IResult> ReadAuditAsync(
        HttpRequest request, NamedAudit log, [Description("Only the entries of this cluster.")] string? cluster,
        [Description("Only those of this user or API key.")] string? who,
        [Description($"Only those since this time, as in {PastTime.Examples}.")] string? since,
        [Description("Only those until this time.")] string? until,
        [Description("How many of the newest to leave out.")] string? skip,
        [Description("How many at most, 1 to 1000; 100 if unset.")] string? take) =>
        Results.Ok(await log.ReadAsync(log.FilterOf(request), request.Number("skip") ?? 0,
            Math.Clamp(request.Number("take") ?? UsualPage, 1, LargestPage), request.HttpContext.RequestAborted));
}
