using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair", "Waits until a worker is Ready again. It changes nothing on the node.",
    DisplayName = "Wait for recovery")]
public sealed class WaitForRecovery : NodeActivity
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name) =>
        await new BrokenWorker(scope, name).WhyNotReadyAsync() is { } why
            ? Progress.NotReady(name, $"Node '{name}' is not Ready: {why}")
            : Progress.Done;
}
