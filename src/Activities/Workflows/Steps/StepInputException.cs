namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Only a corrected workflow helps, or a new run with other inputs.</summary>
internal sealed class StepInputException(string message)
    : MasterplanException(message, isTransient: false, exitCode: 2)
{
    private protected override Cause UsualCause => new Cause.WrongValue();

    public static void ThrowIfAny(IReadOnlyCollection<string> faults)
    {
        if (faults.Count > 0)
            throw new StepInputException(string.Join(' ', faults));
    }
}
