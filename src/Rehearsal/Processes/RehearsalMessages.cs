using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Latencies;

namespace Masterplan.Rehearsal.Processes;

/// <summary>The body of <c>POST /rehearsal/faults</c>. Without a seed, the current one stays.</summary>
internal sealed record FaultSwitch(IReadOnlyList<string> Names, int? Seed = null);

/// <summary>The answer of <c>GET /rehearsal/latencies?since=N</c>. Next is the index for the next request.</summary>
internal sealed record LatencyPage(IReadOnlyList<LatencyLog.Entry> Entries, int Next);

/// <summary>The content of <c>rehearsal.json</c>. StartedAt tells the process from a later one with the same id.</summary>
internal sealed record RehearsalDescription(
    int Block,
    string Endpoint,
    string ApiKey,
    string ApiSecret,
    double Speed,
    IReadOnlyList<string> Faults,
    int Seed,
    Guid Build,
    int Pid,
    DateTimeOffset StartedAt)
{
    internal static Guid ThisBuild { get; } = typeof(RehearsalDescription).Module.ModuleVersionId;

    public Uri BaseAddress => new(new Uri(Endpoint), "/");

    public override string ToString() => $"Rehearsal at '{Endpoint}' (speed {Speed}, process {Pid})";
}

/// <summary>Unset values stay as in the last run.</summary>
internal sealed record RehearsalStart
{
    /// <summary>Simulated seconds per real second; 60 by default.</summary>
    public double? Speed { get; init; }

    public IReadOnlyList<string>? Faults { get; init; }

    public int? Seed { get; init; }

    /// <summary>Defaults to <c>rehearsal serve</c> of this program. Options such as <c>--data</c> follow.</summary>
    public IReadOnlyList<string>? Command { get; init; }
}

/// <summary>The answer of <c>GET /rehearsal/status</c>.</summary>
internal sealed record RehearsalStatus(
    string Endpoint,
    double Speed,
    IReadOnlyList<string> Faults,
    int Seed,
    int Pid,
    double UptimeSeconds,
    IReadOnlyDictionary<string, int> Counts,
    Mutations Mutations,
    int Latencies);
