using System.Buffers.Text;
using System.Text.Json.Serialization;
using Masterplan.Exoscale.Http;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Microsoft.AspNetCore.Http.Features;

namespace Masterplan.Rehearsal.Cloud.Requests;

internal sealed class CloudEndpoint(IEnumerable<IResource> resources, SignatureCheck signature, RoleCheck roles, ApiFaults faults,
    CloudState state)
{
    private const string Public = "GET zone";
    private const int MaxBody = 1 << 20;
    private readonly Dictionary<string, Route> _routes = resources.SelectMany(r => r.Routes).ToDictionary(r => r.Pattern);

    public async Task HandleAsync(HttpContext context)
    {
        var request = context.Request;
        context.Response.Headers.Date = $"{signature.Now:R}";
        var body = await ReadAsync(request, context.RequestAborted);
        try
        {
            var call = Call.Parse(request.Method, request.RouteValues["path"] as string ?? "", request.Query, body,
                Zones.Find(request.RouteValues["zone"] as string));
            var target = context.Features.Get<IHttpRequestFeature>()!.RawTarget;
            call = call with { IsSigned = request.Headers.Authorization.Count > 0 };
            var isChecked = call.IsSigned || call.Pattern != Public;
            if (isChecked && !signature.Accepts(request.Headers.Authorization, request.Method, target, body))
                throw new Refusal(403, "Invalid request signature");
            var answer = Answer(call, SignatureCheck.KeyOf(request.Headers.Authorization), out var fault);
            if (fault is null)
                await WriteAsync(context, 200, answer!);
            else
                await FailAsync(context, fault);
        }
        catch (Refusal e)
        {
            await WriteAsync(context, e.Status, Reply.Error(e.Message));
        }
    }

    private static async Task<byte[]> ReadAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        if (request.ContentLength is null or 0 && !request.Headers.ContainsKey("Transfer-Encoding"))
            return [];
        if (request.ContentLength > MaxBody)
            return [];
        using var buffer = new MemoryStream();
        await request.Body.CopyToAsync(buffer, cancellationToken);
        return buffer.ToArray();
    }

    private JsonNode? Answer(Call call, string? key, out ApiFault? fault)
    {
        lock (state.Gate)
        {
            try
            {
                if (call.IsMutation)
                    Count(call);
                fault = faults.Before(call);
                if (fault is not null)
                    return null;
                var route = _routes.GetValueOrDefault(call.Pattern)
                    ?? throw new Refusal(404, $"The rehearsal does not serve '{call.Pattern}'");
                roles.Demand(key, route, call.Zone);
                var answer = faults.HideLabels(route.Answer(call));
                fault = faults.LosesAnswer(call) ? new(0, null) : null;
                return answer;
            }
            finally
            {
                state.Commit();
            }
        }
    }

    private void Count(Call call)
    {
        state.Increment(Mutations.Total);
        state.Increment($"{Mutations.Prefix}{call.Kind}");
    }

    private static async Task FailAsync(HttpContext context, ApiFault fault)
    {
        if (fault.Status == 0)
        {
            context.Abort();
            return;
        }

        if (fault.RetryAfter is { } seconds)
            context.Response.Headers.RetryAfter = seconds.ToString();
        var message = fault.Status == 429 ? "Too many requests" : "Endpoint temporarily unavailable";
        await WriteAsync(context, fault.Status, Reply.Error(message));
    }

    private static async Task WriteAsync(HttpContext context, int status, JsonNode body)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(body);
        context.Response.StatusCode = status;
        context.Response.ContentType = "application/json; charset=utf-8";
        context.Response.ContentLength = bytes.Length;
        await context.Response.Body.WriteAsync(bytes, context.RequestAborted);
    }
}

internal static class Reply
{
    private static readonly JsonSerializerOptions Names =
        new() { PropertyNamingPolicy = JsonNamingPolicy.KebabCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    /// <summary>For records whose members have the API's names.</summary>
    internal static JsonObject Of<T>(T record)
        where T : class => (JsonObject)JsonSerializer.SerializeToNode(record, Names)!;

    internal static string Now(TimeProvider clock) => $"{clock.GetUtcNow().UtcDateTime:s}Z";

    internal static JsonObject Error(string message) =>
        Json.Of(("message", message), ("errors", new JsonArray(Json.Of(("message", message)))));

    internal static JsonObject Ref(Guid id) => Json.Of(("id", id));

    internal static JsonObject Texts(IReadOnlyDictionary<string, string> texts) =>
        new(texts.Select(t => KeyValuePair.Create(t.Key, (JsonNode?)t.Value)));
}

/// <summary>Counts correctly signed calls that change something, including those that fail.</summary>
internal sealed record Mutations(long Count, IReadOnlyDictionary<string, long> ByKind)
{
    internal const string Total = "mutations";
    internal const string Prefix = "mutations:";

