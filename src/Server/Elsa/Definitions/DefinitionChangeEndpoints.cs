using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Elsa.Definitions;

internal static class DefinitionChangeEndpoints
{
    public static void MapDefinitionChanges(this IEndpointRouteBuilder api)
    {
        var admin = api.MapHostChanges().Demand(AccessRole.Admin).AddEndpointFilter(new DefinitionAudit());
        var drafts = new DraftSaves();
        admin.MapPost("/workflow-definitions", SaveAsync).WithMetadata(drafts).AddEndpointFilter(drafts);
        admin.MapPost("/workflow-definitions/import",
            (HttpRequest request, DefinitionModel models, ClaimsPrincipal user) => ImportAsync(null, request, models, user));
        admin.MapPut("/workflow-definitions/{definitionId}/import", (string definitionId,
            HttpRequest request, DefinitionModel models, ClaimsPrincipal user) => ImportAsync(definitionId, request, models, user));
        admin.MapPost("/workflow-definitions/import-files", ImportFilesAsync).DisableAntiforgery();
        admin.MapPost("/workflow-definitions/{definitionId}/publish", PublishAsync);
        admin.MapPost("/workflow-definitions/{definitionId}/retract", RetractAsync);
        admin.MapPost("/workflow-definitions/{definitionId}/revert/{version:int}", RevertAsync);
        admin.MapPost("/workflow-definitions/{definitionId}/update-references", UpdateConsumersAsync);
        admin.MapPost("/bulk-actions/publish/workflow-definitions/by-definition-ids", PublishManyAsync);
        admin.MapPost("/bulk-actions/retract/workflow-definitions/by-definition-ids", RetractManyAsync);
        admin.MapPost("/actions/workflow-definitions/reload", () => Results.Ok());
        admin.MapPost("/actions/workflow-definitions/refresh", RefreshAsync);
        admin.MapDefinitionDeletions();
    }

    private static async Task<IResult> SaveAsync(HttpRequest request, DefinitionModel models, ClaimsPrincipal user)
    {
        if (DraftSaves.RearrangedBy(request.HttpContext) is { } unchanged)
            return await SavedAsync(unchanged, alreadyPublished: true, models, user);

        var body = await Body.ReadObjectAsync(request);
        var model = body["model"] as JsonObject ?? throw new RequestRefusedException("model", "The definition is missing.");
        var publishes = References.IsTrue(body["publish"]);
        return await SavedAsync(await models.SaveAsync(model, "model.", publishes), alreadyPublished: false, models, user);
    }

