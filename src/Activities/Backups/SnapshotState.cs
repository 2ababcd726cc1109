using System.Collections.Concurrent;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>What a step knows of a backup's snapshots between its attempts. Suspended runs contain it as JSON.</summary>
internal sealed class SnapshotState
{
    public static JsonProperty<SnapshotState> Property { get; } = new("Snapshots");

    /// <summary>The claims were read, and old snapshots have made room.</summary>
    public bool HasBegun { get; set; }

    /// <summary>The pause before the next orders is over.</summary>
    public bool HasPaused { get; set; }

    /// <summary>By NAMESPACE/NAME of the claim.</summary>
    public ConcurrentDictionary<string, ClaimState> Claims { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The results at the last look at the cloud. Null before the first.</summary>
    public List<SavedVolume>? Seen { get; set; }

    public ClaimState Of(BoundClaim claim) => Claims.GetOrAdd($"{claim}", _ => new());

    /// <summary>A volume without a snapshot gets the cloud's refusal, or else the fault that has ended the work.</summary>
    public List<SavedVolume> Results(IEnumerable<SavedVolume> due, string? fault) =>
    [
        .. (Seen ?? due).Select(volume =>
            volume.Snapshot is null ? volume with { Problem = Claims.GetValueOrDefault(volume.Claim)?.Refusal ?? fault } : volume),
    ];
}

internal sealed class ClaimState
{
    /// <summary>A later attempt does not repeat it.</summary>
    public bool HasCommandEnded { get; set; }

    /// <summary>The commands and the flush have ended, with or without a problem.</summary>
    public bool IsPrepared { get; set; }

    public string? Problem { get; set; }

    public int Orders { get; set; }

    /// <summary>The cloud's operation for the last order, while it runs.</summary>
    public Guid? Operation { get; set; }

    public string? Refusal { get; set; }
}
