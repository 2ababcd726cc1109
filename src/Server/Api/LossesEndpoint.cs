using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Steering;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;
using Microsoft.OpenApi;

namespace Masterplan.Server.Api;

/// <summary>Lists the losses of an operation. The query has the inputs that its workflow would get.</summary>
internal static class LossesEndpoint
{
    private const string Workflow = "workflow";

    private static IEnumerable<Operation> Destructive =>
        Operation.All.Where(operation => operation.Consent is Consent.Losses or Consent.LossesByName);

    private static string Ids => string.Join(", ", Destructive.Select(operation => operation.Id));

    public static void MapLosses(this RouteGroupBuilder cluster) =>
        cluster.MapGet("/losses", AnswerAsync).Demand(AccessRole.Operator).ForPlans()
            .Answers<IReadOnlyList<string>>("What a run would destroy. Checks the input as a start does. Changes nothing.", 400, 404, 409)
            .AddOpenApiOperationTransformer((route, _, _) =>
            {
                route.Parameters = [.. route.Parameters ?? [], .. Parameters()];
                return Task.CompletedTask;
            });

    private static async Task<IReadOnlyList<string>> AnswerAsync(string name, HttpContext context, StartChecks runs, RunPreviews previews)
    {
        var query = context.Request.Query;
        var operation = Destructive.FirstOrDefault(one => one.Id == query[Workflow])
            ?? throw new RequestRefusedException(Workflow, $"'{query[Workflow]}' is none of {Ids}.");
        var values = operation.Inputs.Select(one => (one, (object?)((string?)query[one.Path] ?? one.Default)));
        var input = RunInput.Of(name, values);
        await runs.CheckAsync(
            operation.Id, input, context.User.IsAtLeast(AccessRole.Admin), context.RequestAborted);
        return (await previews.ReadAsync(operation, input, context.RequestAborted)).Losses;
    }

    private static IEnumerable<OpenApiParameter> Parameters()
    {
        yield return Parameter(Workflow, $"One of {Ids}.");
        var uses = Destructive.SelectMany(operation => operation.Inputs, (operation, input) => (input.Path, operation.Id));
        foreach (var input in uses.GroupBy(use => use.Path, use => use.Id, StringComparer.Ordinal))
            yield return Parameter(input.Key, $"The input of {string.Join(" and ", input)}.");
    }

    private static OpenApiParameter Parameter(string name, string description) => new()
    {
        Name = name,
        In = ParameterLocation.Query,
        Description = description,
        Schema = new OpenApiSchema { Type = JsonSchemaType.String },
    };
}
