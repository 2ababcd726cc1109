using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Kubernetes.Patches;

namespace Masterplan.Rehearsal.Kubernetes.Http;

internal sealed class ResourceHandler(ApiServer server)
{
    private readonly Subresources _subresources = new(server);
    private readonly Watches _watches = new(server);

    private ApiCluster Cluster => server.Cluster;

    public async Task Serve(HttpContext context, RequestInfo info, UserInfo user)
    {
        if (info.Type(Cluster.Types) is not { } type || type.SinceMinor > server.Minor)
            throw ApiException.UnknownResource();
        var scope = type.IsNamespaced ? info.Scope : "";
        if (type.GroupResource == "secrets" && (!server.CanDecrypt || LacksKey(type, info)))
            throw new ApiException(500, "InternalError", "Internal error occurred: output array was not large enough for encryption");
        if (type.IsCustom)
            RequireConversion(type, scope, info.Verb);
        if (type.IsMetrics)
            await RequestHandler.Write(context, 200, Metrics.Answer(Cluster, type, info, context.Request.Query));
        else if (type.IsVirtual)
            await RequestHandler.Write(context, 201, Reviews.Answer(server, type, user, (await ReadBody(context))!));
        else if (info.Verb == "watch")
            await _watches.Serve(context, type, scope, info.Name);
        else if (info.Subresource.Length > 0 && info.Subresource != "status" && Subresources.Serves(type, info.Subresource))
            await _subresources.Serve(context, type, info, user);
        else if (info.Subresource.Length > 0 && !type.Subresources.Contains(info.Subresource))
            throw ApiException.UnknownResource();
        else
            await Store(context, type, scope, info, user);
    }

    public static async Task<JsonObject?> ReadBody(HttpContext context) => await ReadNode(context) as JsonObject;

    public static WriteOptions OptionsOf(HttpContext context, string subresource) =>
        new(ManagerOf(context), IsDryRun(context), subresource);

    /// <summary>Objects are not converted. But as in reality, another version than the stored one needs the webhook's backend.</summary>
    private void RequireConversion(ResourceType type, string scope, string verb)
    {
        var definition = Cluster.Objects.Find("customresourcedefinitions", "", type.GroupResource);
        if (definition.Text("spec", "conversion", "strategy") != "Webhook"
            || AdmissionWebhooks.HasBackend(Cluster, definition.At("spec", "conversion", "webhook", "clientConfig")))
            return;

        var stored = definition.Items("spec", "versions").FirstOrDefault(version => version.Flag("storage")).Text("name");
        var converts = verb == "create"
            ? stored != type.Version
            : Cluster.Objects.List(type, scope).Any(item => item.Text("apiVersion") != type.ApiVersion);
        if (converts)
        {
            throw new ApiException(500, "InternalError",
                $"conversion webhook for {type.Group}/{stored}, Kind={type.Kind} failed: {AdmissionWebhooks.NoBackend}");
        }
    }

    private bool LacksKey(ResourceType type, RequestInfo info)
    {
        if (info.Verb is not ("get" or "list") || server.SecretsKeys() is not [_, ..] keys)
            return false;

        return Cluster.Objects.List(type, info.Scope)
            .Where(secret => info.Name.Length == 0 || secret.Name() == info.Name)
            .Any(secret => Cluster.SecretsKeys.TryGetValue(secret.Uid(), out var key) && !keys.Contains(key));
    }

    private Task Store(HttpContext context, ResourceType type, string scope, RequestInfo info, UserInfo user) => info.Verb switch
    {
        "list" => List(context, type, scope),
        "delete" => Delete(context, type, scope, info.Name),
        "deletecollection" => DeleteAll(context, type, scope),
        "create" when type.IsNamespaced && scope.Length == 0 =>
            throw new ApiException(405, "MethodNotAllowed", "the server does not allow this method on the requested resource"),
        _ => Answer(context, type, scope, info, user, OptionsOf(context, info.Subresource)),
    };

