namespace Masterplan.Activities.Steps;

/// <summary>The run keeps its definition and inputs, so only a new run can correct them.</summary>
internal sealed class StepInputException(string message)
    : MasterplanException(message, isTransient: false, exitCode: 2)
{
    public static void ThrowIfAny(IReadOnlyCollection<string> faults)
    {
        if (faults.Count > 0)
            throw new StepInputException(string.Join(' ', faults));
    }
}
