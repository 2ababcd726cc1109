namespace Masterplan.Activities.Records.Claims;

/// <summary>A run has a node out of service. The claim is stored before the cordon.</summary>
internal sealed record DrainClaim(string Node, string Run, DateTimeOffset Since)
{
    public bool IsCordoned { get; init; }

    /// <summary>A claim stays in the list until the next drain finds that it has ended.</summary>
    public static List<DrainClaim> Of(ClaimBook claims, string cluster) =>
        claims.Find<List<DrainClaim>>(new(cluster, ClaimKinds.Nodes)) ?? [];
}
