using Masterplan.Activities.Records;

namespace Masterplan.Activities.Claims;

/// <summary>A run has a node out of service. The claim is stored before the cordon.</summary>
internal sealed record DrainClaim(string Node, string Run, DateTimeOffset Since)
{
    public bool IsCordoned { get; init; }

    /// <summary>The claim of a replaced node or an ended run stays in the list until the next drain.</summary>
    public static List<DrainClaim> Of(ClaimBook claims, string cluster) =>
        claims.Find<List<DrainClaim>>(new(cluster, ClaimKinds.Nodes)) ?? [];

    /// <summary>Call it after the cordon is removed. A newer claim of the same node stays.</summary>
    public void End(ClaimBook claims, string cluster) =>
        claims.Change<List<DrainClaim>>(new(cluster, ClaimKinds.Nodes), all => [.. (all ?? []).Except([this])]);
}
