using Masterplan.Activities.Records;

namespace Masterplan.Activities.Claims;

/// <summary>A run has begun to take masters out of the control plane. It keeps their list until it ends.</summary>
internal sealed record ControlPlaneClaim(string Run)
{
    public static void Take(ClaimBook claims, string cluster, string run) =>
        claims.Save(KeyOf(cluster), new ControlPlaneClaim(run));

    public static string? FindRun(ClaimBook claims, string cluster) =>
        claims.Find<ControlPlaneClaim>(KeyOf(cluster))?.Run;

    public static void Release(ClaimBook claims, string cluster, string run)
    {
        if (FindRun(claims, cluster) == run)
            claims.Delete(KeyOf(cluster));
    }

    private static ClaimKey KeyOf(string cluster) => new(cluster, ClaimKinds.ControlPlane);
}
