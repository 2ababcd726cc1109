using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.FirstContact;

[Activity("Masterplan", "Nodes",
    "Names the master that is launched alone, if no instance of the image has answered yet.",
    DisplayName = "Choose first master")]
public sealed class ChooseFirstMaster : ClusterActivity, IPreviewed
{
    [Output(
        DisplayName = "Master",
        Description = "The master's name; empty if all nodes may be launched together.")]
    public Output<string> Master { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var first = scope.Plan.Masters[0];

        // An earlier run may have reached the first master, and found its image unfit.
        var hasOtherProof = (await scope.NodesAsync())
            .Any(row => row.WasConfigured() || (row.HostKey is not null && row.Name != first.Name));
        var isDue = !hasOtherProof && await TemplateTrial.IsOpenAsync(scope, first);
        scope.Context.Set(Master, isDue ? first.Name : "");
        return Progress.Done;
    }

    /// <summary>The order of the launches makes no difference to a plan.</summary>
    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        scope.Context.Set(Master, "");
        return Task.CompletedTask;
    }
}
