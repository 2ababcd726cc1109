using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Runs;

namespace Masterplan.Server.Api;

/// <summary>A cluster with the run under way.</summary>
internal sealed record ClusterLine(string Name, string Version, DateTimeOffset CreatedAt, RunLine? Run)
{
    /// <summary><c>rehearsal</c> or <c>exoscale</c>; null if it is not known.</summary>
    public string? Cloud { get; init; }

    /// <summary>healthy, changing, incomplete, not built, degraded, unreachable or broken. Null unless it was asked for.</summary>
    public string? Health { get; init; }

    public int? Nodes { get; init; }

    public int? ReadyNodes { get; init; }

    /// <summary>All runs under way.</summary>
    public IReadOnlyList<RunLine> Runs { get; init; } = [];

    /// <summary>Why the cluster's spec cannot be read. Null if it can.</summary>
    public string? Problem { get; init; }

    /// <summary>A version that is past its support, and newer defaults.</summary>
    public IReadOnlyList<string> Notices { get; init; } = [];

    /// <summary>The edited workflows of which this release has a new version that waits for a choice.</summary>
    public IReadOnlyList<string> WorkflowUpdates { get; init; } = [];

    /// <summary>The first reading of a spec loads and compiles much code. This does it on another core.</summary>
    public static void Prepare() => _ = Task.Run(() => Of(new()
    {
        Name = "sample",
        CreatedAt = default,
        Version = new ClusterSpec().Kubernetes.Version,
        SpecYaml = "masters: {count: 3}",
        Resolved = """{"values": {"masters.count": 3}}""",
    }));

    public static ClusterLine Of(ClusterRow row)
    {
        var stored = row.ReadSpec();
        var notices = new List<string>();
        if (StoredSpec.SupportWarning(row.Name, row.Version) is { } warning)
            notices.Add(warning);
        if (stored.NewerDefaults().Any(newer => newer.IsAdoptable))
            notices.Add($"This release has newer defaults. `masterplan status {row.Name}` lists them.");
        return new(row.Name, row.Version, row.CreatedAt, null) { Problem = stored.Problem, Notices = notices };
    }
}
