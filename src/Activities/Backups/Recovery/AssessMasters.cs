using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Recovery;

[Activity("Masterplan", "Recovery", "Checks whether a master is stopped, silent, deleted or without its data. Changes nothing.",
    DisplayName = "Assess masters")]
public sealed class AssessMasters : ClusterActivity, IPreviewed
{
    [Output(DisplayName = "Is damaged", Description = "False if there is nothing to recover.")]
    public Output<bool> IsDamaged { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var damage = await new DamageSurvey(scope).TakeAsync();
        scope.Context.Set(IsDamaged, damage.Way != RecoveryWay.NothingLost);
        if (damage.Way == RecoveryWay.NothingLost)
            scope.WarnAhead("No master is lost, so there is nothing to recover.");
        return Progress.Done;
    }
}
