using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Definitions;

internal static class DefinitionDocumentEndpoints
{
    public const string Schema = "https://elsaworkflows.io/schemas/workflow-definition/v3.0.0/schema.json";

    public static void MapDefinitionDocuments(this IEndpointRouteBuilder api)
    {
        api.MapGet("/workflow-definitions/{definitionId}", FindAsync);
        api.MapGet("/workflow-definitions/by-definition-id/{definitionId}", FindAsync);
        api.MapGet("/workflow-definitions/by-id/{id}",
            async (string id, ClaimsPrincipal user, IWorkflowDefinitions definitions, DefinitionModel model, CancellationToken token) =>
            await definitions.FindByVersionIdAsync(id, token) is { } found ? ElsaJson.Json(model.Of(found, user)) : Results.NotFound());
        api.MapGet("/workflow-definitions/many-by-id",
            async (HttpRequest request, ClaimsPrincipal user, IDefinitionCatalog catalog, DefinitionModel model, CancellationToken token) =>
            ElsaJson.List([.. (await catalog.LoadAsync(request.Texts("ids"), token)).Select(definition => model.Of(definition, user))]));
        api.MapMethods("/workflow-definitions/{definitionId}/export", [HttpMethods.Get, HttpMethods.Post], ExportAsync);
        api.MapPost("/bulk-actions/export/workflow-definitions", ExportManyAsync);
    }

    private static async Task<IResult> FindAsync(string definitionId, HttpRequest request, ClaimsPrincipal user,
        IWorkflowDefinitions definitions, DefinitionModel model, CancellationToken cancellationToken)
    {
        if (await definitions.FindAsync(definitionId, Versions.Of(request, VersionOptions.Latest), cancellationToken) is not { } found)
            return Results.NotFound();

        request.HttpContext.Response.Headers.ETag = DefinitionRevision.TagOf(found);
        return ElsaJson.Json(model.Of(found, user));
    }

    private static async Task<IResult> ExportAsync(string definitionId, HttpRequest request, IWorkflowDefinitions definitions,
        CancellationToken cancellationToken)
    {
        var asked = HttpMethods.IsPost(request.Method) ? (await Body.ReadAsync<ExportRequest>(request)).VersionOptions
            : request.Text(Versions.Member);
        return await definitions.FindAsync(definitionId, Versions.Of(asked, VersionOptions.Latest), cancellationToken) is { } found
            ? Results.File(FileOf(found, request), "application/octet-stream", $"{StemOf(found)}.json")
            : Results.NotFound();
    }

    private static async Task<IResult> ExportManyAsync(HttpRequest request, IDefinitionCatalog catalog, CancellationToken cancellationToken)
    {
        var asked = await Body.ReadAsync<ExportRequest>(request);
        var found = await catalog.LoadAsync(asked.Ids ?? [], cancellationToken);
        var names = new FileNames([]);
        return ElsaJson.Zip([.. found.Select(one => (names.Take(StemOf(one)), FileOf(one, request)))], "workflow-definitions.zip");
    }

    private static byte[] FileOf(WorkflowDefinition definition, HttpRequest request)
    {
        var document = (JsonObject)request.HttpContext.User.Shown(definition.Document).DeepClone();
        document.Remove("$schema");
        document.Insert(0, "$schema", Schema);
        return Encoding.UTF8.GetBytes(document.ToJsonString(RuntimeJson.Indented));
    }

    private static string StemOf(WorkflowDefinition definition) =>
        $"{ReadableName.Of(definition.DefinitionId, definition.Name)}-{definition.Version}";

    private sealed record ExportRequest(string? VersionOptions, IReadOnlyList<string>? Ids);
}

internal static class Versions
{
    public const string Member = "versionOptions";

    public static VersionOptions Of(HttpRequest request, VersionOptions otherwise) => Of(request.Text(Member), otherwise);

    public static VersionOptions Of(string? text, VersionOptions otherwise)
    {
        if (string.IsNullOrEmpty(text))
            return otherwise;
        return VersionOptions.TryParse(text, out var options)
            ? options
            : throw new RequestRefusedException(Member,
                $"'{text}' is neither a number nor one of Latest, Published, LatestOrPublished, LatestAndPublished, Draft, AllVersions.");
    }
}
