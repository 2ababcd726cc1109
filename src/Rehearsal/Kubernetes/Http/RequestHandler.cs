using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Etcd;

namespace Masterplan.Rehearsal.Kubernetes.Http;

internal sealed class RequestHandler(ApiServer server)
{
    private const string RepairCheck = "poststarthook/start-service-ip-repair-controllers";

    private readonly ResourceHandler _resources = new(server);
    private readonly DiscoveryDocuments _discovery = new(server.Cluster.Types, () => server.Minor);
    private readonly OpenApiDocuments _openApi = new(server.Cluster.Types);

    public async Task Handle(HttpContext context)
    {
        try
        {
            if (!server.IsPrivate && await InjectsFault(context))
                return;
            var path = context.Request.Path.Value ?? "/";
            var user = Authenticate(context, path);
            var info = RequestInfo.Read(context.Request);
            var access = info?.ToAccess() ?? new AccessRequest(context.Request.Method.ToLowerInvariant(), "", "", "", "", "", path);
            if (!server.Allows(user, access))
                throw new ApiException(403, "Forbidden", access.Forbidden(user));
            if (info is null)
                await ServePath(context, path);
            else if (!server.HasStorage)
                throw new ApiException(500, "InternalError", "etcdserver: request timed out");
            else if (info.Verb is "create" or "update" or "patch" && server.IsStorageFull()
                && !context.Request.Query.ContainsKey("dryRun") && IsStored(info))
                throw new ApiException(500, "InternalError", EtcdSpace.Exceeded);
            else if (server.CallsWebhooks && AdmissionWebhooks.Failing(server.Cluster, access) is { } webhook)
                throw new ApiException(500, "InternalError", AdmissionWebhooks.FailedCall(webhook));
            else if (AdmissionPolicies.Refusal(server.Cluster, access) is { } refusal)
                throw new ApiException(422, "Invalid", refusal);
            else
                await _resources.Serve(context, info, user);
        }
        catch (ApiException e)
        {
            await Write(context, e.Code, e.ToStatus());
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException or YamlDotNet.Core.YamlException)
        {
            await Write(context, 400, ApiException.BadRequest($"the object provided is unrecognized: {e.Message}").ToStatus());
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            context.Abort();
        }
    }

    public static async Task Write(HttpContext context, int code, object body, string contentType = "application/json")
    {
        if (context.Response.HasStarted)
        {
            context.Abort();
            return;
        }

        context.Response.StatusCode = code;
        await WriteBytes(context, JsonSerializer.SerializeToUtf8Bytes(body), contentType);
    }

    private static async Task WriteBytes(HttpContext context, byte[] bytes, string contentType)
    {
        context.Response.ContentType = contentType;
        context.Response.ContentLength = bytes.Length;
        await context.Response.Body.WriteAsync(bytes, context.RequestAborted);
    }

    private UserInfo Authenticate(HttpContext context, string path)
    {
        var certificate = context.Connection.ClientCertificate;
        var headers = context.Request.Headers;
        var caller = server.Authenticator.Authenticate(certificate, headers.Authorization.FirstOrDefault(), path, server.Cluster.Objects)
            ?? throw new ApiException(401, "Unauthorized", "Unauthorized");
        if (certificate is not null)
            server.Audit?.Note(caller, certificate, server.Cluster.World.Now);
        return Impersonation.UserOf(headers, caller, server.Allows);
    }

    private bool IsStored(RequestInfo info) =>
        info.Subresource != "token" && info.Type(server.Cluster.Types) is not { IsVirtual: true };

    private async Task<bool> InjectsFault(HttpContext context)
    {
        var world = server.Cluster.World;
        var subject = $"{server.Machine}{context.Request.Method}{context.Request.Path}";
        if (world.Faults.Strikes(FaultNames.ConnectionReset, subject, 0.1, atMost: 1))
        {
            context.Abort();
            return true;
        }

        if (!world.Faults.Strikes(FaultNames.SlowApiServer, subject, 0.4))
            return false;
        await world.Pace.Wait(TimeSpan.FromSeconds(5), context.RequestAborted);
        var roll = world.Faults.Roll(FaultNames.SlowApiServer, subject, 2);
        if (roll > 0.5)
            return false;
        if (roll < 0.25)
            context.Response.Headers.RetryAfter = "1";
        throw roll < 0.25
            ? new ApiException(429, "TooManyRequests", "The server has received too many requests and has asked us to try again later")
            : new ApiException(503, "ServiceUnavailable", "apiserver is shutting down");
    }

