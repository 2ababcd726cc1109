using System.Collections.Concurrent;
using Masterplan.Activities.Applications;
using Masterplan.Activities.Drills;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Undeletion;

[Activity("Masterplan", "Recovery", "Creates missing objects again from a backup, and binds their volumes. Overwrites nothing.",
    DisplayName = "Undelete objects")]
public sealed class UndeleteObjects : ClusterActivity, IPreviewed
{
    private const string Manager = "masterplan-undelete";
    private const string BackupProperty = "ChosenBackup";

    [Input(DisplayName = "Namespace", Description = "The objects' namespace; empty for objects that have none.")]
    public Input<string> Namespace { get; set; } = new("");

    [Input(DisplayName = "Objects", Description = "Such as deployment/web, with commas between them; empty takes the whole namespace.")]
    public Input<string> Objects { get; set; } = new("");

    [Input(DisplayName = "Backup", Description = "The backup's id; empty takes the newest that has the objects.")]
    public Input<string> Backup { get; set; } = new("");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var reader = scope.Service<BackupReader>();
        var saved = await reader.FindAsync(scope, RequestOf(scope), scope.Context.GetProperty<string>(BackupProperty));
        var backups = string.Join(", ", saved.Backups);

        // A backup that is taken from now on has only a part of the objects.
        if (scope.Preview is null && scope.Context.GetProperty<string>(BackupProperty) is null)
        {
            scope.Context.SetProperty(BackupProperty, saved.Backups[0]);
            return Progress.NotYet($"The objects are taken from backup {backups}", TimeSpan.Zero);
        }

        var plan = await UndeletePlan.ReadAsync(scope, api, saved);
        if (plan.Terminating is { } terminating)
            return Progress.NotYet($"{terminating} is still being deleted");

        foreach (var fate in plan.Claims.Where(fate => fate.Fate == VolumeFate.Released))
            await ReserveAsync(scope, api, fate);
        foreach (var rank in plan.Missing.GroupBy(one => one.Rank).OrderBy(rank => rank.Key))
            await scope.ChangeAsync([.. rank.Select(Creation)], () => CreateAllAsync(scope, api, rank));

        plan.Warnings.ForEach(scope.Warn);
        if (scope.Preview is not null)
        {
            await scope.DescribeAsync($"The objects are taken from backup {backups}.");
            foreach (var fate in plan.Claims.Where(fate => fate.CanReturn))
                await scope.DescribeAsync($"{fate}");
            return Progress.Done;
        }

        await ReturnOwnersAsync(scope, api, saved);
        reader.Forget();
        scope.Context.JournalData["Backup"] = backups;
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.TryAsync(AttemptAsync);

    private static Change Creation(SavedObject saved) => new(ChangeKind.Api, $"Creating {saved}");

    /// <summary>A volume that names a claim without its uid waits for that claim, and no other can take it.</summary>
    private static Task ReserveAsync(ClusterScope scope, KubernetesApi api, ClaimFate fate)
    {
        var holder = new JsonObject
        {
            ["namespace"] = fate.Claim.Namespace, ["name"] = fate.Claim.Name, ["uid"] = null, ["resourceVersion"] = null,
        };
        var patch = new JsonObject { ["spec"] = new JsonObject { ["claimRef"] = holder } };
        return scope.ChangeAsync(
            [new(ChangeKind.Api, $"Reserving volume '{fate.Volume}' for {fate.Claim}")],
            () => api.PatchAsync($"/api/v1/{SavedObject.Volumes}/{fate.Volume}", patch, scope.CancellationToken));
    }

    private static async Task CreateAllAsync(ClusterScope scope, KubernetesApi api, IEnumerable<SavedObject> objects)
    {
        var warnings = new ConcurrentQueue<string>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = scope.CancellationToken };
        await Parallel.ForEachAsync(objects, options, async (saved, token) =>
        {
            if (await CreateAsync(api, saved, token) is { } warning)
                warnings.Enqueue(warning);
        });

        foreach (var warning in warnings)
            scope.Warn(warning);
    }

    /// <summary>Returns a warning if the result differs from the backup.</summary>
    private static async Task<string?> CreateAsync(KubernetesApi api, SavedObject saved, CancellationToken token)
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

    /// <summary>The run's changes name the objects that it has created, also in earlier attempts.</summary>
    private static async Task ReturnOwnersAsync(ClusterScope scope, KubernetesApi api, SavedObjects saved)
    {
        var changes = await scope.Service<ChangeLog>().ListAsync(scope.Run, scope.CancellationToken);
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

        bool IsCreated(SavedObject one) => changes.Any(change => change.EndsWith(Creation(one).What, StringComparison.Ordinal));
    }

    private UndeleteRequest RequestOf(ClusterScope scope) =>
        new(scope.Context.Get(Namespace) ?? "", scope.Context.Get(Objects) ?? "", scope.Context.Get(Backup) ?? "");
}
