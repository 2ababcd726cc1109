using System.Text.Json.Serialization;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Upgrades.Patches;

/// <summary>What the automatic patches of one cluster remember.</summary>
internal sealed record PatchRecord
{
    /// <summary>The newer patch versions that the last look found.</summary>
    public IReadOnlyList<PatchRelease> Releases { get; init; } = [];

    /// <summary>Why the last look for releases failed.</summary>
    public string? LookProblem { get; init; }

    /// <summary>The highest version that has failed or was rolled back. Only higher ones are tried.</summary>
    public RejectedPatch? Rejected { get; init; }

    public PatchAttempt? Last { get; init; }

    /// <summary>The last version that has failed for a reason outside of it.</summary>
    [JsonInclude]
    internal ExcusedPatch? Excused { get; init; }

    [JsonInclude]
    internal PatchLead? Lead { get; init; }

    /// <summary>Keeps an earlier rejection of the same or a higher patch version.</summary>
    public PatchRecord Reject(RejectedPatch patch)
    {
        var known = KubernetesVersion.Parse(Rejected?.Version ?? "v0.0.0");
        var next = KubernetesVersion.Parse(patch.Version);
        if (known.Minor == next.Minor && known >= next)
            return this;

        return this with { Rejected = patch };
    }

    /// <summary>A version that a person has taken back must not return by itself.</summary>
    public PatchRecord With(UpgradeRecord? upgrade)
    {
        if (upgrade is not { Phase: UpgradePhase.RolledBack or UpgradePhase.RollingBack })
            return this;

        var isPatch = upgrade.Lower.Minor == upgrade.Higher.Minor;
        if (!isPatch || Excused?.Covers(upgrade) == true)
            return this;

        return Reject(new(upgrade.To, "It was rolled back by hand.", upgrade.Since));
    }
}

/// <summary>The time is the file's on the download server, or else that of the first look that found it.</summary>
internal sealed record PatchRelease(string Version, DateTimeOffset At);

internal sealed record RejectedPatch(string Version, string Reason, DateTimeOffset At);

/// <summary>The last run for a patch. The reason says why it was postponed, or has failed.</summary>
internal sealed record PatchAttempt(
    string Run, string From, string To, PatchOutcome Outcome, DateTimeOffset At, string Reason = "")
{
    /// <summary>One or more sentences.</summary>
    public string Describe() => Outcome switch
    {
        PatchOutcome.Begun => $"The patch to {To} has begun.",
        PatchOutcome.Postponed => $"The patch to {To} was postponed. {Reason}",
        PatchOutcome.Installed => $"{To} was installed, and the cluster has stayed healthy.",
        PatchOutcome.RolledBack => $"{To} was rolled back to {From}. {Reason}",
        _ => $"The patch to {To} has failed. {Reason}",
    };
}

[JsonConverter(typeof(JsonStringEnumConverter<PatchOutcome>))]
internal enum PatchOutcome
{
    Begun,
    Postponed,
    Installed,

    /// <summary>The cluster is not known to be back at its earlier version.</summary>
    Failed,
    RolledBack,
}

internal sealed class PatchRecords(IDbContextFactory<ClusterDatabase> databases) : IStoresRecords
{
    public async Task<PatchRecord> ReadAsync(string cluster, CancellationToken cancellationToken)
    {
        var key = ClusterRegistry.PatchesOf(cluster);
        return await databases.FindDocumentAsync<PatchRecord>(key, cancellationToken) ?? new();
    }

    internal async Task<PatchRecord> ChangeAsync(
        string cluster, Func<PatchRecord, PatchRecord> change, CancellationToken token)
    {
        var key = ClusterRegistry.PatchesOf(cluster);
        var changed = await databases.ChangeDocumentAsync<PatchRecord>(key, record => change(record ?? new()), token);
        return changed!;
    }
}
