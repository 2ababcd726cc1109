using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>A step that works on a known cluster, through a new <see cref="ClusterScope"/> for each attempt.</summary>
public abstract class ClusterActivity : NamedClusterActivity
{
    private static readonly StepProperty<bool> AreNeedsMetProperty = new("AreNeedsMet");
    private static readonly StepProperty<bool> IsWorkDoneProperty = new("IsWorkDone");

    /// <summary>One attempt, which is also the step's plan. It must be safe to repeat after any interruption.</summary>
    protected abstract Task<Progress> AttemptAsync(ClusterScope scope);

    /// <summary>The name of the node on which the step works. Empty if it works on the whole cluster.</summary>
    internal virtual string NodeIn(ClusterScope scope) => "";

    /// <summary>Does this step's work as a part of another step. It must have no inputs, because the scope is the other step's.</summary>
    internal Task<Progress> WorkForAsync(ClusterScope scope) =>
        scope.WorkAsync(() => AttemptAsync(scope), forecast: () => ((IPreviewed)this).PreviewAsync(scope));

    /// <summary>A user has written it.</summary>
    internal static bool IsOwn(Type activity) =>
        activity.IsSubclassOf(typeof(ClusterActivity)) && activity.Assembly != typeof(ClusterActivity).Assembly;

    internal Task<Progress> WorkAsync(ClusterScope scope) => IsOwn(GetType()) ? scope.Own.RunAsync(AttemptAsync) : AttemptAsync(scope);

    /// <summary>One attempt in a preview, for the test of a step that only waits.</summary>
    internal Task LookAsync(ClusterScope scope) => scope.TryAsync(AttemptAsync);

    protected sealed override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var scope = await EnterAsync(context, cancellationToken);
        try
        {
            var progress = await AttemptWithNeedsAsync(scope);
            if (!progress.IsDone)
                return progress;

            if (context.Get(StopLock.Property))
                StopLock.End(scope.Service<ReservationBook>(), scope.Cluster, scope.Execution);
            if (this is IOnlyChanges && !scope.HasChanged)
                return Progress.Skipped;

            return progress;
        }
        catch (NotYetException reason) when (Freeze.Holds(context))
        {
            return Freeze.Wait(reason, context.Get(Deadline));
        }
    }

    private async Task<Progress> AttemptWithNeedsAsync(ClusterScope scope)
    {
        var needs = NeedsAttribute.Of(GetType());
        if (needs.Count == 0)
            return await WorkAsync(scope);

        var prerequisites = scope.Service<IPrerequisites>();
        var preparation = await OnceAsync(AreNeedsMetProperty, () => prerequisites.MeetAsync(scope, needs));
        if (!preparation.IsDone)
            return preparation;

        var work = await OnceAsync(IsWorkDoneProperty, () => AttemptAsync(scope));
        if (!work.IsDone)
            return work;

        var completion = await prerequisites.CompleteAsync(scope, needs);
        if (!completion.IsDone)
            return completion;

        // A retry of a bad verdict has to do the work again.
        scope.Context.Set(IsWorkDoneProperty, false);
        return work;

        async Task<Progress> OnceAsync(StepProperty<bool> property, Func<Task<Progress>> part)
        {
            if (scope.Context.Get(property))
                return Progress.Done;

            var progress = await part();
            if (progress.IsDone)
                scope.Context.Set(property, true);
            return progress;
        }
    }
}
