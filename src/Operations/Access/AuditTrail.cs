using Masterplan.Runtime.Store;
using Microsoft.AspNetCore.Authorization;

namespace Masterplan.Operations.Access;

/// <summary>Records changes over HTTP, and calls of endpoints with <see cref="AuditedAttribute"/>. Refused requests are recorded
/// too.</summary>
internal static class AuditTrail
{
    private static readonly string[] Changing = [nameof(AccessRole.Operator), nameof(AccessRole.Admin)];

    /// <summary>The details of the request that is being recorded.</summary>
    private static readonly AsyncLocal<Notes?> Current = new();

    public static void UseAudit(this IApplicationBuilder app) =>
        app.Use((context, next) => IsRecorded(context) ? RecordAsync(context, next) : next(context));

    /// <summary>Adds words about a change to the entry of the current request. Outside of a recorded request, it does nothing.</summary>
    public static void Describe(string detail) => Current.Value?.Details.Enqueue(detail);

    /// <summary>The same, unless the request has been described already.</summary>
    public static void DescribeOnce(string detail)
    {
        if (Current.Value is { Details.IsEmpty: true })
            Describe(detail);
    }

    public static void NoteChanges(IReadOnlyList<string> changes) => Current.Value?.Changes = changes;

    public static void NoteKubeconfig(IssuedKubeconfig kubeconfig) => Current.Value?.Kubeconfig = kubeconfig;

    public static void NoteReason(string reason)
    {
        Current.Value?.Reason = reason;
        Describe($"Reason: {reason}");
    }

    public static void Concerns(this HttpContext context, string? cluster, string? run = null) =>
        context.Items[typeof(Subject)] = new Subject(cluster, run);

    public static string[] ConcernedRuns(this HttpContext context) =>
        (context.Items[typeof(Subject)] as Subject)?.Run?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>Records the current request as done. Its caller now waits for a run, whose result is not that of the request.</summary>
    public static Task ConcludeAsync() => Current.Value?.ConcludeAsync(StatusCodes.Status202Accepted) ?? Task.CompletedTask;

