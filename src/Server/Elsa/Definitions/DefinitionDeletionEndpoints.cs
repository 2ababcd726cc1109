using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Definitions;

internal static class DefinitionDeletionEndpoints
{
    private const string Bulk = "/bulk-actions/delete/workflow-definitions";

    public static void MapDefinitionDeletions(this RouteGroupBuilder admin)
    {
        admin.MapDelete("/workflow-definitions/{definitionId}",
            async (string definitionId, HttpRequest request, IWorkflowDefinitions definitions) =>
                Answer(await DeleteWorkflowsAsync([definitionId], request, definitions)));
        admin.MapDelete("/workflow-definition-versions/{id}",
            async (string id, HttpRequest request, IWorkflowDefinitions definitions) =>
                Answer(await DeleteVersionsAsync([id], request, definitions)));
        admin.MapDelete("/workflow-definitions/{definitionId}/version/{version:int}", DeleteNumberAsync);

        admin.MapPost($"{Bulk}/by-definition-id", async (HttpRequest request, IWorkflowDefinitions definitions) =>
        {
            var ids = (await Body.ReadAsync<BulkRequest>(request)).DefinitionIds;
            return ElsaJson.Json(new { Deleted = await DeleteWorkflowsAsync(ids, request, definitions) });
        });
        admin.MapPost($"{Bulk}/by-id", async (HttpRequest request, IWorkflowDefinitions definitions) =>
        {
            var ids = (await Body.ReadAsync<BulkRequest>(request)).Ids;
            return ElsaJson.Json(new { Deleted = await DeleteVersionsAsync(ids, request, definitions) });
        });
    }

    private static IResult Answer(int deleted) => deleted > 0 ? Results.NoContent() : Results.NotFound();

    private static async Task<IResult> DeleteNumberAsync(
        string definitionId, int version, HttpRequest request, IWorkflowDefinitions definitions)
    {
        await CalledWorkflows.GuardAsync(request, one => one.DefinitionId == definitionId && one.Version == version);
        return await definitions.DeleteAsync(definitionId, version) ? Results.Ok() : Results.NotFound();
    }

    private static async Task<int> DeleteWorkflowsAsync(
        IReadOnlyList<string> ids, HttpRequest request, IWorkflowDefinitions definitions)
    {
        await CalledWorkflows.GuardAsync(request, one => ids.Contains(one.DefinitionId));
        var deleted = 0;
        foreach (var id in ids)
        {
            deleted += await definitions.DeleteAsync(id) ? 1 : 0;
            await request.HttpContext.RequestServices.GetRequiredService<WorkflowSync>().ForgetAsync(id);
        }

        return deleted;
    }

    private static async Task<int> DeleteVersionsAsync(
        IReadOnlyList<string> ids, HttpRequest request, IWorkflowDefinitions definitions)
    {
        await CalledWorkflows.GuardAsync(request, one => ids.Contains(one.Id));
        var deleted = 0;
        foreach (var id in ids)
        {
            if (await definitions.FindByVersionIdAsync(id) is { } version)
                deleted += await definitions.DeleteAsync(version.DefinitionId, version.Version) ? 1 : 0;
        }

        return deleted;
    }
}