    internal static Mutations Of(CloudState state)
    {
        lock (state.Gate)
        {
            var counts = state.Counters.Keys.Where(k => k.StartsWith(Prefix, StringComparison.Ordinal));
            return new(state.Counters.Find(Total), counts.Order().ToDictionary(k => k[Prefix.Length..], state.Counters.Find));
        }
    }
}

/// <summary>Signatures expire by wall-clock time, after an hour at most.</summary>
internal sealed class SignatureCheck(string key, string secret, TimeProvider clock)
{
    private static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    public FaultPlan? Faults { get; init; }

    public DateTimeOffset Now => clock.GetUtcNow().AddMinutes(Faults?.IsOn(FaultNames.ClockSkew) == true ? 20 : 0);

    public bool Accepts(string? authorization, string method, string target, ReadOnlySpan<byte> body)
    {
        if (authorization is null || !authorization.StartsWith($"{RequestSignature.Scheme} ", StringComparison.Ordinal))
            return false;
        var fields = Fields(authorization);
        if (!long.TryParse(fields["expires"].FirstOrDefault(), out var expires) || !IsCurrent(expires))
            return false;
        var path = target.Split('?', 2);
        var named = fields["signed-query-args"].FirstOrDefault()?.Split(';') ?? [];
        var signed = RequestSignature.SignedParameters(path.Length > 1 ? path[1] : "");
        if (!named.SequenceEqual(signed.Select(p => p.Name)))
            return false;
        var expected = RequestSignature.Sign(SecretOf(KeyOf(authorization) ?? ""), method, path[0],
            string.Concat(signed.Select(p => p.Value)), body, expires);
        return CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(expected),
            Encoding.ASCII.GetBytes(fields["signature"].FirstOrDefault() ?? ""));
    }

    public static string? KeyOf(string? authorization) =>
        authorization is null ? null : Fields(authorization)["credential"].FirstOrDefault();

    /// <summary>Secrets of keys that were issued here are derived from the rehearsal's own secret.</summary>
    public string SecretOf(string credential) =>
        credential == key ? secret
            : Base64Url.EncodeToString(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(credential)));

    private static ILookup<string, string> Fields(
        string authorization) => authorization[(authorization.IndexOf(' ', StringComparison.Ordinal) + 1)..].Split(',')
        .Select(f => f.Split('=', 2))
        .Where(f => f.Length == 2)
        .ToLookup(f => f[0].Trim(), f => f[1]);

    private bool IsCurrent(long expires)
    {
        var now = Now;
        return expires > now.ToUnixTimeSeconds() && expires <= (now + Longest).ToUnixTimeSeconds();
    }
}

/// <summary>Limits issued keys to the calls that their role names. Only a fault limits the rehearsal's own key.</summary>
internal sealed class RoleCheck(string ownKey, CloudState state, FaultPlan faults)
{
    // Clients poll their operations, but the policies in Exoscale's documentation do not name that call.
    private static readonly string[] Free = ["GET zone", "GET operation/*"];

    /// <summary>No list has this key or its role.</summary>
    public ApiKeyRecord OwnKey => new(ownKey, "rehearsal", Guid.AllBitsSet);

    public IamRoleRecord OwnRole
    {
        get
        {
            const string Narrow = """
                "compute": {"type": "rules", "rules": [
                  {"action": "deny", "expression": "operation == 'create-instance'"}, {"action": "allow", "expression": "true"}]}
                """;
            var services = faults.IsOn(FaultNames.NarrowPolicy) ? Narrow : "";
            var policy = JsonElement.Parse($$"""{"default-service-strategy": "allow", "services": { {{services}} } }""");
            return new(OwnKey.RoleId, OwnKey.Name, null, policy, new Dictionary<string, string>());
        }
    }

    public void Demand(string? key, Route route, string zone)
    {
        if (route.Pattern == "POST instance" && faults.IsOn(FaultNames.NarrowPolicy))
            throw new Refusal(403, "Forbidden by role policy: create-instance");
        if (key == ownKey || Free.Contains(route.Pattern))
            return;
        var issued = state.ApiKeys.Find(key ?? "") ?? throw new Refusal(403, "Invalid request signature");
        if (route.Operation is null
            || !Expressions(state.IamRoles.Find(issued.RoleId)!.Policy)
                .Where(text => HoldsIn(text, zone))
                .Any(text => text.Contains($"'{route.Operation}'", StringComparison.Ordinal)))
            throw new Refusal(403, $"Forbidden by role policy: {route.Operation ?? route.Pattern}");
    }

    private static bool HoldsIn(string expression, string zone) =>
        !expression.StartsWith("zone ==", StringComparison.Ordinal)
        || expression.StartsWith($"zone == '{zone}' &&", StringComparison.Ordinal);

    private static IEnumerable<string> Expressions(JsonElement policy) =>
        policy.GetProperty("services").EnumerateObject().SelectMany(service => service.Value.GetProperty("rules").EnumerateArray())
            .Select(rule => rule.GetProperty("expression").GetString()!);
}
