namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>Finds the steps that no run can give a cluster, before their workflow is published.</summary>
internal static class ClusterSource
{
    /// <summary>
    /// With Run or Spec, a child inherits its parent's cluster.
    /// See <see cref="CallingRun.InheritedInput"/>.
    /// </summary>
    private static readonly string[] Sources = ["Cluster", "Run", "Spec"];

    /// <summary>
    /// Returns the reason for a refusal, or null. The inputs are those that the workflow declares.
    /// </summary>
    public static string? Check(Activity step, string name, IEnumerable<string> inputs)
    {
        if (step is not NamedClusterActivity activity
            || NamesCluster(activity)
            || inputs.Intersect(Sources).Any())
            return null;
        return $"The step '{name}' can never get a cluster. "
            + "Choose one in its input Cluster, or give the workflow an input named Cluster.";
    }

    private static bool NamesCluster(NamedClusterActivity activity) =>
        activity.Cluster?.Expression is { } expression
            && (expression.Type != "Literal" || expression.Value?.ToString() is { Length: > 0 });
}
