using Masterplan.Operations.Access;
using Masterplan.Operations.Steering;

namespace Masterplan.Server.Elsa.Requests;

/// <summary>Reads from an HTTP request who sends it, and its idempotency key.</summary>
internal static class Senders
{
    public const string ReplayHeader = "Idempotent-Replayed";

    /// <summary>For a start. Each workflow has its own keys, so a pipeline can send its build's number to several workflows.</summary>
    public static Requester.Sender Sender(this HttpContext context, string workflow, object? content) =>
        context.Sender(KeyOf(context.Request, workflow, content));

    /// <summary>For other requests. Each address has its own keys. A replay checks no rights, so it needs the same caller.</summary>
    public static Requester.Sender Steerer(this HttpContext context, object? content = null) =>
        context.Sender(KeyOf(context.Request, context.Request.Path, new { Caller = context.User.Identity?.Name, content }));

    public static Requester.Sender Sender(this HttpContext context, RequestKey? key) =>
        new(context.User, () => MarkReplay(context)) { IsAdmin = context.User.IsAtLeast(AccessRole.Admin), Key = key };

    /// <summary>The value of the header, or null.</summary>
    public static string? IdempotencyKey(this HttpRequest request) =>
        request.Headers[RequestKey.Header].ToString() is { Length: > 0 } key ? key : null;

    /// <summary>Null for a request without a key.</summary>
    public static string? KeyName(this HttpRequest request, string scope) =>
        request.IdempotencyKey() is { } key ? RequestKey.NameOf(scope, key) : null;

    /// <summary>A posted form, as the content of a request.</summary>
    public static Dictionary<string, string>? FormFields(this HttpRequest request) =>
        request.HasFormContentType ? request.Form.ToDictionary(field => field.Key, field => field.Value.ToString()) : null;

    private static RequestKey? KeyOf(HttpRequest request, string scope, object? content)
    {
        if (request.KeyName(scope) is not { } name)
            return null;

        var query = request.Query.ToDictionary(parameter => parameter.Key, parameter => parameter.Value.ToString());
        return new(name, RequestKey.FingerprintOf(request.Method, request.Path.Value, query, content));
    }

    private static void MarkReplay(HttpContext context)
    {
        context.Response.Headers[ReplayHeader] = "true";
        AuditTrail.Describe("Replay the answer to an earlier request");
    }
}