    private async Task Answer(HttpContext context, ResourceType type, string scope, RequestInfo info, UserInfo user, WriteOptions options)
    {
        var objects = Cluster.Objects;
        var (value, isNew) = info.Verb switch
        {
            "create" =>
                (objects.Create(type, scope, NodeRestriction.Admit(objects, user, info.ToAccess(), await Need(context)), options), true),
            "update" => (objects.Update(type, scope, info.Name, await Need(context), options), false),
            "patch" => Patcher.Patch(Cluster, type, scope, info.Name, context.Request, await ReadNode(context), options),
            _ => (objects.Get(type, scope, info.Name), false),
        };
        var isWrite = info.Verb != "get" && !options.DryRun;
        if (isWrite && type.GroupResource == "secrets" && server.SecretsKeys() is [var key, ..])
            Cluster.SecretsKeys[value.Uid()] = key;
        value = Heartbeats.Refresh(Cluster, type, value);
        if (Representation.WantsTable(context, out var include))
            value = new TablePrinter(Cluster.World.Now)
                .Print(type, [value], Json.Of(("resourceVersion", value.Text("metadata", "resourceVersion"))), include);
        await RequestHandler.Write(context, isNew ? 201 : 200, value);
    }

    private async Task List(HttpContext context, ResourceType type, string scope)
    {
        var revision = Cluster.Store.Revision;
        var items = Query(context, type, scope).ToList();
        var metadata = Json.Of(("resourceVersion", revision.ToString()));
        if (Representation.WantsTable(context, out var include))
        {
            await RequestHandler.Write(context, 200, new TablePrinter(Cluster.World.Now).Print(type, items, metadata, include));
            return;
        }

        if (int.TryParse(context.Request.Query["limit"], out var limit) && limit > 0)
            items = Page(items, limit, context.Request.Query["continue"].ToString(), metadata);
        await RequestHandler.Write(context, 200, new { kind = type.Kind + "List", apiVersion = type.ApiVersion, metadata, items });
    }

    /// <summary>The token is the last name of the page before. Later pages show changes, which a real list does not.</summary>
    private static List<JsonObject> Page(List<JsonObject> items, int limit, string after, JsonObject metadata)
    {
        var rest = items.FindAll(item => string.CompareOrdinal($"{item.Namespace()}/{item.Name()}", after) > 0);
        if (rest.Count > limit)
            metadata["continue"] = $"{rest[limit - 1].Namespace()}/{rest[limit - 1].Name()}";
        return [.. rest.Take(limit)];
    }

    private IEnumerable<JsonObject> Query(HttpContext context, ResourceType type, string scope)
    {
        var labels = Selectors.Labels(context.Request.Query["labelSelector"]);
        var fields = Selectors.Fields(context.Request.Query["fieldSelector"]);
        return Cluster.Objects.List(type, scope).Where(labels).Where(fields).Select(o => Heartbeats.Refresh(Cluster, type, o));
    }

    private async Task Delete(HttpContext context, ResourceType type, string scope, string name)
    {
        var options = await DeleteOptionsOf(context);
        var last = Cluster.Objects.Delete(type, scope, name, options);
        var stays = !options.DryRun && Cluster.Objects.Find(type, scope, name) is { } found && found.Uid() == last.Uid();
        var answer = stays || type.Plural == "pods" ? last
            : ApiException.Success(200, Json.Of(("name", name), ("group", type.Group), ("kind", type.Plural), ("uid", last.Uid())));
        await RequestHandler.Write(context, 200, answer);
    }

    private async Task DeleteAll(HttpContext context, ResourceType type, string scope)
    {
        var options = await DeleteOptionsOf(context);
        foreach (var item in Query(context, type, scope).ToList())
            Cluster.Objects.Delete(type, item.Namespace(), item.Name(), options);
        await RequestHandler.Write(context, 200, ApiException.Success(200));
    }

    private static async Task<DeleteOptions> DeleteOptionsOf(HttpContext context)
    {
        var options = DeleteOptions.From(await ReadNode(context));
        var query = context.Request.Query;
        return options with
        {
            DryRun = options.DryRun || IsDryRun(context),
            GraceSeconds = long.TryParse(query["gracePeriodSeconds"], out var grace) ? grace : options.GraceSeconds,
        };
    }

    private static bool IsDryRun(HttpContext context) => context.Request.Query["dryRun"].Contains("All");

    private static string ManagerOf(HttpContext context)
    {
        var named = context.Request.Query["fieldManager"].ToString();
        var agent = context.Request.Headers.UserAgent.ToString().Split('/')[0];
        return named.Length > 0 ? named : agent.Length > 0 ? agent : "unknown";
    }

