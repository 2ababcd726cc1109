using System.ComponentModel;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Steering;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

/// <summary>Previews an operation. The body has the inputs that its start would get.</summary>
internal static class DryRunEndpoint
{
    public static void MapDryRun(this IEndpointRouteBuilder api) =>
        api.MapPost("/clusters/{name}/dry-run/{workflow}", AnswerAsync).Audited("Plan an operation", AccessRole.Operator).ForPlans()
            .Answers<RunPreview>("What a run with these inputs would do. Checks them as a start does. Changes nothing.", 400);

    private static async Task<IResult> AnswerAsync(
        string name,
        [Description("The id of an operation's workflow, as cluster-upgrade.")] string workflow,
        JsonObject inputs,
        HttpContext context)
    {
        context.Concerns(name);
        var (services, token) = (context.RequestServices, context.RequestAborted);
        var operation = Operation.Find(workflow)
            ?? throw new RequestRefusedException("workflow", $"'{workflow}' is none of {string.Join(", ", Operation.Ids)}.");

        var declared = await services.GetRequiredService<WorkflowWalk>().InputsOfAsync(operation, token);
        var input = RunInputReader.Read(operation, declared, inputs, name);
        await services.GetRequiredService<StartChecks>().CheckAloneAsync(operation, input, context.User.IsAtLeast(AccessRole.Admin), token);
        return Results.Ok<object>(await services.GetRequiredService<RunPreviews>().ReadAsync(operation, input, token));
    }
}
