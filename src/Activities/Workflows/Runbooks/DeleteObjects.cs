using k8s.Models;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Runbooks;

[Activity("Masterplan", "Actions",
    "Deletes Kubernetes objects by name or selector, and waits until they are gone. "
    + "Pods are evicted, so their PodDisruptionBudgets hold.",
    DisplayName = "Delete objects")]
public sealed class DeleteObjects : ObjectSelection, IPreviewed
{
    private static readonly StepProperty<string> FoundKey = new("Found");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var found = await FindAsync(scope, api);

        // A controller may create successors, which must stay.
        if (scope.Context.Get(FoundKey) is not { } uids)
        {
            await ConfirmLossesAsync(scope, found);
            scope.Context.Set(FoundKey, string.Join(' ', found.Select(UidOf)));
            return found.Count == 0 ? Progress.Skipped : Progress.NotYet("The deletion begins", TimeSpan.Zero);
        }

        var remaining = found.IntersectBy(uids.Split(' '), UidOf).ToList();
        if (remaining.Count == 0)
            return Progress.Done;

        string? refusal = null;
        foreach (var one in remaining.Where(one => one.Live!["metadata"]!["deletionTimestamp"] is null))
        {
            var refused = await scope.ChangeAsync(
                [ChangeOf(one)],
                () => DeleteAsync(api, one, scope.CancellationToken),
                answer => answer is null);
            refusal ??= refused;
        }

        return Progress.NotYet(new Cause.PodsNotReady(), refusal ?? $"{remaining[0].Key} is being deleted");
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var found = await FindAsync(scope, api);
        foreach (var key in found.Select(one => one.Key))
        {
            FutureCluster.Of(scope)!.NoteDeleted(key.Id());
            if (IsPod(key)
                && await DrainPreview.RefusalAsync(api, PodOf(key), scope.CancellationToken) is { } why)
                new Hindrance($"{key} may not leave: {why}", scope.PlannedChanges.Count == 0).Report(scope);
        }

        await scope.ListAsync(found.ConvertAll(ChangeOf));
        await ConfirmLossesAsync(scope, found);
    }

    private static Task ConfirmLossesAsync(ClusterScope scope, List<FoundObject> found)
    {
        var losses =
            from one in found
            where one.Key.HoldsData()
            select new Loss(LossKind.StoredObject, $"{one.Key}", $"{one.Key} is deleted with its data.") { CreatedAt = CreationOf(one) };
        return new DataLoss("Delete objects with their data", [.. losses]) { MayBeUnattended = true }.ConfirmAsync(scope);
    }

    private static DateTimeOffset? CreationOf(FoundObject found) =>
        found.Live!["metadata"]!["creationTimestamp"]?.GetValue<DateTimeOffset>();

    private static bool IsPod(ObjectKey key) => key is { Group: "", Kind: "Pod" };

    private static V1Pod PodOf(ObjectKey key) =>
        new() { Metadata = new() { Name = key.Name, NamespaceProperty = key.Namespace } };

    private static string UidOf(FoundObject found) => $"{found.Live!["metadata"]!["uid"]}";

    private static Change ChangeOf(FoundObject found) => found.Key.ChangeBy(Verbs.Delete);

    /// <summary>Returns the refusal of a budget, or null.</summary>
    private static async Task<string?> DeleteAsync(KubernetesApi api, FoundObject found, CancellationToken token)
    {
        var key = found.Key;
        if (!IsPod(key))
        {
            await api.DeleteInBackgroundAsync(found.Path, token);
            return null;
        }

        var refusal = await api.EvictAsync(PodOf(key), dryRun: false, token);
        return refusal is null ? null : $"{key} may not leave: {refusal}";
    }

    private async Task<List<FoundObject>> FindAsync(ClusterScope scope, KubernetesApi api)
    {
        if (!HasFilter(scope.Context))
            throw new StepInputException("A deletion needs an object name, a label or a field.");

        var found = await SelectAsync(scope, api);
        if (found.Exists(one => one.Key is { Group: "", Kind: "Node" }))
            throw new StepInputException("This step deletes no Node. Use the operation worker-remove.");
        if (found.Find(one => one.Key.HoldsData()) is { } precious)
            Protection.Guard(scope.Plan.Spec, $"The deletion of {precious.Key}");

        return found;
    }
}
