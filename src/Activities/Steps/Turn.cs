namespace Masterplan.Activities.Steps;

/// <summary>Inside 'For each node', steps work on its cluster and its current node by default.</summary>
internal static class Turn
{
    /// <summary>Our runtime copies this property into the journal of every step below its owner.</summary>
    public const string NodeKey = "ForNode";

    public const string ClusterKey = "ForCluster";

    public static string? NodeOf(ActivityExecutionContext context) => Find(context, NodeKey);

    public static string? ClusterOf(ActivityExecutionContext context) => Find(context, ClusterKey);

    private static string? Find(ActivityExecutionContext context, string key)
    {
        if (context.ParentActivityExecutionContext is not { } owner)
            return null;

        return owner.GetProperty<string>(key) ?? Find(owner, key);
    }
}
