using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Operations.Access;
using Masterplan.Operations.Clusters.Selftest;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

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

    private static async Task<SelftestReport> StartAsync(
        SelftestRequest request, SelftestRuns runs, SelftestBook book, RunStarting starting, HttpContext context)
    {
        var started = await starting.OnceAsync(context.Steerer(request), async () =>
        {
            var begun = await runs.StartAsync(request, CancellationToken.None);
            return new([begun.Run!], begun.Cluster);
        });
        context.Concerns(started.Cluster, started.Run);

        var test = await book.FindAsync(context.RequestAborted);
        if (test is null || test.Run != started.Run)
            throw new RunStateException(started.Run, $"This request has started run '{started.Run}', and a newer self-test has followed.");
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
