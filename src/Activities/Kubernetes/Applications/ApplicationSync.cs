using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>Brings the manifests and charts of a cluster to its spec. It throws <see cref="NotYetException"/> while it waits.</summary>
internal sealed class ApplicationSync(ClusterScope scope, KubernetesApi api, IReadOnlyList<Inventory> inventories)
{
    private static readonly StepProperty<int> FinishedProperty = new("FinishedEntries");
    private static readonly StepProperty<string> AwaitedProperty = new("AwaitedInventory");

    private readonly ClusterObjects _objects = new(scope, api);
    private readonly List<ApplicationSpec> _entries = ApplicationRules.InOrder(scope.Plan.Spec);
    private readonly Dictionary<string, List<JsonObject>> _manifests = new(StringComparer.Ordinal);

    private int Finished => scope.Context.Get(FinishedProperty);

    public static async Task AdvanceAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        await KeepWaitingAsync(scope, api);

        var inventories = await Inventory.ListAsync(api, scope.CancellationToken);
        if (inventories.Count + scope.Plan.Spec.Manifests.Count + scope.Plan.Spec.Charts.Count > 0)
            await new ApplicationSync(scope, api, inventories).AdvanceAsync();
    }

    /// <summary>Most attempts find the same rollout unfinished, and need no look at the other entries.</summary>
    private static async Task KeepWaitingAsync(ClusterScope scope, KubernetesApi api)
    {
        if (scope.Context.Get(AwaitedProperty) is not { } path)
            return;
        if (await Inventory.FindAsync(api, path, scope.CancellationToken) is { IsReady: false } awaited)
            await NamingAsync(awaited, new(scope), () => Rollouts.WaitAsync(scope, new(scope, api), awaited.Objects));
    }

    public async Task<List<ConfigurationFault>> TakenNamesAsync()
    {
        var (secrets, owners) = (new OwnSecrets(scope), new Owners(_entries, inventories));
        var faults = new List<ConfigurationFault>();
        foreach (var (path, entry) in ApplicationRules.Entries(scope.Plan.Spec))
        {
            if (entry is ManifestSpec manifest)
                await LoadAsync(manifest, secrets);

            var refusals = await RefusalsAsync(entry, InventoryOf(entry), owners);
            faults.AddRange(refusals.Select(refusal => new ConfigurationFault($"{path}.adopt", refusal)));
        }

        return faults;
    }

    private Task<List<string>> RefusalsAsync(ApplicationSpec entry, Inventory inventory, Owners owners) =>
        new Adoption(scope, _objects, owners).RefusalsAsync(entry, inventory, _manifests.GetValueOrDefault(entry.Name, []));

    /// <summary>Nothing is deleted before all entries are available, because one of them may be its successor.</summary>
    private async Task AdvanceAsync()
    {
        ApplicationChecks.DemandSecrets(scope);
        var secrets = new OwnSecrets(scope);
        var staying = _entries.ConvertAll(InventoryOf);
        var open = _entries.Where((_, position) => !IsFinished(position, staying[position]));
        foreach (var manifest in open.OfType<ManifestSpec>())
            await NamingAsync(InventoryOf(manifest), secrets, () => LoadAsync(manifest, secrets));

        var owners = new Owners(_entries, inventories);
        owners.Want(_entries.SelectMany(WantedBy));
        var pruner = new Pruner(scope, _objects, owners);
        await InstallAsync(staying, secrets, owners);

        // In reverse, so that an object goes before the controller that releases it.
        foreach (var gone in owners.Leaving.OrderByDescending(held => held.Position))
            await NamingAsync(gone, secrets, () => pruner.RemoveAsync(gone));
        foreach (var inventory in staying.Where(held => held.Stale.Count > 0).Reverse())
            await NamingAsync(inventory, secrets, () => pruner.PruneStaleAsync(inventory));
    }

    /// <summary>An attempt continues at the entry for which the last one has waited.</summary>
    private async Task InstallAsync(List<Inventory> staying, OwnSecrets secrets, Owners owners)
    {
        foreach (var (position, entry) in _entries.Index())
        {
            var inventory = staying[position];
            if (IsFinished(position, inventory))
            {
                owners.Want(inventory.Objects);
                continue;
            }

            inventory.Position = position;
            inventory.IsOnce = entry.Mode == ApplicationSpec.Once;
            inventory.DeletesData = entry.DeleteData;
            await NamingAsync(inventory, secrets, () => SyncAsync(entry, inventory, secrets, owners));
            if (position >= Finished)
            {
                scope.Context.Set(FinishedProperty, position + 1);
                DurableActivity.RenewDeadline(scope.Context);
            }
        }
    }

    private static async Task NamingAsync(Inventory inventory, OwnSecrets secrets, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (NotYetException wait)
        {
            throw new NotYetException(CauseOf(wait.Progress.Cause), MessageOf(wait));
        }
        catch (MasterplanException fault)
        {
            throw new ApplicationFailedException(MessageOf(fault), fault.IsTransient) { Cause = CauseOf(fault.Cause) };
        }

        // The messages of Helm and of the API server may quote a secret, so the fault is not kept as the inner exception.
        string MessageOf(Exception fault) =>
            $"{(inventory.IsChart ? "Chart" : "Manifest")} '{inventory.Name}': {secrets.Hide(fault.Message)}";

        static Cause CauseOf(Cause? known) => known is Cause.OfNode or Cause.ApiUnavailable ? known : new Cause.ApplicationFails();
    }

    private Inventory InventoryOf(ApplicationSpec entry) => inventories.FirstOrDefault(held => held.IsOf(entry))
        ?? new() { Name = entry.Name, IsChart = entry is ChartSpec, Namespace = entry is ChartSpec ? entry.Namespace : "" };

    private bool IsFinished(int position, Inventory inventory) => position < Finished && inventory.IsReady;

    private bool IsHandedOver(ApplicationSpec entry) => entry.Mode == ApplicationSpec.Once && InventoryOf(entry).IsReady;

    private IEnumerable<ObjectKey> WantedBy(ApplicationSpec entry)
    {
        var space = ObjectKey.OfNamespace(entry.Namespace);
        if (entry is ChartSpec)
            return [space];
        var keys = _manifests.TryGetValue(entry.Name, out var objects)
            ? objects.Select(item => ObjectKey.Of(item, entry.Namespace))
            : InventoryOf(entry).Objects;
        return keys.SelectMany(key => new[] { key, ObjectKey.OfNamespace(key.Namespace) }).Append(space);
    }

    private async Task LoadAsync(ManifestSpec manifest, OwnSecrets secrets)
    {
        if (IsHandedOver(manifest))
            return;
        if (manifest.Url.Length == 0)
        {
            _manifests[manifest.Name] = [.. Whole(ManifestText.ReadContent(manifest.Content)).Select(secrets.Expand)];
            return;
        }

        try
        {
            _manifests[manifest.Name] = Whole(ManifestText.ReadFile(await scope.DownloadAsync(manifest)));
        }
        catch (DownloadException fault) when (InventoryOf(manifest) is { IsReady: true } held && held.Digest == secrets.DigestOf(manifest))
        {
            // A server that is down must not stop a restore.
            scope.Warn($"Manifest '{manifest.Name}' is installed, but was not checked for drift: {fault.Message}");
        }
    }

    /// <summary>An object that cannot be read would count as one that has left the spec.</summary>
    private static List<JsonObject> Whole((List<JsonObject> Objects, List<string> Faults) read) =>
        read.Faults is [var fault, ..] ? throw new ApplicationFailedException(fault, isTransient: false) : read.Objects;

    private async Task SyncAsync(ApplicationSpec entry, Inventory inventory, OwnSecrets secrets, Owners owners)
    {
        if (!IsHandedOver(entry) && (entry is ChartSpec || _manifests.ContainsKey(entry.Name)))
        {
            if (await RefusalsAsync(entry, inventory, owners) is { Count: > 0 } refusals)
                throw new ApplicationFailedException(string.Join(' ', refusals), isTransient: false);
            if (await ApplyAsync(entry, inventory, secrets, owners) is not { } wanted)
                return;

            var earlier = inventory.IsOnce ? [] : inventory.Stale.Union(inventory.Objects);
            inventory.Stale = [.. earlier.Where(key => !owners.Wants(key))];
            inventory.Objects = wanted;
            new SparedObjects(scope).Remove([SparedObjects.KeyOf(inventory), .. wanted]);
            await inventory.SaveAsync(scope, api);
            var waits = entry.Wait && scope.Plan.Workers.Count > 0;
            if (!inventory.IsReady)
                await scope.ForecastAsync(() => _objects.Checks.CheckPodsAsync(wanted, inventory.Title, waits));
            if (!inventory.IsReady && waits)
                await scope.WaitAsync(() => WaitForRolloutsAsync(inventory));

            inventory.IsReady = true;
        }

        await inventory.SaveAsync(scope, api);
    }

    private async Task WaitForRolloutsAsync(Inventory inventory)
    {
        scope.Context.Set(AwaitedProperty, inventory.Path);
        await Rollouts.WaitAsync(scope, _objects, inventory.Objects);
    }

    private async Task<List<ObjectKey>?> ApplyAsync(ApplicationSpec entry, Inventory inventory, OwnSecrets secrets, Owners owners)
    {
        if (entry is ChartSpec chart)
            return await new ChartInstaller(scope, _objects, inventory, owners).SyncAsync(chart, secrets);

        var installer = new ManifestInstaller(scope, _objects, inventory, owners);
        return await installer.SyncAsync(entry, _manifests[entry.Name], secrets.DigestOf(entry));
    }
}
