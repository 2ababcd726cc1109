using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Coordination;

[Activity("Masterplan", "Clusters", "Takes the cluster's disruption lock; waits while another run holds it.",
    DisplayName = "Take disruption lock")]
public sealed class AcquireDisruptionLock : ClusterActivity, IUnplanned, ISafeguard
{
    /// <summary>A frame gives its own step the purpose in this property.</summary>
    internal static readonly StepProperty<string> PurposeKey = new("LockPurpose");

    [Required]
    [Input(DisplayName = "Purpose", Description = "The reason for the lock. Waiting runs show it.")]
    public Input<string> Purpose { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        await Freeze.PassAsync(scope);

        var isFirstOfRun = scope.Run == scope.Context.WorkflowExecutionContext.Id;
        if (isFirstOfRun && await scope.SupersedeAsync() is { IsDone: false } cancelling)
            return cancelling;

        var ofFrame = scope.Context.ParentActivityExecutionContext?.Get(PurposeKey);
        var holding = await scope.TakeLockAsync(scope.Run, ofFrame ?? scope.Context.Get(Purpose) ?? "");
        if (holding.Owner == scope.Run)
            return Progress.Done;

        var verdict = await scope.AskAsync(new Request.WorkWithoutLock(scope.Run, holding.Owner));
        if (verdict.IsYes)
            return Progress.Done;

        return holding.Wait();
    }
}
