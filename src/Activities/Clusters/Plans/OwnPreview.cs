using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Clusters.Plans;

/// <summary>The preview of a user's own activity is its attempt, up to the first request that a plan refuses.</summary>
internal sealed class OwnPreview(ClusterActivity activity, string step) : IPreviewed
{
    public static OwnPreview? Of(IActivity activity, string step) =>
        ClusterActivity.IsOwn(activity.GetType()) ? new((ClusterActivity)activity, step) : null;

    public async Task PreviewAsync(ClusterScope scope)
    {
        try
        {
            if (await activity.WorkAsync(scope) is { IsDone: false })
                scope.Preview!.NotPreviewed.Enqueue($"{step}, after its wait");
        }
        catch (OwnActivityException fault) when (!fault.IsTransient)
        {
            throw new OwnActivityException($"The step {step} fails: {fault.Message}", isTransient: false, fault.StackTrace);
        }
        catch (ChangeInPlanException refusal)
        {
            scope.Preview!.NotPreviewed.Enqueue($"{step}, because a plan refuses {refusal.Change} outside of ChangeAsync");
        }
    }
}
