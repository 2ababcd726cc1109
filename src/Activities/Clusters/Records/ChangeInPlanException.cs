using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>A step has tried to change something during a plan, which only lists changes.</summary>
internal sealed class ChangeInPlanException(string change) : MasterplanException(
    $"A plan changes nothing, so it has refused this request of a step: {change}. The step must make it inside ChangeAsync.",
    isTransient: false)
{
    public string Change => change;
}
