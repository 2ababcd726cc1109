using System.ComponentModel;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Schedules;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

internal static class ScheduleEndpoints
{
    public static void MapSchedules(this IEndpointRouteBuilder api)
    {
        api.MapGet("/schedules", (ScheduleBoard board, CancellationToken token) => board.ListAsync(token))
            .Answers<IReadOnlyList<ScheduleLine>>("The schedules of all published workflows, each with its last run and its next time.");
        api.MapPost("/schedules/{id}/pause", PauseAsync)
            .Audited("Pause a schedule", AccessRole.Operator)
            .Answers<ScheduleLine>("Lets a schedule start no runs until it is resumed. Active runs continue.", 400, 404);
        api.MapPost("/schedules/{id}/resume", ResumeAsync)
            .Audited("Resume a schedule", AccessRole.Operator)
            .Answers<ScheduleLine>("Lets a paused schedule start runs again, from its next time.", 400, 404);
        api.MapPost("/schedules/{id}/dry-run", (string id, SchedulePlans plans, CancellationToken token) => plans.ReadAsync(id, token))
            .Audited("Plan a schedule", AccessRole.Operator).ForPlans()
            .Answers<SchedulePlan>("What a run of the schedule would do now. Changes nothing.", 400, 404);
        api.MapPost("/schedules/{id}/run", RunAsync)
            .Audited("Run a schedule now", AccessRole.Operator)
            .WithSummary("Starts a run as the schedule does, even if it is paused. Its next time stays.")
            .Produces<StartedRun>(StatusCodes.Status202Accepted)
            .Refuses(400, 404, 409);
    }

    private static Task<ScheduleLine> PauseAsync(string id, ScheduleBoard board, CancellationToken cancellationToken) =>
        board.SetPausedAsync(id, isPaused: true, cancellationToken);

    private static Task<ScheduleLine> ResumeAsync(string id, ScheduleBoard board, CancellationToken cancellationToken) =>
        board.SetPausedAsync(id, isPaused: false, cancellationToken);

    private static async Task<IResult> RunAsync(
        string id,
        [Description(Answer.AboutPlanParameter)] string? acceptedLosses,
        [Description("true accepts all losses.")] bool? acceptLosses,
        HttpContext context,
        SchedulePlans plans)
    {
        var run = await plans.RunAsync(context.Steerer(), id, new(acceptLosses == true, acceptedLosses), context.RequestAborted);
        context.Concerns(null, run);
        var links = RunLinks.Of(run);
        return Results.Accepted(links.Run, new StartedRun(run, links));
    }
}

internal sealed record StartedRun(string Run, RunLinks Links);
