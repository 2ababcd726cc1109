using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Operations.Access;
using Masterplan.Operations.Schedules;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Server.SignIn;
using Microsoft.AspNetCore.Authorization;

namespace Masterplan.Server.Api;

/// <summary>
/// Keeps limited operators from other clusters. A route for operators names its subject in its path, or checks its body itself.
/// Any other one is refused, so a new route is closed to them until somebody opens it.
/// </summary>
internal static class ClusterGuard
{
    /// <summary>The answer to a browser is the page that <paramref name="page"/> makes of the message.</summary>
    public static void UseClusterGuard(this IApplicationBuilder app, Func<string, IResult> page) => app.Use(async (context, next) =>
    {
        try
        {
            if (Caller.Current is { Clusters: not null } && context.GetEndpoint() is RouteEndpoint route && IsGuarded(route))
                await CheckAsync(route.RoutePattern.RawText!, context);
            await next(context);
        }
        catch (ForbiddenException refused) when (!context.Response.HasStarted)
        {
            var answer = AccessSchemes.IsOfProgram(context.Request) ? Problems.Of(refused)! : page(refused.Message);
            await answer.ExecuteAsync(context);
        }
    });

    private static bool IsGuarded(RouteEndpoint route) =>
        route.Metadata.GetMetadata<ChecksClustersAttribute>() is null
        && route.Metadata.GetOrderedMetadata<IAuthorizeData>().Any(demand => demand.Policy == nameof(AccessRole.Operator));

    private static async Task CheckAsync(string pattern, HttpContext context)
    {
        var token = context.RequestAborted;
        var run = Value("/runs/{id}") ?? Value("/workflow-instances/{id}");
        if (Value("/tasks/{taskId}") is { } task)
            run = await Get<IEntryPoints>().BookmarkRunAsync(task, token) ?? "";

        if (run is not null)
        {
            context.Concerns(null, run);
            await Get<RunAccess>().RequireAsync(run, token);
            return;
        }

        var cluster = Value("/clusters/{name}");
        if (Value("/approvals/{id}") is { } approval)
            cluster = (await Get<ApprovalBook>().ListAsync(null, token)).FirstOrDefault(one => one.Id == approval)?.Cluster;
        if (Value("/schedules/{id}") is { } schedule)
            cluster = (await Get<ScheduleBoard>().FindTriggerAsync(schedule, token))?.Plan.Name;

        context.Concerns(cluster);
        Caller.Require(cluster ?? "");

        T Get<T>() where T : notnull => context.RequestServices.GetRequiredService<T>();

        string? Value(string part) =>
            pattern.Contains(part, StringComparison.Ordinal) ? (string?)context.GetRouteValue(part.Split('{', '}')[1]) : null;
    }
}