    private static async Task<JsonObject> Need(HttpContext context) =>
        await ReadBody(context) ?? throw ApiException.BadRequest("the request body is empty");

    private static async Task<JsonNode?> ReadNode(HttpContext context)
    {
        using var body = new MemoryStream();
        // A request that has arrived whole takes effect, even if its client has given up.
        await context.Request.Body.CopyToAsync(body, CancellationToken.None);
        if (body.Length == 0)
            return null;
        if ((context.Request.ContentType ?? "").Contains("protobuf", StringComparison.Ordinal))
            return ProtobufBody.Read(body.ToArray());

        body.Position = 0;
        using var reader = new StreamReader(body);
        var text = await reader.ReadToEndAsync(CancellationToken.None);
        return text.TrimStart()[0] is '{' or '[' ? Json.ParseFully(Encoding.UTF8.GetBytes(text)) : Yaml.Parse(text);
    }
}

internal static class Representation
{
    public static bool WantsTable(HttpContext context, out string include)
    {
        include = context.Request.Query["includeObject"].FirstOrDefault() ?? "Metadata";
        return context.Request.Headers.Accept.ToString() is var accept && accept.Contains("as=Table", StringComparison.Ordinal)
            && accept.Contains("v=v1;", StringComparison.Ordinal) | accept.Contains("v=v1,", StringComparison.Ordinal)
                | accept.EndsWith("v=v1", StringComparison.Ordinal);
    }
}

internal static class Patcher
{
    public static (JsonObject Value, bool Made) Patch(ApiCluster cluster, ResourceType type, string scope, string name, HttpRequest request,
        JsonNode? patch, WriteOptions options)
    {
        var kind = (request.ContentType ?? "").Split(';')[0];
        if (kind is "application/apply-patch+yaml" or "application/apply-patch+cbor")
            return Apply(cluster, type, scope, name, request,
                patch as JsonObject ?? throw ApiException.BadRequest("the patch is empty"), options);
        var value = cluster.Objects.Modify(type, scope, name, options, live => (kind, patch) switch
        {
            ("application/json-patch+json", JsonArray steps) => JsonPatch.Apply(live, steps),
            ("application/merge-patch+json", JsonObject map) => MergePatch.Apply(live, map),
            ("application/strategic-merge-patch+json", JsonObject map) when !type.IsCustom => StrategicMerge.Apply(live, map),
            _ => throw new ApiException(415, "UnsupportedMediaType",
                $"the body of the request was in an unknown format - accepted media types include: application/json-patch+json, "
                    + "application/merge-patch+json, application/apply-patch+yaml"),
        });
        return (value, false);
    }

    private static (JsonObject Value, bool Made) Apply(ApiCluster cluster, ResourceType type, string scope, string name,
        HttpRequest request, JsonObject applied, WriteOptions options)
    {
        var manager = request.Query["fieldManager"].ToString();
        if (manager.Length == 0)
            throw new ApiException(422, "Invalid",
                "PatchOptions.meta.k8s.io \"\" is invalid: fieldManager: Required value: is required for apply patch");
        if (applied.At("metadata", "managedFields") is JsonArray { Count: > 0 })
            throw ApiException.BadRequest("metadata.managedFields must be nil");
        if (applied.Text("kind") != type.Kind || applied.Text("apiVersion") is not { } version || version != type.ApiVersion)
            throw ApiException.BadRequest($"invalid object type: {applied.Text("apiVersion")}, Kind={applied.Text("kind")}");
        applied.Make("metadata")["name"] ??= name;
        var force = request.Query["force"].ToString() is "true" or "1";
        var now = cluster.World.Now;
        var made = cluster.Objects.Find(type, scope, name) is null;
        if (made)
        {
            if (options.Subresource.Length > 0)
                throw ApiException.NotFound(type.GroupResource, name);
            var created = cluster.Objects.Create(type, scope, applied, new WriteOptions(DryRun: options.DryRun));
            if (options.DryRun)
                return (created, true);
        }

        var value = cluster.Objects.Modify(type, scope, name, options with { Manager = null, IsApply = true },
            live => ServerSideApply.Apply(type, live, applied, manager, options.Subresource, force, now));
        return (value, made);
    }
}
