using Masterplan.Activities.Records;

namespace Masterplan.Activities.Claims;

/// <summary>A step has ordered a stop on a master. The master still looks healthy until that stop takes effect.</summary>
internal sealed record StopClaim(string Node, string Step, DateTimeOffset ExpiresAt)
{
    /// <summary>The step that holds the claim has this property.</summary>
    public const string Property = "HasOrderedStop";

    /// <summary>Longer than a machine needs to shut down. It ends the claim of a failed or cancelled step.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromMinutes(2);

    public static void End(ClaimBook claims, string cluster, string step)
    {
        if (claims.Find<StopClaim>(KeyOf(cluster))?.Step == step)
            claims.Delete(KeyOf(cluster));
    }

    /// <summary>The other master that another step is stopping, or null.</summary>
    public string? FindRival(ClaimBook claims, string cluster, DateTimeOffset now) =>
        RivalIn(claims.Find<StopClaim>(KeyOf(cluster)), now)?.Node;

    /// <summary>Returns the rival's master if it was faster.</summary>
    public string? Take(ClaimBook claims, string cluster, DateTimeOffset now)
    {
        var stored = claims.Change<StopClaim>(KeyOf(cluster), held => RivalIn(held, now) ?? this);
        return RivalIn(stored, now)?.Node;
    }

    private static ClaimKey KeyOf(string cluster) => new(cluster, ClaimKinds.Stop);

    private StopClaim? RivalIn(StopClaim? held, DateTimeOffset now) =>
        held?.ExpiresAt > now && held.Node != Node && held.Step != Step ? held : null;
}
