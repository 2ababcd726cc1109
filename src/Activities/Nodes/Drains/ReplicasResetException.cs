using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Kubernetes.Drain;

public sealed class ReplicasResetException(string message)
    : MasterplanException(message, isTransient: false, exitCode: 7)
{
    private protected override Cause UsualCause => new Cause.ReplicasReset();
}