    private static async Task<IResult> ImportAsync(string? definitionId, HttpRequest request, DefinitionModel models, ClaimsPrincipal user)
    {
        var model = await Body.ReadObjectAsync(request);
        if (definitionId is not null)
            model["definitionId"] = definitionId;
        var isNew = References.Text(model["definitionId"]) is not { Length: > 0 };
        var saved = await models.SaveAsync(model, "", publishes: false);
        return ElsaJson.Json(models.Of(saved, user), isNew ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }

    private static async Task<IResult> ImportFilesAsync(IFormFileCollection files, DefinitionModel models)
    {
        foreach (var file in files)
        {
            using var content = new MemoryStream();
            await file.CopyToAsync(content);
            var text = UserText.Read(content.ToArray());
            var model = References.Parse(text) ?? throw new RequestRefusedException(file.FileName, "This is not a JSON object in UTF-8.");
            if (UserText.FaultOf(model, text) is { } undecodable)
                throw new RequestRefusedException(file.FileName, undecodable);

            await models.SaveAsync(model, $"{file.FileName}: ", publishes: false);
        }

        return ElsaJson.Json(new { files.Count });
    }

    private static async Task<IResult> PublishAsync(string definitionId, IWorkflowDefinitions definitions, DefinitionModel models,
        ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        if (await definitions.FindAsync(definitionId, cancellationToken: cancellationToken) is not { } latest)
            return Results.NotFound();
        return await SavedAsync(await definitions.PublishAsync(definitionId, cancellationToken), latest.IsPublished, models, user);
    }

    private static async Task<IResult> SavedAsync(WorkflowDefinition definition, bool alreadyPublished, DefinitionModel models,
        ClaimsPrincipal user) => ElsaJson.Json(new
        {
            WorkflowDefinition = models.Of(definition, user),
            AlreadyPublished = alreadyPublished,
            ConsumingWorkflowCount = Updated(definition.Consumers).Count(),
            ValidationErrors = Array.Empty<object>(),
            Warnings = definition.IsPublished ? await models.WarningsAsync(definition) : [],
            Stops = definition.IsPublished ? models.Stops(definition.Document) : [],
        });

    private static IEnumerable<string> Updated(IEnumerable<ConsumerUpdate> consumers) =>
        consumers.Where(consumer => consumer.Faults.Count == 0).Select(consumer => consumer.DefinitionId);

    private static async Task<IResult> UpdateConsumersAsync(
        string definitionId, IWorkflowDefinitions definitions, CancellationToken cancellationToken)
    {
        if (await definitions.FindAsync(definitionId, cancellationToken: cancellationToken) is null)
            return Results.NotFound();
        var isPublished = await definitions.FindAsync(definitionId, VersionOptions.Published, cancellationToken) is not null;
        return ElsaJson.Json(new
        {
            AffectedWorkflows = Updated(isPublished ? await definitions.UpdateConsumersAsync(definitionId, cancellationToken) : []),
        });
    }

    private static async Task<IResult> RetractAsync(string definitionId, IWorkflowDefinitions definitions, DefinitionModel models,
        HttpRequest request, ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        if (await definitions.FindAsync(definitionId, cancellationToken: cancellationToken) is null)
            return Results.NotFound();
        if (await definitions.FindAsync(definitionId, VersionOptions.Published, cancellationToken) is null)
            throw new RequestRefusedException(RequestRefusedException.General, $"The definition '{definitionId}' is not published.");
        await CalledWorkflows.GuardAsync(request, one => one.DefinitionId == definitionId);
        await definitions.RetractAsync(definitionId, cancellationToken);
        return ElsaJson.Json(models.Of((await definitions.FindAsync(definitionId, cancellationToken: cancellationToken))!, user));
    }

    private static async Task<IResult> RevertAsync(string definitionId, int version, HttpResponse response,
        IWorkflowDefinitions definitions, IDefinitionCatalog catalog, CancellationToken cancellationToken)
    {
        var draft = await definitions.RevertAsync(definitionId, version, cancellationToken);
        response.Headers.Location = $"/elsa/api/workflow-definitions/by-id/{draft.Id}";
        var summary = await catalog.ListAsync(new DefinitionFilter { Ids = [draft.Id] }, cancellationToken);
        return ElsaJson.Json(DefinitionListEndpoints.Summary(summary.Items[0], links: null), StatusCodes.Status201Created);
    }

    private static async Task<IResult> PublishManyAsync(HttpRequest request,
        IWorkflowDefinitions definitions, DefinitionModel models, CancellationToken cancellationToken)
    {
        List<string> done = [], already = [], notFound = [], failed = [];
        var warnings = new Dictionary<string, IReadOnlyList<string>>();
        var consumers = new List<ConsumerUpdate>();
        foreach (var id in (await Body.ReadAsync<BulkRequest>(request)).DefinitionIds)
            try
            {
                var latest = await definitions.FindAsync(id, cancellationToken: cancellationToken);
                (latest is null ? notFound : latest.IsPublished ? already : done).Add(id);
                if (latest is not { IsPublished: false })
                    continue;
                var published = await definitions.PublishAsync(id, cancellationToken);
                consumers.AddRange(published.Consumers);
                if (await models.WarningsAsync(published) is { Count: > 0 } found)
                    warnings[id] = found;
            }
            catch (DefinitionException exception)
            {
                done.Remove(id);
                failed.Add(id);
                warnings[id] = [.. exception.Faults.Select(fault => fault.ToString())];
            }

        foreach (var left in consumers.Where(consumer => consumer.Faults.Count > 0))
            warnings[left.DefinitionId] = [.. left.Faults.Select(fault => fault.ToString())];
        return ElsaJson.Json(new
        {
            Published = done,
            AlreadyPublished = already,
            NotFound = notFound,
            Skipped = Array.Empty<string>(),
            UpdatedConsumers = Updated(consumers).Distinct(),
            Failed = failed,
            Warnings = warnings,
        });
    }

    private static async Task<IResult> RetractManyAsync(
        HttpRequest request, IWorkflowDefinitions definitions, CancellationToken cancellationToken)
    {
        List<string> done = [], already = [], notFound = [];
        var ids = (await Body.ReadAsync<BulkRequest>(request)).DefinitionIds;
        await CalledWorkflows.GuardAsync(request, one => ids.Contains(one.DefinitionId));
        foreach (var id in ids)
            if (await definitions.FindAsync(id, VersionOptions.Published, cancellationToken) is not null)
            {
                await definitions.RetractAsync(id, cancellationToken);
                done.Add(id);
            }
            else
                (await definitions.FindAsync(id, cancellationToken: cancellationToken) is null ? notFound : already).Add(id);

        return ElsaJson.Json(new
        {
            Retracted = done, AlreadyRetracted = already, Skipped = Array.Empty<string>(), NotPublished = Array.Empty<string>(),
            NotFound = notFound,
        });
    }

    /// <summary>Nothing is cached. The answer lists the definitions that exist.</summary>
    private static async Task<IResult> RefreshAsync(HttpRequest request, IDefinitionCatalog catalog, CancellationToken cancellationToken)
    {
        var asked = (await Body.ReadAsync<BulkRequest>(request)).DefinitionIds;
        var published = await catalog.ListAsync(new DefinitionFilter { Version = VersionOptions.Published, DefinitionIds = asked },
            cancellationToken);
        var refreshed = published.Items.Select(definition => definition.DefinitionId).ToList();
        return ElsaJson.Json(new { Refreshed = refreshed, NotFound = asked.Except(refreshed) });
    }
}

internal sealed record BulkRequest
{
    public IReadOnlyList<string> DefinitionIds { get; init => field = value ?? []; } = [];

    public IReadOnlyList<string> Ids { get; init => field = value ?? []; } = [];
}
