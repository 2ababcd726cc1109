namespace Masterplan.Activities.Records.Claims;

/// <summary>A run has a node out of service. The claim is stored before the cordon.</summary>
internal sealed record DrainClaim(string Node, string Run, DateTimeOffset Since)
{
    public bool IsCordoned { get; init; }
}
