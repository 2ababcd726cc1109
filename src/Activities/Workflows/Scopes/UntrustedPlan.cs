namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>
/// A plan for a key that may change nothing. Anybody who opens a pull request writes its spec.
/// So the plan contacts no new bastion, and neither downloads nor tries new manifests and charts, which could read secrets.
/// </summary>
internal static class UntrustedPlan
{
    private static readonly AsyncLocal<bool> Entered = new();

    public static bool IsUnderWay => Entered.Value;

    /// <summary>Applies to all work that the calling async method starts, even if that outlives it.</summary>
    public static void Enter() => Entered.Value = true;
}
