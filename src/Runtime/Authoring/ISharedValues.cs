namespace Masterplan.Runtime.Authoring;

/// <summary>All executions of a step write to the same variables and outputs.</summary>
public interface ISharedValues
{
    /// <summary>Whether parallel executions of the steps below this one could read each other's values.</summary>
    bool AreUsedBelow(ActivityExecutionContext context);
}
