namespace Masterplan.Activities.Clusters.Records;

/// <summary>Why a launch deletes an instance. Records and saved plans contain these values, so none may change.</summary>
internal static class DeletionCauses
{
    /// <summary>An order was repeated after its response was lost. The node uses the older instance.</summary>
    public const string Duplicate = "a duplicate";

    /// <summary>The machine was never configured, and no machine of its image has ever passed the first contact.</summary>
    public const string NeverWorked = "which never worked";

    /// <summary>The machine may have served before, so its disk may hold data.</summary>
    public const string StateError = "in state error";
}
