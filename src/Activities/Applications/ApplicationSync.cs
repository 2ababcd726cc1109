using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Artifacts;

namespace Masterplan.Activities.Applications;

/// <summary>Brings the manifests and charts of a cluster to its spec. It throws <see cref="NotYetException"/> while it waits.</summary>
internal sealed class ApplicationSync(ClusterScope scope, KubernetesApi api, IReadOnlyList<Inventory> inventories)
{
    private readonly ClusterObjects _objects = new(scope, api);
    private readonly List<ApplicationSpec> _entries = ApplicationRules.InOrder(scope.Plan.Spec);
    private readonly Dictionary<string, List<JsonObject>> _manifests = new(StringComparer.Ordinal);

    public static async Task AdvanceAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        var inventories = await Inventory.ListAsync(api, scope.CancellationToken);
        if (inventories.Count + scope.Plan.Spec.Manifests.Count + scope.Plan.Spec.Charts.Count > 0)
            await new ApplicationSync(scope, api, inventories).AdvanceAsync();
    }

    /// <summary>Throws <see cref="ConfigurationException"/> for a secret that is not stored, or a new address with a wrong file.</summary>
    public static async Task CheckAsync(ClusterScope scope, ClusterSpec? current)
    {
        var known = ApplicationRules.Entries(current ?? new()).Select(item => (item.Entry.Url, item.Entry.Sha256)).ToHashSet();
        var faults = MissingSecrets(scope);
        foreach (var (path, entry) in ApplicationRules.Entries(scope.Plan.Spec))
        {
            if (entry.Url.Length > 0 && !known.Contains((entry.Url, entry.Sha256)) && await FaultOfFileAsync(scope, entry) is { } fault)
                faults.Add(new($"{path}.url", fault));
        }

        Refuse(scope, faults);
    }

    private static async Task<string?> FaultOfFileAsync(ClusterScope scope, ApplicationSpec entry)
    {
        try
        {
            var content = await scope.DownloadAsync(entry);
            return entry is ManifestSpec ? ManifestText.ReadFile(content).Faults.FirstOrDefault() : null;
        }
        catch (DownloadException fault)
        {
            // The run waits for a server that is down.
            return fault.IsTransient ? null : fault.Message;
        }
    }

    private static List<ConfigurationFault> MissingSecrets(ClusterScope scope) =>
    [
        .. SecretReferences.Of(scope.Plan.Spec).Where(secret => scope.Secrets.FindOwn(scope.Cluster, secret.Name) is null)
            .Select(secret => new ConfigurationFault(secret.Path,
                $"The secret '{secret.Name}' is not stored. Run `masterplan secrets set {scope.Cluster} {secret.Name}`.")),
    ];

    private static void Refuse(ClusterScope scope, List<ConfigurationFault> faults)
    {
        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{scope.Cluster}'", faults);
    }

    /// <summary>Removals come first and in reverse, so that an object goes before the controller that releases it.</summary>
    private async Task AdvanceAsync()
    {
        Refuse(scope, MissingSecrets(scope));
        var secrets = new OwnSecrets(scope);
        foreach (var manifest in _entries.OfType<ManifestSpec>())
            await NamingAsync(InventoryOf(manifest), secrets, () => LoadAsync(manifest, secrets));
        var pruner = new Pruner(scope, _objects);
        pruner.Spare(_entries.SelectMany(WantedBy));
        foreach (var gone in inventories.Where(held => !_entries.Exists(held.IsOf)).OrderByDescending(held => held.Position))
            await NamingAsync(gone, secrets, () => RemoveAsync(gone, pruner));
        foreach (var (position, entry) in _entries.Index())
        {
            var inventory = InventoryOf(entry);
            inventory.Position = position;
            inventory.IsOnce = entry.Mode == ApplicationSpec.Once;
            inventory.DeletesData = entry.DeleteData;
            await NamingAsync(inventory, secrets, () => SyncAsync(entry, inventory, secrets, pruner));
        }
    }

    private static async Task NamingAsync(Inventory inventory, OwnSecrets secrets, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (MasterplanException fault)
        {
            // The messages of Helm and of the API server may quote a secret, so the fault is not kept as the inner exception.
            var message = $"{(inventory.IsChart ? "Chart" : "Manifest")} '{inventory.Name}': {secrets.Hide(fault.Message)}";
            throw fault is NotYetException ? new NotYetException(message) : new ApplicationFailedException(message, fault.IsTransient);
        }
    }

    private Inventory InventoryOf(ApplicationSpec entry) => inventories.FirstOrDefault(held => held.IsOf(entry))
        ?? new() { Name = entry.Name, IsChart = entry is ChartSpec, Namespace = entry is ChartSpec ? entry.Namespace : "" };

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
            _manifests[manifest.Name] = [.. ManifestText.ReadContent(manifest.Content).Objects.Select(secrets.Expand)];
            return;
        }

        try
        {
            var (objects, faults) = ManifestText.ReadFile(await scope.DownloadAsync(manifest));
            _manifests[manifest.Name] = faults.Count == 0 ? objects : throw new ApplicationFailedException(faults[0], isTransient: false);
        }
        catch (DownloadException fault) when (InventoryOf(manifest) is { IsReady: true } held && held.Digest == secrets.DigestOf(manifest))
        {
            // A server that is down must not stop a restore.
            scope.Warn($"Manifest '{manifest.Name}' is installed, but was not checked for drift: {fault.Message}");
        }
    }

    private async Task SyncAsync(ApplicationSpec entry, Inventory inventory, OwnSecrets secrets, Pruner pruner)
    {
        if (!IsHandedOver(entry) && (entry is ChartSpec || _manifests.ContainsKey(entry.Name)))
        {
            var wanted = entry is ChartSpec chart
                ? await new ChartInstaller(scope, _objects, inventory, pruner).SyncAsync(chart, secrets)
                : await new ManifestInstaller(scope, _objects, inventory).SyncAsync(entry, _manifests[entry.Name], secrets.DigestOf(entry));
            if (wanted is null)
                return;
            if (!inventory.IsOnce)
                await pruner.PruneAsync(inventory, [.. inventory.Objects.Except(wanted)]);
            inventory.Objects = wanted;
            await inventory.SaveAsync(scope, api);
            if (!inventory.IsReady && entry.Wait && scope.Preview is null && scope.Plan.Workers.Count > 0)
                await Rollouts.WaitAsync(scope, _objects, wanted);
            inventory.IsReady = true;
        }

        await inventory.SaveAsync(scope, api);
    }

    private async Task RemoveAsync(Inventory inventory, Pruner pruner)
    {
        if (inventory.IsOnce)
            scope.Warn($"The objects of {inventory.Title} stay, because its mode was once.");
        else if (inventory.IsChart)
            await new ChartInstaller(scope, _objects, inventory, pruner).RemoveAsync();
        else
            await pruner.PruneAsync(inventory, inventory.Objects);
        await scope.ChangeAsync([new(ChangeKind.Api, $"Deleting the inventory of {inventory.Title}")],
            () => api.DeleteAsync(inventory.Path, scope.CancellationToken));
    }
}

internal static class ApplicationDownloads
{
    public static Task<byte[]> DownloadAsync(this ClusterScope scope, ApplicationSpec entry) =>
        scope.Service<PinnedDownloads>().ReadAsync(entry.Url, entry.Sha256, scope.LoginAt(entry.Url), scope.CancellationToken);

    public static RegistryLogin? LoginAt(this ClusterScope scope, string url) =>
        scope.Secrets.RegistryLogins(scope.Cluster).GetValueOrDefault(new Uri(url).Authority);
}
