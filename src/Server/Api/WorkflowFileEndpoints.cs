using Masterplan.Operations.Access;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Api;

internal static class WorkflowFileEndpoints
{
    public static void MapWorkflowFiles(this IEndpointRouteBuilder api)
    {
        api.MapGet("/workflows/templates", () => Results.Ok(WorkflowTemplates.Read()))
            .Answers<IReadOnlyList<JsonObject>>("The definitions that Studio offers for a new workflow.");
        api.MapPost("/workflows/export", ExportAsync).Audited("Export workflows", AccessRole.Viewer)
            .Answers<IReadOnlyList<ExportedWorkflow>>("The published workflows, in a stable form for Git.");
        api.MapPost("/workflows/apply", ApplyAsync).Audited("Apply workflows")
            .AddEndpointFilter(new DefinitionAudit())
            .Answers<IReadOnlyList<WorkflowFileLine>>("Publishes all files that have changed, or none.", 400);
    }

    private static Task<IReadOnlyList<ExportedWorkflow>> ExportAsync(
        WorkflowSync sync, ClaimsPrincipal user, CancellationToken token) =>
        sync.ExportAsync(user.IsAtLeast(AccessRole.Admin), token);

    private static Task<IReadOnlyList<WorkflowFileLine>> ApplyAsync(
        ApplyFilesRequest request, WorkflowSync sync, CancellationToken token)
    {
        if (request.Files?.All(file => file is { Name: not null, Json: not null }) != true)
            throw new RequestRefusedException("files", "Expected a list of objects with 'name' and 'json'.");
        if (request.DryRun)
            AuditTrail.Describe("Check workflow files");
        return sync.ApplyAsync(request, "The folder", token);
    }
}
