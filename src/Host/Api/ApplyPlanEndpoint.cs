using Masterplan.Host.Clusters.Apply;

namespace Masterplan.Host.Api;

internal static class ApplyPlanEndpoint
{
    public static void MapApplyPlan(this IEndpointRouteBuilder api) =>
        api.MapPost("/clusters/{name}/apply-plan", AnswerAsync).Audited("Plan a cluster", AccessRole.Operator)
            .Answers<ApplyPlan>("The runs that make a cluster equal to a spec, and one plan of them all. Changes nothing.", 400);

    private static Task<ApplyPlan> AnswerAsync(string name, PlanRequest request, HttpContext context)
    {
        context.Concerns(name);
        if (request.AdoptDefaults || request.StartEmpty)
            throw new RequestRefusedException("", "Only the spec counts here. adoptDefaults and startEmpty belong to a bootstrap.");

        var input = new RunInput(RunInput.Of(name, (BootstrapOperation.Spec, request.ToYaml())).Values) { FollowsOtherRuns = true };
        var scope = new OperationScope(context.RequestServices, input, context.RequestAborted);
        return new ApplyPlanner(scope, context.User.IsAtLeast(AccessRole.Admin)).PlanAsync();
    }
}
