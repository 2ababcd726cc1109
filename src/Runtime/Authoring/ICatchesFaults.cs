namespace Masterplan.Runtime.Authoring;

/// <summary>
/// An activity that continues after a fault at any depth below one of its children. That child is cancelled,
/// and its completion callback finds the cause with <see cref="ActivityExecutionContext.GetFailure"/>.
/// </summary>
public interface ICatchesFaults
{
    bool Catches(ActivityExecutionContext context, ActivityExecutionContext child);
}
