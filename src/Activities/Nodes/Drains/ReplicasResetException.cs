using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

internal sealed class ReplicasResetException(string message)
    : MasterplanException(message, isTransient: false, exitCode: 7)
{
    private protected override Cause UsualCause => new Cause.ReplicasReset();
}
