using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Api;

internal static class WorkflowEndpoints
{
    public const string Take = "Restore a workflow";
    public const string Keep = "Keep an edited workflow";
    public const string Merge = "Merge a release into a workflow";

    public static void MapShippedWorkflows(this IEndpointRouteBuilder api)
    {
        api.MapGet("/workflows", ListAsync)
            .Answers<IReadOnlyList<WorkflowLine>>("The workflows that come with the program, and whether they were edited.");
        api.MapGet("/workflows/updates", (ShippedWorkflows shipped) => shipped.OfferedAsync())
            .Answers<IReadOnlyList<string>>("The edited workflows of which this release has a new version that waits for a choice.");
        api.MapGet("/workflows/{id}/difference", DifferenceAsync)
            .Answers<WorkflowDifference>("How the latest version of a workflow differs from the one that comes with the program.", 404);
        api.MapGet("/workflows/{id}/shipped", CanRestoreAsync)
            .Answers<bool>("Whether a workflow differs from the one that comes with the program, and you may restore it.");
        api.MapPost("/workflows/{id}/shipped", (string id, HttpContext context, ShippedWorkflows shipped) =>
                ChooseAsync(Take, id, context, shipped, shipped.TakeAsync))
            .AuditedWithId(Take).Does("Publishes a workflow as it comes with the program. Runs under way keep their version.", 404, 409);
        api.MapPost("/workflows/{id}/keep", (string id, HttpContext context, ShippedWorkflows shipped) =>
                ChooseAsync(Keep, id, context, shipped, shipped.KeepAsync))
            .AuditedWithId(Keep).Does("Keeps an edited workflow, and ends the notice until a release changes the workflow again.", 404);
        api.MapPost("/workflows/{id}/merge", (string id, HttpContext context, ShippedWorkflows shipped) =>
                ChooseAsync(Merge, id, context, shipped, shipped.MergeAsync))
            .AuditedWithId(Merge)
            .Does("Publishes an edited workflow with this release's changes.", 400, 404, 409);
    }

    /// <summary>For admins. The audit log names the workflow.</summary>
    public static RouteHandlerBuilder AuditedWithId(this RouteHandlerBuilder endpoint, string what) =>
        endpoint.Demand(AccessRole.Admin).WithMetadata(new AuditedAttribute(what) { Names = "id" });

    private static async Task<IReadOnlyList<WorkflowLine>> ListAsync(Release release, ShippedWorkflows shipped)
    {
        var lines = new List<WorkflowLine>();
        foreach (var workflow in release.Workflows)
            lines.Add(WorkflowLine.Of(await shipped.CompareAsync(workflow.Id)));
        return lines;
    }

    private static async Task<IResult> DifferenceAsync(string id, ClaimsPrincipal user, ShippedWorkflows shipped) =>
        shipped.Has(id) ? Results.Ok(await shipped.DifferenceAsync(id, user)) : Unknown(id);

    private static async Task<bool> CanRestoreAsync(string id, ClaimsPrincipal user, Release release, IWorkflowDefinitions definitions,
        CancellationToken cancellationToken) =>
        user.IsAtLeast(AccessRole.Admin) && release.Find(id) is { } shipped
            && !await definitions.IsPublishedAsync(shipped.Document.ToJsonString(), cancellationToken);

    private static async Task<IResult> ChooseAsync(
        string what, string id, HttpContext context, ShippedWorkflows shipped, Func<string, CancellationToken, Task> choose)
    {
        if (!shipped.Has(id))
            return Unknown(id);
        await choose(id, context.RequestAborted);
        var definitions = context.RequestServices.GetRequiredService<IWorkflowDefinitions>();
        if (await definitions.FindAsync(id, VersionOptions.Published, context.RequestAborted) is { } published)
            AuditTrail.Describe($"{what}: {DefinitionAudit.Title(published)}");
        return Results.NoContent();
    }

    private static IResult Unknown(string id) => Problems.Of(StatusCodes.Status404NotFound,
        $"No workflow '{id}' comes with the program. `masterplan workflows` lists those that do.", exitCode: ExitCodes.BadInput);
}
