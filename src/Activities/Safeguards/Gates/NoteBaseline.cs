using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Gates;

[Activity("Masterplan", "Health",
    "Records the cluster's problems, so that the run's gates stop only at new ones. A run's first drain does this too.",
    DisplayName = "Record existing problems")]
public sealed class NoteBaseline : ClusterActivity, IUnplanned, ISafeguard
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope) =>
        await scope.Service<IGate>().NoteBaselineAsync(scope);
}
