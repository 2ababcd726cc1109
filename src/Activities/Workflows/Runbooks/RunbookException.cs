using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>A user's command or Job has failed, or its outcome is unknown. A retry runs it again.</summary>
internal sealed class RunbookException(string message)
    : MasterplanException(message, isTransient: false, exitCode: 15)
{
    private protected override Cause UsualCause => new Cause.StepFails();
}
