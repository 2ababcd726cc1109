using System.Collections.Concurrent;
using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups.Undeletion;

/// <summary>Makes the changes of an undelete.</summary>
internal sealed class ObjectWriter(ClusterScope scope, KubernetesApi api)
{
    public const string Manager = "masterplan-undelete";

    private const int MostNamed = 5;

    /// <summary>One statement records a batch, and databases limit the number of its values.</summary>
    private const int BatchSize = 500;

    private readonly ConcurrentQueue<(SavedObject Object, MasterplanException Fault)> _refused = new();
    private readonly ConcurrentQueue<string> _warnings = new();

    /// <summary>A refused object does not stop the others: one of them may be the backend of the webhook that has refused it.</summary>
    public async Task CreateAllAsync(IEnumerable<SavedObject> missing)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = scope.CancellationToken };
        foreach (var rank in missing.GroupBy(one => one.Rank).OrderBy(rank => rank.Key))
        {
            var ready = rank.Where(one => !MayReplaceRefusedData(one)).ToList();
            foreach (var batch in ready.Chunk(BatchSize))
                await scope.ChangeAsync(
                    [.. batch.Select(Creation)], () => Parallel.ForEachAsync(batch, options, TryCreateAsync));
        }

        foreach (var warning in _warnings)
            scope.Warn(warning);
    }

    public void ThrowRefusals()
    {
        if (_refused.IsEmpty)
            return;

        var reasons = string.Join("; ", _refused.Take(MostNamed).Select(one => one.Fault.Message));
        throw new KubernetesException(
            $"Kubernetes has refused {_refused.Count} of the objects: {reasons}", _refused.Any(one => one.Fault.IsTransient));
    }

    /// <summary>A volume that names a claim without its uid waits for that claim, and no other can take it.</summary>
    public Task ReserveAsync(ClaimFate fate)
    {
        var holder = new JsonObject
        {
            ["namespace"] = fate.Claim.Namespace, ["name"] = fate.Claim.Name, ["uid"] = null, ["resourceVersion"] = null,
        };
        var patch = new JsonObject { ["spec"] = new JsonObject { ["claimRef"] = holder } };
        return scope.ChangeAsync(
            [Change.Of(Verbs.Reserve, Subjects.Volume, fate.Volume!, cause: $"{fate.Claim}")],
            () => api.PatchAsync(BoundClaim.Volumes.Below(fate.Volume!), patch, scope.CancellationToken));
    }

    /// <summary>The run's changes name the objects that it has created, also in earlier attempts.</summary>
    public async Task ReturnOwnersAsync(SavedObjects saved)
    {
        var changes = await scope.Service<ChangeLog>().ReadAsync(scope.Run, scope.CancellationToken);
        var made = changes.Select(change => change.Data).ToHashSet();
        var objects = new ClusterObjects(scope, api);
        foreach (var owned in saved.Objects.Where(one => one.Owners.Any() && IsCreated(one)))
        {
            var references = new JsonArray();
            foreach (var reference in owned.Owners.Select(owner => owner.DeepClone().AsObject()))
            {
                var owner = reference.DeepClone().AsObject();
                owner["metadata"] = new JsonObject { ["name"] = $"{reference["name"]}" };
                if (await objects.FindAsync(owner, owned.Namespace) is not { Live: { } live })
                    continue;

                reference["uid"] = $"{live["metadata"]!["uid"]}";
                references.Add(reference);
            }

            var patch = new JsonObject { ["metadata"] = new JsonObject { ["ownerReferences"] = references } };
            if (references.Count > 0)
                await api.TryPatchAsAsync(Manager, owned.Path, patch, scope.CancellationToken);
        }

        bool IsCreated(SavedObject one) => made.Contains(Creation(one).Data);
    }

    /// <summary>
    /// A StatefulSet creates its claim again with the size of its template, which may be too small.
    /// </summary>
    public async Task RequestWholeVolumeAsync(SavedObject claim)
    {
        var token = scope.CancellationToken;
        var volume = await api.GetAsync(BoundClaim.Volumes.Below(ClaimFate.VolumeOf(claim.Content)), token);
        var size = volume.String("spec.capacity.storage");
        if (volume is null || size == claim.Content.String("spec.resources.requests.storage"))
            return;

        var resources = new JsonObject { ["requests"] = new JsonObject { ["storage"] = size } };
        var patch = new JsonObject { ["spec"] = new JsonObject { ["resources"] = resources } };
        try
        {
            await api.TryPatchAsAsync(Manager, claim.Path, patch, token);
        }
        catch (KubernetesException refusal) when (!refusal.IsTransient)
        {
            scope.Warn($"{claim} requests less than the {size} of its volume. {refusal.Message}");
        }
    }

    /// <summary>Returns a warning if the result differs from the backup.</summary>
    private async Task<string?> CreateAsync(SavedObject saved, CancellationToken token)
    {
        var (collection, item) = (saved.Resource.PathIn(saved.Namespace), saved.ForCreation());
        try
        {
            if (await api.CreateAsync(Manager, collection, item, token))
                return null;
        }
        catch (KubernetesException refusal) when (refusal.IsInvalidObject && saved.Resource.Name == "services")
        {
            Recreation.RemoveAssigned(saved.Resource.Name, item["spec"]!.AsObject());
            await api.CreateAsync(Manager, collection, item, token);
            return $"{saved} has a new address and new node ports, because another Service has taken one of them.";
        }

        if (saved is not { Resource.Name: "serviceaccounts", Name: "default" })
            return $"{saved} was created by somebody else meanwhile, and stays as it is.";

        // Kubernetes has just created an empty one with the namespace.
        item["metadata"]!.AsObject().Remove("managedFields");
        await api.TryPatchAsAsync(Manager, saved.Path, item, token);
        return null;
    }

    private async ValueTask TryCreateAsync(SavedObject saved, CancellationToken token)
    {
        try
        {
            if (await CreateAsync(saved, token) is { } warning)
                _warnings.Enqueue(warning);
        }
        catch (NotYetException unserved)
        {
            // The other objects need not wait for this one's kind or namespace.
            _refused.Enqueue((saved, new KubernetesException(unserved.Message, isTransient: true)));
        }
        catch (MasterplanException fault)
        {
            _refused.Enqueue((saved, fault));
        }
    }

    /// <summary>A StatefulSet or an operator would create an empty claim, or a new password.</summary>
    private bool MayReplaceRefusedData(SavedObject saved) => _refused.Any(refused =>
        saved.Creates(refused.Object) || (saved.Resource.IsCustom && refused.Object.Resource.Name is SavedObject.Claims or "secrets"));

    private static Change Creation(SavedObject saved) =>
        Change.Of(Verbs.Create, saved.Resource.Kind, saved.Resource.IdOf(saved.Content));
}
