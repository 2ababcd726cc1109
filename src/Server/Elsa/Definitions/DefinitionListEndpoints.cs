using Masterplan.Operations.Access;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Definitions;

internal static class DefinitionListEndpoints
{
    public static void MapDefinitionLists(this IEndpointRouteBuilder api)
    {
        api.MapGet("/workflow-definitions", ListAsync);
        api.MapGet("/workflow-definitions/query/count",
            async (IDefinitionCatalog catalog, CancellationToken token) => ElsaJson.Json(new { Count = await catalog.CountAsync(token) }));
        api.MapGet("/workflow-definitions/validation/is-name-unique", IsNameUniqueAsync);
        api.MapGet("/workflow-definitions/{definitionId}/versions", VersionsAsync);
        api.MapGet("/workflow-definitions/{definitionId}/consumers", ConsumersAsync);
    }

    private static async Task<IResult> ConsumersAsync(string definitionId, IWorkflowDefinitions definitions, IDefinitionCatalog catalog,
        CancellationToken cancellationToken)
    {
        if (await definitions.FindAsync(definitionId, cancellationToken: cancellationToken) is null)
            return Results.NotFound();
        List<string> found = [definitionId];
        for (var i = 0; i < found.Count; i++)
            found = [.. found.Union(await catalog.ConsumersAsync(found[i], cancellationToken))];
        return ElsaJson.Json(new { ConsumingWorkflowDefinitionIds = found[1..] });
    }

    private static async Task<IResult> ListAsync(HttpRequest request, ClaimsPrincipal user, IDefinitionCatalog catalog,
        Release release, CancellationToken cancellationToken)
    {
        var (skip, take) = request.Page();
        var ids = request.Texts("ids");
        var filter = new DefinitionFilter
        {
            Version = Versions.Of(request,
                ids.Count > 0 || request.Query.ContainsKey(Versions.Member) ? VersionOptions.All : VersionOptions.Latest),
            Ids = ids,
            DefinitionIds = request.Texts("definitionIds"),
            SearchTerm = request.Text("searchTerm"),
            OrderBy = request.Choice<DefinitionOrder>("orderBy") ?? DefinitionOrder.Name,
            Descending = request.Choice<OrderDirection>("orderDirection") == OrderDirection.Descending,
            Skip = skip,
            Take = take,
        };
        var definitions = request.Choice<DefinitionKind>("kind") is { } kind
            ? await catalog.ListAsync(filter, kind, release, cancellationToken)
            : await catalog.ListAsync(filter, cancellationToken);
        return ElsaJson.Json(new
        {
            Items = definitions.Items.Select(definition => Summary(definition, DefinitionLinks.One(user, definition.DefinitionId))),
            definitions.TotalCount, Links = DefinitionLinks.List(user),
        });
    }

    public static JsonObject Summary(DefinitionSummary definition, List<Link>? links) => ElsaJson.Of(
        definition, ("links", JsonSerializer.SerializeToNode(links, ElsaJson.Options)), ("isMaterializerAvailable", true),
        ("materializerName", "Json"));

    private static async Task<IResult> VersionsAsync(string definitionId, IWorkflowDefinitions definitions, DefinitionModel model,
        CancellationToken cancellationToken)
    {
        var versions = (await definitions.VersionsAsync(definitionId, cancellationToken)).Select(model.Of);
        return ElsaJson.Json(versions.Select(version =>
            ElsaJson.Of(version, ("materializerName", "Json"), ("stringData", version["root"]!.ToJsonString(ElsaJson.Options)))));
    }

    private static async Task<IResult> IsNameUniqueAsync(
        HttpRequest request, IDefinitionCatalog catalog, CancellationToken cancellationToken)
    {
        var name = request.Text("name") ?? throw new RequestRefusedException("name", "The query parameter 'name' is missing.");
        return ElsaJson.Json(new { IsUnique = await catalog.IsNameFreeAsync(name, request.Text("definitionId"), cancellationToken) });
    }
}

/// <summary>Studio reads only the names: without <c>publish</c> a definition is read-only, without <c>bulk-publish</c> a list is.</summary>
internal static class DefinitionLinks
{
    private static readonly (string Rel, string Method, string Path, AccessRole Role)[] OfOne =
    [
        ("self", "GET", "/workflow-definitions/{id}", AccessRole.Viewer),
        ("self", "GET", "/workflow-definitions/by-definition-id/{id}", AccessRole.Viewer),
        ("versions", "GET", "/workflow-definitions/{id}/versions", AccessRole.Viewer),
        ("export", "POST", "/workflow-definitions/{id}/export", AccessRole.Viewer),
        ("execute", "POST", "/workflow-definitions/{id}/execute", AccessRole.Operator),
        ("dispatch", "POST", "/workflow-definitions/{id}/dispatch", AccessRole.Operator),
        ("bulk-dispatch", "POST", "/workflow-definitions/{id}/bulk-dispatch", AccessRole.Operator),
        ("publish", "POST", "/workflow-definitions/{id}/publish", AccessRole.Admin),
        ("retract", "POST", "/workflow-definitions/{id}/retract", AccessRole.Admin),
        ("delete", "DELETE", "/workflow-definitions/{id}", AccessRole.Admin),
        ("import", "PUT", "/workflow-definitions/{id}/import", AccessRole.Admin),
        ("update-references", "POST", "/workflow-definitions/{id}/update-references", AccessRole.Admin),
    ];

    private static readonly (string Rel, string Method, string Path, AccessRole Role)[] OfList =
    [
        ("self", "GET", "/workflow-definitions", AccessRole.Viewer),
        ("is-name-unique", "GET", "/workflow-definitions/validation/is-name-unique", AccessRole.Viewer),
        ("count", "GET", "/workflow-definitions/query/count", AccessRole.Viewer),
        ("many-by-id", "GET", "/workflow-definitions/many-by-id", AccessRole.Viewer),
        ("create", "POST", "/workflow-definitions", AccessRole.Admin),
        ("import", "POST", "/workflow-definitions/import", AccessRole.Admin),
        ("import-files", "POST", "/workflow-definitions/import-files", AccessRole.Admin),
        ("bulk-publish", "POST", "/bulk-actions/publish/workflow-definitions/by-definition-ids", AccessRole.Admin),
        ("bulk-retract", "POST", "/bulk-actions/retract/workflow-definitions/by-definition-ids", AccessRole.Admin),
        ("bulk-delete-by-definition-id", "POST", "/bulk-actions/delete/workflow-definitions/by-definition-id", AccessRole.Admin),
        ("bulk-delete-by-id", "POST", "/bulk-actions/delete/workflow-definitions/by-id", AccessRole.Admin),
    ];

    public static List<Link> One(ClaimsPrincipal user, string definitionId) => Of(OfOne, user, Uri.EscapeDataString(definitionId));

    public static List<Link> List(ClaimsPrincipal user) => Of(OfList, user, "");

    private static List<Link> Of((string Rel, string Method, string Path, AccessRole Role)[] all, ClaimsPrincipal user, string id) =>
        [.. all.Where(link => user.IsAtLeast(link.Role))
            .Select(link => new Link(link.Path.Replace("{id}", id, StringComparison.Ordinal), link.Rel, link.Method))];
}

internal sealed record Link(string Href, string Rel, string Method);