    public static bool IsRecorded(HttpContext context)
    {
        if (context.User.Identity is not { IsAuthenticated: true } || context.GetEndpoint() is not { } endpoint)
            return false;
        if (endpoint.Metadata.GetMetadata<AuditedAttribute>() is not null)
            return true;
        return !HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method)
            && endpoint.Metadata.GetOrderedMetadata<IAuthorizeData>().Any(demand => Changing.Contains(demand.Policy));
    }

    private static async Task RecordAsync(HttpContext context, RequestDelegate next)
    {
        var log = context.RequestServices.GetRequiredService<AuditLog>();
        var entry = Entry(context, log.Now);
        var isRepeat = context.GetEndpoint()!.Metadata.GetMetadata<IAuditRepeats>() is { } repeats && await repeats.IsRepeatAsync(context);
        long? intent = isRepeat ? null : await log.BeginAsync(entry);
        var status = StatusCodes.Status500InternalServerError;
        var isConcluded = false;
        Current.Value = new(ConcludeOnceAsync);
        try
        {
            await next(context);
            status = context.Response.StatusCode;
        }
        finally
        {
            await ConcludeOnceAsync(status);
        }

        Task ConcludeOnceAsync(int outcome)
        {
            var isDue = !isConcluded && (!isRepeat || outcome >= StatusCodes.Status400BadRequest);
            isConcluded = true;
            return isDue ? EndAsync(log, WithOutcome(entry, context, outcome), intent) : Task.CompletedTask;
        }
    }

    private static async Task EndAsync(AuditLog log, AuditEntry entry, long? intent)
    {
        try
        {
            await log.AddAsync(entry, intent);
        }
        catch (StoreException)
        {
            // The line that was written before the action remains, and says that no outcome was recorded.
        }
    }

    private static AuditEntry Entry(HttpContext context, DateTimeOffset now) => new()
    {
        At = now,
        Who = context.User.Identity?.Name ?? "",
        What = What(context),
        From = AuditLog.AddressOf(context),
        Outcome = "",
    };

    private static string What(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<AuditedAttribute>() switch
    {
        { What: { } what, Names: { } name } => $"{what}: {context.GetRouteValue(name)}",
        { What: { } what } => what,
        _ => $"{context.Request.Method} {context.Request.Path}",
    };

    private static AuditEntry WithOutcome(AuditEntry entry, HttpContext context, int status)
    {
        var subject = context.Items[typeof(Subject)] as Subject;
        var notes = Current.Value!;
        return entry with
        {
            Detail = notes.Details.IsEmpty ? NamedInRoute(
                context, subject) : string.Join("; ", notes.Details),
            Reason = notes.Reason,
            Changes = notes.Changes,
            Kubeconfig = notes.Kubeconfig,
            Cluster = subject?.Cluster ?? ClusterInRoute(context),
            Run = subject?.Run,
            Outcome = status < 400 ? "done" : status < 500 ? $"refused ({status})" : $"failed ({status})",
        };
    }

    /// <summary>A refused request never reaches the code that names its cluster.</summary>
    private static string? ClusterInRoute(HttpContext context)
    {
        var pattern = (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText ?? "";
        return pattern.Contains("/clusters/{name}", StringComparison.Ordinal) ? context.GetRouteValue("name") as string : null;
    }

    /// <summary>The action with the user, key, lock or registry that its route names.</summary>
    private static string? NamedInRoute(HttpContext context, Subject? subject)
    {
        if (context.GetEndpoint()!.Metadata.GetMetadata<AuditedAttribute>() is not { What: { } what, Names: null })
            return null;
        string?[] concerned = [subject?.Cluster ?? ClusterInRoute(context), subject?.Run];
        var names = context.Request.RouteValues.Values.Select(value => $"{value}").Except(concerned).ToList();
        return names.Count == 0 ? null : $"{what}: {string.Join(", ", names)}";
    }

    private sealed record Subject(string? Cluster, string? Run);

    private sealed class Notes(Func<int, Task> conclude)
    {
        public Func<int, Task> ConcludeAsync => conclude;

        public ConcurrentQueue<string> Details { get; } = [];

        public string? Reason { get; set; }

        public IReadOnlyList<string>? Changes { get; set; }

        public IssuedKubeconfig? Kubeconfig { get; set; }
    }
}

/// <summary>The holder is the name in its certificate.</summary>
internal sealed record IssuedKubeconfig(string Holder, DateTimeOffset ExpiresAt);

/// <summary>Metadata of an endpoint whose requests often repeat the last recorded one. A repeat is recorded only if it fails.</summary>
internal interface IAuditRepeats
{
    Task<bool> IsRepeatAsync(HttpContext context);
}

/// <summary>Records every call of an endpoint, even one that changes nothing.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class AuditedAttribute(string? what = null) : Attribute
{
    public string? What { get; } = what;

    /// <summary>The part of the route that names what was changed, if that is neither a cluster nor a run.</summary>
    public string? Names { get; set; }
}

/// <summary>Refuses changes that another site makes a browser send. The cookie is SameSite=Strict, which does not cover sites that share
/// the host's name.</summary>
internal static class CrossSiteGuard
{
    public static void UseCrossSiteGuard(this IApplicationBuilder app) => app.Use(async (context, next) =>
    {
        if (Changes(context) && IsForeign(context.Request))
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
        else
            await next(context);
    });

    /// <summary>Some GET requests change something. They are recorded, as changes are.</summary>
    private static bool Changes(HttpContext context) =>
        !HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method) || context.WebSockets.IsWebSocketRequest
            || AuditTrail.IsRecorded(context);

    private static bool IsForeign(HttpRequest request)
    {
        if (request.Headers.Authorization.Count > 0)
            return false;
        var site = request.Headers["Sec-Fetch-Site"].ToString();
        if (site is not ("" or "same-origin" or "none"))
            return true;
        return request.Headers.Origin.ToString() is { Length: > 0 } origin
            && !(Uri.TryCreate(origin, UriKind.Absolute, out var uri) && uri.Authority == request.Host.Value);
    }
}
