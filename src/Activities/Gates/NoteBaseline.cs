using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Gates;

[Activity("Masterplan", "Health",
    "Records the cluster's problems, so that the run's gates stop only at new ones. A run's first drain does this too.",
    DisplayName = "Note baseline")]
public sealed class NoteBaseline : ClusterActivity, IUnplanned
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope) =>
        await scope.Service<IGate>().NoteBaselineAsync(scope) ?? Progress.Done;
}
