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
        admin.MapPost("/workflow-definitions/import", (HttpRequest request) => ImportAsync(null, request));
        admin.MapPut("/workflow-definitions/{definitionId}/import", ImportAsync);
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

    /// <summary>
    /// A draft that cannot be published is saved all the same. An editor sends the revision on which it has worked as If-Match.
    /// After a conflict, it saves with ?keep=draft, which leaves the other draft in the history, or with ?keep=latest.
    /// With ?warnings=refuse, a version with warnings is not published.
    /// </summary>
    private static async Task<IResult> SaveAsync(HttpRequest request, IWorkflowDefinitions definitions, DefinitionModel models)
    {
        var (context, checks) = (request.HttpContext, request.HttpContext.RequestServices.GetRequiredService<VersionChecks>());
        if (DraftSaves.RearrangedBy(context) is { } unchanged)
            return await SavedAsync(unchanged, alreadyPublished: true, context);

        var body = await Body.ReadObjectAsync(request);
        var model = body["model"] as JsonObject ?? throw new RequestRefusedException("model", "The definition is missing.");
        var draft = await StoreAsync(models.DocumentOf(model, "model."), request, definitions);
        context.Response.Headers.ETag = DefinitionRevision.TagOf(draft);
        if (!References.IsTrue(body["publish"]))
            return await SavedAsync(draft, alreadyPublished: draft.IsPublished, context);

        checks.Require(draft);
        if (request.Text("warnings") == "refuse" && await checks.WarningsAsync(draft) is { Count: > 0 } warnings)
        {
            var refusal = new
            {
                Warnings = warnings.Texts(),
                Stops = checks.Stops(draft.Document),
                Steps = VersionChecks.StepsToMark(draft.Document, warnings),
            };
            return ElsaJson.Json(refusal, StatusCodes.Status400BadRequest);
        }

        return await SavedAsync(await definitions.PublishAsync(draft.DefinitionId), alreadyPublished: false, context);
    }

    private static async Task<WorkflowDefinition> StoreAsync(JsonObject document, HttpRequest request, IWorkflowDefinitions definitions)
    {
        if (request.Text("keep") == "draft")
            return await definitions.SaveAsNewAsync(document);
        if (request.Text("keep") == "latest")
        {
            await definitions.ReviseAsync(revision => revision.StoreBesideAsync(document));
            return (await definitions.FindAsync($"{document["definitionId"]}"))!;
        }

        return DefinitionRevision.Of(request) is { } revision
            ? await definitions.SaveEditAsync(document, revision)
            : await definitions.SaveAsync(document);
    }

    private static async Task<IResult> ImportAsync(string? definitionId, HttpRequest request)
    {
        var (context, services) = (request.HttpContext, request.HttpContext.RequestServices);
        var model = await Body.ReadObjectAsync(request);
        if (definitionId is not null)
            model["definitionId"] = definitionId;
        var isNew = References.Text(model["definitionId"]) is not { Length: > 0 };

        var models = services.GetRequiredService<DefinitionModel>();
        var saved = await services.GetRequiredService<IWorkflowDefinitions>().SaveAsNewAsync(models.DocumentOf(model, ""));
        context.Response.Headers.ETag = DefinitionRevision.TagOf(saved);
        return ElsaJson.Json(models.Of(saved, context.User), isNew ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }

    private static async Task<IResult> ImportFilesAsync(IFormFileCollection files, IWorkflowDefinitions definitions, DefinitionModel models)
    {
        foreach (var file in files)
        {
            using var content = new MemoryStream();
            await file.CopyToAsync(content);
            var text = UserText.Read(content.ToArray());
            var model = References.Parse(text) ?? throw new RequestRefusedException(file.FileName, "This is not a JSON object in UTF-8.");
            if (UserText.FaultOf(model, text) is { } undecodable)
                throw new RequestRefusedException(file.FileName, undecodable);

            await definitions.SaveAsNewAsync(models.DocumentOf(model, $"{file.FileName}: "));
        }

        return ElsaJson.Json(new { files.Count });
    }

    private static async Task<IResult> PublishAsync(
        string definitionId, IWorkflowDefinitions definitions, VersionChecks checks, HttpContext context)
    {
        if (await definitions.FindAsync(definitionId, cancellationToken: context.RequestAborted) is not { } latest)
            return Results.NotFound();

        checks.Require(latest);
        return await SavedAsync(await definitions.PublishAsync(definitionId, context.RequestAborted), latest.IsPublished, context);
    }

    private static async Task<IResult> SavedAsync(WorkflowDefinition definition, bool alreadyPublished, HttpContext context)
    {
        var (services, isPublished) = (context.RequestServices, definition.IsPublished);
        var checks = services.GetRequiredService<VersionChecks>();
        var leftBehind = isPublished ? await checks.LeftBehindAsync(definition.DefinitionId) : [];
        if (DraftSaves.RearrangedBy(context) is null)
            context.Response.Headers.ETag = DefinitionRevision.TagOf(definition);

        return ElsaJson.Json(new
        {
            WorkflowDefinition = services.GetRequiredService<DefinitionModel>().Of(definition, context.User),
            AlreadyPublished = alreadyPublished,
            ConsumingWorkflowCount = Updated(definition.Consumers).Count(),
            ValidationErrors = Array.Empty<object>(),
            Warnings = isPublished ? [.. (await checks.WarningsAsync(definition)).Texts(), .. leftBehind] : Array.Empty<string>(),
            Stops = isPublished ? checks.Stops(definition.Document) : [],
        });
    }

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

    /// <summary>Callers return to the earlier version at once. A workflow that is not published only gets a draft.</summary>
    private static async Task<IResult> RevertAsync(string definitionId, int version, HttpResponse response,
        IWorkflowDefinitions definitions, IDefinitionCatalog catalog, VersionChecks checks, CancellationToken cancellationToken)
    {
        var isLive = await definitions.FindAsync(definitionId, VersionOptions.Published, cancellationToken) is not null;
        var earlier = await definitions.FindAsync(definitionId, VersionOptions.Number(version), cancellationToken);

        // The history also has drafts, which nothing has checked.
        if (isLive && earlier is not null)
            checks.Require(earlier);

        var draft = await definitions.RevertAsync(definitionId, version, cancellationToken);
        if (isLive)
            await definitions.PublishAsync(definitionId, CancellationToken.None);

        response.Headers.Location = $"/elsa/api/workflow-definitions/by-id/{draft.Id}";
        var summary = await catalog.ListAsync(new DefinitionFilter { Ids = [draft.Id] }, cancellationToken);
        return ElsaJson.Json(DefinitionListEndpoints.Summary(summary.Items[0], links: null), StatusCodes.Status201Created);
    }

    private static async Task<IResult> PublishManyAsync(HttpRequest request,
        IWorkflowDefinitions definitions, VersionChecks checks, CancellationToken cancellationToken)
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
                checks.Require(latest);
                var published = await definitions.PublishAsync(id, cancellationToken);
                consumers.AddRange(published.Consumers);
                List<string> found = [.. (await checks.WarningsAsync(published)).Texts(), .. await checks.LeftBehindAsync(id)];
                if (found.Count > 0)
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
