using Masterplan.Operations.Access;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

/// <summary>The only route of the API that a key for one workflow may call.</summary>
internal static class RunResultEndpoint
{
    public static void MapRunResults(this IEndpointRouteBuilder app) =>
        app.MapGet("/api/runs/{id}/result", AnswerAsync)
            .RequireAuthorization(AccessSchemes.AnyCaller)
            .AddEndpointFilter<ProblemFilter>()
            .Answers<RunResult>("A run's status, outputs and answer: 200 after success, 202 while it is active, otherwise 500. "
                + "With `Prefer: wait=SECONDS`, it waits for the end or a suspension.", 404)
            .Produces<RunResult>(StatusCodes.Status202Accepted)
            .Produces<RunResult>(StatusCodes.Status500InternalServerError);

    private static async Task<IResult> AnswerAsync(string id, HttpContext context, RunResultReader results, WaitingCallers callers)
    {
        var (result, _) = await results.ReadAsync(id, context.RequestAborted);
        if (!context.User.MayCall(result.Definition, AccessRole.Viewer))
            return Results.Problem(context.User.Refusal(AccessRole.Viewer), statusCode: StatusCodes.Status403Forbidden);

        if (PreferredWait.Of(context.Request) is { } longest)
        {
            if ((callers.Enter(context) ?? await callers.WaitAsync(context, new([id], longest))) is { } refusal)
                return refusal;
            (result, _) = await results.ReadAsync(id, context.RequestAborted);
        }

        return Results.Json(result, statusCode: result.StatusCode);
    }
}