    private Task ServePath(HttpContext context, string path) => path.TrimEnd('/') switch
    {
        "/version" => Write(context, 200, VersionDocument()),
        "/livez" or "/healthz" or "/readyz" => Health(context, path.TrimEnd('/')),
        "/openapi/v2" => WriteBytes(context, OpenApiDocuments.Protobuf(), "application/com.github.proto-openapi.spec.v2.v1.0+protobuf"),
        "/openapi/v3" => Write(context, 200, _openApi.Index()),
        "" => Write(context, 200,
            Json.Of(("paths", new JsonArray("/api", "/apis", "/healthz", "/livez", "/openapi/v2", "/openapi/v3", "/readyz", "/version")))),
        var other when other.StartsWith("/openapi/v3/", StringComparison.Ordinal) =>
            Write(context, 200, _openApi.OfGroupVersion(other["/openapi/v3/".Length..])),
        var other when other.StartsWith("/readyz/", StringComparison.Ordinal) || other.StartsWith("/livez/", StringComparison.Ordinal) =>
            Health(context, other),
        var other => Write(context, 200, _discovery.Of(other)),
    };

    private Task Health(HttpContext context, string path)
    {
        var failed = server switch
        {
            { HasStorage: false } => "etcd",
            { HasStarted: false } => RepairCheck,
            { CanDecrypt: false } when server.Cluster.Objects.List("secrets").Any() => "informer-sync",
            _ => null,
        };
        var ready = failed is null;
        var verbose = context.Request.Query.ContainsKey("verbose") || !ready;
        var name = path.TrimStart('/').Split('/')[0];
        var checks = new StringBuilder();
        foreach (var check
            in new[]
            {
                "ping", "log", "etcd", "poststarthook/rbac/bootstrap-roles", "poststarthook/start-apiextensions-informers", "informer-sync",
                RepairCheck, "shutdown",
            })
            checks.Append(check == failed ? $"[-]{check} failed: reason withheld\n" : $"[+]{check} ok\n");
        checks.Append(ready ? $"{name} check passed\n" : $"{name} check failed\n");
        context.Response.StatusCode = ready ? 200 : 500;
        return WriteBytes(context, Encoding.UTF8.GetBytes(verbose ? checks.ToString() : "ok"), "text/plain; charset=utf-8");
    }

    private JsonObject VersionDocument()
    {
        var parts = server.Version.Split('.');
        return Json.Of(
            ("major", parts[0]),
            ("minor", parts[1]),
            ("emulationMajor", $"{server.Emulated.Major}"),
            ("emulationMinor", $"{server.Emulated.Minor}"),
            ("minCompatibilityMajor", $"{server.Emulated.Major}"),
            ("minCompatibilityMinor", $"{server.Emulated.Minor - 1}"),
            ("gitVersion", "v" + server.Version),
            ("gitCommit", "simulated"),
            ("gitTreeState", "clean"),
            ("buildDate", "2026-09-01T00:00:00Z"),
            ("goVersion", "go1.26.0"),
            ("compiler", "gc"),
            ("platform", "linux/amd64"));
    }
}

internal sealed record RequestInfo(string Verb, string Group, string Version, string Scope, string Plural, string Name, string Subresource)
{
    public static RequestInfo? Read(HttpRequest request)
    {
        var parts = request.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries);
        var rest = parts switch
        {
            ["api", _, _, ..] => parts[2..],
            ["apis", _, _, _, ..] => parts[3..],
            _ => null,
        };
        if (rest is null)
            return null;
        var (group, version) = parts[0] == "api" ? ("", parts[1]) : (parts[1], parts[2]);
        var scope = "";
        if (rest is ["namespaces", var within, _, ..] && rest[2] is not ("status" or "finalize"))
        {
            scope = within;
            rest = rest[2..];
        }

        var name = rest.ElementAtOrDefault(1) ?? "";
        return new RequestInfo(VerbOf(request, name), group, version, scope, rest[0], name, rest.ElementAtOrDefault(2) ?? "");
    }

    public AccessRequest ToAccess() =>
        new(Verb, Group, Plural, Subresource, Plural == "namespaces" && Scope.Length == 0 ? Name : Scope, Name);

    public ResourceType? Type(Catalogue types) => types.Find(Group, Version, Plural);

    private static string VerbOf(HttpRequest request, string name) => request.Method switch
    {
        "POST" => "create",
        "PUT" => "update",
        "PATCH" => "patch",
        "DELETE" => name.Length > 0 ? "delete" : "deletecollection",
        _ when request.Query["watch"].ToString() is "true" or "1" => "watch",
        _ => name.Length > 0 ? "get" : "list",
    };
}
