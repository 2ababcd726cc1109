using System.ComponentModel;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Apply;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

internal static class ApplyPlanEndpoint
{
    public static void MapApplyPlan(this IEndpointRouteBuilder api) =>
        api.MapPost("/clusters/{name}/apply-plan", AnswerAsync).Audited("Plan a cluster", AccessRole.Operator).ForPlans()
            .Answers<ApplyPlan>(
                "The runs that make a cluster equal to a spec, and one plan of them all. Changes nothing.", 400, 409);

    private static async Task<ApplyPlan> AnswerAsync(string name, ApplyPlanRequest body, HttpContext context)
    {
        context.Concerns(name);
        if (body.AdoptDefaults || body.StartEmpty)
            throw new RequestRefusedException("", "Only the spec counts here. adoptDefaults and startEmpty belong to a bootstrap.");

        var input = RunInput.Of(name, (ApplyOperation.Spec, body.ToYaml()));
        if (body.Plan is not null)
            input.Values[ApplyOperation.Plan.Name] = body.Plan;

        var scope = new OperationScope(context.RequestServices, input, context.RequestAborted)
        {
            IsAdmin = context.User.IsAtLeast(AccessRole.Admin),
        };
        var (spec, reviewed) = ApplyRequest.Of(scope);
        await scope.CheckRecordsAsync();
        if (body.StartsNext)
            await RefuseJoinAsync(scope);

        var plan = await new ApplyPlanner(scope, spec).PlanAsync();
        if (plan.Plan.Obstacles.Count > 0)
            return plan;

        reviewed?.Check(plan);
        if (body.StartsNext)
            scope.Get<RecentPlans>().Keep(scope, spec, plan);
        if (!body.Save)
            return plan;

        var lines = PlanText.Lines(plan.Plan, isVerbose: false);
        return plan with { Saved = scope.Get<PlanFiles>().Write(ReviewedPlan.Of(spec, plan), lines) };
    }

    /// <summary>The cause of a suspension may prevent a plan too, and would hide the run.</summary>
    private static async Task RefuseJoinAsync(OperationScope scope)
    {
        var same = await scope.Get<StartChecks>().SameAsync(WorkflowIds.Apply, scope.Input, scope.CancellationToken);
        if (same is not null)
            throw new AlreadyRunningException(WorkflowIds.Apply, scope.Cluster, same, WorkflowIds.Apply);
    }
}

internal sealed record ApplyPlanRequest : PlanRequest
{
    [Description("The text of a saved plan. The request is refused if that plan is outdated.")]
    public string? Plan { get; init; }

    [Description("Whether the answer includes a saved plan. A plan with a blocker is not saved.")]
    public bool Save { get; init; }

    [Description("Whether a start in the next five seconds may use this plan instead of making its own.")]
    public bool StartsNext { get; init; }
}
