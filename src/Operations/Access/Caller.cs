using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Operations.Access;

/// <summary>The sender of a request, or the starter of a run. The runtime passes it to the run's children.</summary>
/// <param name="Name">As in the audit log.</param>
/// <param name="Person">The user, or the creator of the key. Null for a key whose creator only the audit log knows.</param>
/// <param name="Clusters">The clusters that the caller may change. Null allows all.</param>
internal sealed record Caller(string Name, string? Person, IReadOnlyList<string>? Clusters)
{
    private static readonly AsyncLocal<Holder> OfRequest = new();

    /// <summary>The workflow whose open endpoint has caused the run. Anybody could have sent that request.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OpenEndpoint { get; init; }

    /// <summary>A key that may change the admins' fields of its clusters. Its runs do not inherit that.</summary>
    [JsonIgnore]
    public bool IsClusterAdmin { get; init; }

    [JsonIgnore]
    public bool OnlyPlans { get; init; }

    /// <summary>Null outside a request, and in a request without a login.</summary>
    public static Caller? Current => OfRequest.Value?.Caller;

    public static Caller? Of(WorkflowInstance run) => Parse(RunStarter.Of(run.Input));

    public static Caller? Of(WorkflowExecutionContext run) => Parse(RunStarter.Of(run));

    public static async Task DuringAsync(HttpContext context, RequestDelegate next)
    {
        // Work that outlives the request must not act in the caller's name.
        var holder = OfRequest.Value = new() { Caller = context.User.AsCaller() };
        if (holder.Caller is { OnlyPlans: true })
            UntrustedPlan.Enter();

        try
        {
            await next(context);
        }
        finally
        {
            holder.Caller = null;
        }
    }

    /// <summary>Throws if the current request may not change these clusters. An empty name stands for all clusters.</summary>
    public static void Require(params IEnumerable<string> clusters)
    {
        if (clusters.Select(cluster => Current?.RefusalOf(cluster)).OfType<string>().FirstOrDefault() is { } refusal)
            throw new ForbiddenException(refusal);
    }

    /// <summary>Requests and steps are both decided here. Null if the caller may change the cluster.</summary>
    public string? RefusalOf(string cluster)
    {
        if (Clusters is null || Clusters.Contains(cluster, StringComparer.Ordinal))
            return null;

        var subject = cluster.Length == 0 ? "This may concern any cluster" : $"This concerns cluster '{cluster}'";
        return $"{subject}, and '{Name}' is limited to {string.Join(", ", Clusters)}. Ask an admin.";
    }

    public bool Administers(string cluster) => IsClusterAdmin && RefusalOf(cluster) is null;

    public string ToJson() => JsonSerializer.Serialize(this);

    private static Caller? Parse(string? json) => json is null ? null : JsonSerializer.Deserialize<Caller>(json);

    private sealed class Holder
    {
        public Caller? Caller { get; set; }
    }
}

/// <summary>Marks a route for operators that finds its clusters in the request's body, and calls <see cref="Caller.Require"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ChecksClustersAttribute : Attribute;

internal class ForbiddenException(string message) : MasterplanException(message, isTransient: false)
{
    public override int ExitCode => ExitCodes.Server;
}
