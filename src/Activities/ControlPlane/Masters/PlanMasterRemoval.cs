using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Masters;

public abstract class MasterRemovalActivity : ClusterActivity
{
    // Nullable, because a missing number must not count as 0.
    [Input(DisplayName = "Masters", Description = "The number of masters that stay: 1 or 3.")]
    public Input<int?> Masters { get; set; } = default!;

    protected override Task<Progress> AttemptAsync(ClusterScope scope) =>
        AttemptAsync(scope, MasterRemoval.Of(scope.Plan, scope.Context.Get(Masters)));

    private protected abstract Task<Progress> AttemptAsync(ClusterScope scope, MasterRemoval masters);
}

[Activity("Masterplan", "Clusters",
    "Lists the masters that stay, and those with the highest numbers, which leave. Changes nothing.",
    DisplayName = "Plan master removal")]
public sealed class PlanMasterRemoval : MasterRemovalActivity, IPreviewed
{
    [Output(DisplayName = "Staying", Description = "The names of the masters that stay.")]
    public Output<ICollection<string>> Staying { get; set; } = default!;

    [Output(DisplayName = "Leaving", Description = "The names of the masters that leave.")]
    public Output<ICollection<string>> Leaving { get; set; } = default!;

    [Output(DisplayName = "Workers", Description = "The workers' names.")]
    public Output<ICollection<string>> WorkerNames { get; set; } = default!;

    private protected override Task<Progress> AttemptAsync(ClusterScope scope, MasterRemoval masters)
    {
        scope.Context.Set(Staying, masters.Staying.ToList());
        scope.Context.Set(Leaving, masters.Leaving.ToList());
        scope.Context.Set(WorkerNames, scope.Plan.Workers.Select(worker => worker.Name).ToList());
        return Task.FromResult(Progress.Done);
    }
}
