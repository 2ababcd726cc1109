using Masterplan.Activities.Selftest;
using Masterplan.Host.Access;
using Masterplan.Host.Clusters.Selftest;
using Masterplan.Host.Setup;

namespace Masterplan.Host.Api;

internal static class SelftestEndpoints
{
    public static void MapSelftest(this IEndpointRouteBuilder api)
    {
        api.MapPost("/selftest/plan", PlanAsync).Audited("Plan a self-test")
            .Answers<SelftestOffer>("What a self-test would order, and its price. Changes nothing.", 400);
        api.MapPost("/selftest", StartAsync).Audited("Start a self-test")
            .Answers<SelftestReport>("Starts a self-test, or names the earlier one until that is closed.", 400);
        api.MapGet("/selftest", ReadAsync).Demand(AccessRole.Admin)
            .Answers<SelftestReport>("The report of the newest self-test.", 404);
        api.MapPost("/selftest/close", CloseAsync).Audited("Close a self-test")
            .Does("Confirms that the report of an ended self-test has arrived, so that another one may start.", 404);
    }

    private static Task<SelftestOffer> PlanAsync(SelftestRequest request, SelftestRuns runs, CancellationToken token) =>
        runs.OfferAsync(request, token);

    private static async Task<SelftestReport> StartAsync(SelftestRequest request, SelftestRuns runs, HttpContext context)
    {
        var test = await runs.StartAsync(request, context.RequestAborted);
        context.Concerns(test.Cluster, test.Run);
        return SelftestReports.Read(context.RequestServices, test);
    }

    private static async Task<IResult> ReadAsync(SelftestBook book, HttpContext context) =>
        await book.FindAsync(context.RequestAborted) is { } test
            ? Results.Ok(SelftestReports.Read(context.RequestServices, test))
            : None("No self-test has begun.");

    private static async Task<IResult> CloseAsync(SelftestBook book, CancellationToken token)
    {
        if (await book.FindAsync(token) is not { EndedAt: not null } test)
            return None("No self-test has ended.");

        await book.ChangeAsync(test.Cluster, record => record with { IsClosed = true }, token);
        return Results.NoContent();
    }

    private static IResult None(string detail) =>
        Problems.Of(StatusCodes.Status404NotFound, detail, exitCode: ExitCodes.BadInput);
}
