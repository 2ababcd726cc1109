using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Rotation;

[Activity("Masterplan", "Certificates", "Lists the stages that a rotation of all keys has to pass now.", DisplayName = "Plan rotation")]
public sealed class PlanRotation : ClusterActivity, IPreviewed
{
    [Input(DisplayName = "Complete", Description = "Whether the old keys of an open rotation are dropped.", DefaultValue = false)]
    public Input<bool> Complete { get; set; } = new(false);

    [Input(DisplayName = "Leak", Description = "The node whose keys were stolen, if any. All keys that it had are dropped.")]
    public Input<string> Leak { get; set; } = new("");

    [Output(DisplayName = "Stages", Description = "Of trust, issue, serve, drop and done.")]
    public Output<ICollection<string>> Stages { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var leak = scope.Context.Get(Leak) ?? "";
        var stages = Check(scope, scope.Context.Get(Complete), leak);
        if (leak.Length > 0 && scope.Secrets.FindRotation(scope.Cluster) is { IsLeaked: false } last)
            await scope.StoreAsync(RecordChanges.Leak, () => scope.Secrets.SaveRotation(scope.Cluster, last with { IsLeaked = true }));

        scope.Context.Set(Stages, stages.ConvertAll(stage => $"{stage}".ToLowerInvariant()));
        return Progress.Done;
    }

    internal static List<RotationStage> Check(ClusterScope scope, bool completes, string leak)
    {
        var open = scope.Secrets.FindRotation(scope.Cluster) is { IsOpen: true } found ? found : null;
        var faults = leak.Length > 0 ? FaultsOfLeak(scope.Plan, completes, leak) : Faults(scope.Cluster, completes, open);
        if (faults.ToList() is { Count: > 0 } refusals)
            throw new ConfigurationException($"The rotation of cluster '{scope.Cluster}'", refusals);

        return StagesFrom(open?.Stage, completes, isLeak: leak.Length > 0 || (completes && open!.IsLeaked));
    }

    /// <summary>The current stage is repeated, because a cancelled run may have left nodes behind.</summary>
    private static List<RotationStage> StagesFrom(RotationStage? current, bool completes, bool isLeak)
    {
        var all = Enum.GetValues<RotationStage>();
        var rest = all.Where(stage => stage >= (current ?? RotationStage.Trust)).ToList();

        // The stolen machine may have had the new keys of the open rotation too.
        if (isLeak && current is not null)
            return [.. rest, .. all];

        return completes || isLeak ? rest : rest.FindAll(stage => stage <= RotationStage.Issue);
    }

    private static IEnumerable<ConfigurationFault> Faults(string cluster, bool completes, KeyRotation? open)
    {
        if (completes && open is not ({ IssuedAt: not null } or { Stage: > RotationStage.Issue }))
            yield return new("complete", $"There is no rotation to complete. Let `masterplan rotate {cluster}` finish first.");
        if (!completes && open?.Stage > RotationStage.Issue)
            yield return new("complete", $"The completion of a rotation has begun. Run `masterplan rotate {cluster} --complete`.");
    }

    private static IEnumerable<ConfigurationFault> FaultsOfLeak(ClusterPlan plan, bool completes, string leak)
    {
        if (completes)
            yield return new("complete", "The rotation after a leak completes by itself; name only the leak.");

        if (plan.AllNodes.All(node => node.Name != leak))
        {
            yield return new("leak", $"'{leak}' is no node of it. `masterplan status {plan.Name}` lists them.");
        }
        else if (plan.Masters is [var only] && only.Name == leak)
        {
            yield return new("leak", $"'{leak}' is the only master. Take a backup, delete its instance in Exoscale's portal, "
                + $"and run `masterplan recover {plan.Name}`. Then rotate, and complete the rotation.");
        }
    }
}
