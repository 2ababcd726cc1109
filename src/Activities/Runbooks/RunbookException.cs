using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Runbooks;

/// <summary>A user's command or Job has failed, or its outcome is unknown. A retry runs it again.</summary>
internal sealed class RunbookException(string message)
    : MasterplanException(message, isTransient: false, exitCode: 15);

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
