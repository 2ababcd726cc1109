using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>Checks manifests and charts before their spec is stored.</summary>
internal static class ApplicationChecks
{
    /// <summary>Throws <see cref="ConfigurationException"/> for a missing secret, a wrong file, or a name that somebody else has.</summary>
    public static async Task CheckAsync(ClusterScope scope, ClusterSpec? current)
    {
        var known = ApplicationRules.Entries(current ?? new()).Select(item => (item.Entry.Url, item.Entry.Sha256)).ToHashSet();
        var faults = MissingSecrets(scope);
        if (UntrustedPlan.IsUnderWay)
        {
            Refuse(scope, faults);
            return;
        }

        foreach (var (path, entry) in ApplicationRules.Entries(scope.Plan.Spec))
        {
            if (entry.Url.Length > 0 && !known.Contains((entry.Url, entry.Sha256)) && await FaultOfFileAsync(scope, entry) is { } fault)
                faults.Add(new($"{path}.url", fault));
        }

        if (faults.Count == 0 && current is not null && HaveChanged(current, scope.Plan.Spec))
            faults.AddRange(await TakenNamesAsync(scope));

        Refuse(scope, faults);
    }

    public static void DemandSecrets(ClusterScope scope) => Refuse(scope, MissingSecrets(scope));

    public static bool HaveChanged(ClusterSpec current, ClusterSpec next) =>
        SpecChanges.Between(current, current with { Manifests = next.Manifests, Charts = next.Charts }).Count > 0;

    private static async Task<List<ConfigurationFault>> TakenNamesAsync(ClusterScope scope)
    {
        try
        {
            var api = await scope.AnyApiServerAsync();
            var inventories = await Inventory.ListAsync(api, scope.CancellationToken);
            return await new ApplicationSync(scope, api, inventories).TakenNamesAsync();
        }
        catch (Exception exception) when (exception is MasterplanException or NotYetException || Transience.IsTransient(exception))
        {
            // The run may bring the API server back, and checks again.
            return [];
        }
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
}
