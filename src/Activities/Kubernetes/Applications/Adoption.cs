using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>A name is no proof of ownership. Only an entry with the field adopt may replace what somebody else has installed.</summary>
internal sealed class Adoption(ClusterScope scope, ClusterObjects objects, Owners owners)
{
    private const string Remedy = "Choose another name, or write adopt: true to take it over.";

    /// <summary>A preview lists the adoptions as losses.</summary>
    public async Task<List<string>> RefusalsAsync(ApplicationSpec entry, Inventory inventory, IEnumerable<JsonObject> items)
    {
        var taken = entry is ChartSpec
            ? await ReleaseAsync(entry, inventory)
            : await ObjectsAsync(entry, inventory, items);
        if (!entry.Adopt)
            return taken.ConvertAll(one => $"{one.Subject} exists, and Masterplan did not install it. {Remedy}");

        foreach (var (subject, loss) in taken)
            scope.Foresee(new(LossKind.Workload, $"{subject}/owner", $"{subject} is adopted by {inventory.Title}. {loss}"));

        return [];
    }

    /// <summary>A field that the object lacks is only added.</summary>
    private static IEnumerable<string> Overwritten(JsonNode? desired, JsonNode? live, string path) => (desired, live) switch
    {
        (_, null) => [],
        (JsonObject wanted, JsonObject found) =>
            wanted.SelectMany(field => Overwritten(field.Value, found[field.Key], $"{path}.{field.Key}")),
        _ when ObjectDrift.IsAsDesired(desired, live) => [],
        _ => [path.TrimStart('.')],
    };

    private async Task<List<Taken>> ReleaseAsync(ApplicationSpec entry, Inventory inventory)
    {
        if (inventory.IsStored)
            return [];
        if (await HelmRelease.HistoryAsync(objects.Api, inventory, scope.CancellationToken) is not [.., var last])
            return [];
        if (entry.Mode == ApplicationSpec.Once && last.IsDeployed)
            return [];

        var endangered = entry.Adopt ? last.Keys.Where(key => entry.DeleteData || !key.HoldsData()) : [];
        var titles = string.Join(", ", endangered.Select(key => $"{key.Kind} {key.Name}"));
        var loss = $"Its values are replaced, and these are deleted unless the chart has them: {titles}.";
        return [new($"The Helm release {entry.Namespace}/{entry.Name}", loss)];
    }

    private async Task<List<Taken>> ObjectsAsync(ApplicationSpec entry, Inventory inventory, IEnumerable<JsonObject> items)
    {
        if (entry.Mode == ApplicationSpec.Once)
            return [];

        var taken = new List<Taken>();
        var known = inventory.HasLeftObjectsAlone ? [] : inventory.Objects;
        foreach (var item in items.ExceptBy(known, item => ObjectKey.Of(item, entry.Namespace)))
        {
            if (await objects.FindAsync(item, entry.Namespace) is not { Live: not null } found || !IsForeign(found))
                continue;

            var desired = ClusterObjects.Normalized(item, found.Key);
            desired.Remove("status");
            if (string.Join(", ", Overwritten(desired, found.Live, "")) is { Length: > 0 } fields)
                taken.Add(new($"{found.Key}", $"These fields lose their values: {fields}."));
            if (entry.Adopt)
                WarnOfSurplus(found, desired);
        }

        return taken;
    }

    /// <summary>A manifest may set only a part of an object, so an adoption removes no field.</summary>
    private void WarnOfSurplus(FoundObject found, JsonObject desired)
    {
        var handover = Handover.Find(found.Live, ManifestInstaller.Manager, Handover.Installers);
        var surplus = handover?.Surplus(desired).Where(path => path.Split('.')[0] != "metadata");
        var fields = string.Join(", ", surplus ?? []);
        if (fields.Length > 0)
            scope.WarnAhead($"{found.Key} keeps these fields of its earlier installation: {fields}.");
    }

    /// <summary>The objects of add-ons have a refusal of their own.</summary>
    private bool IsForeign(FoundObject found) =>
        !found.IsAppliedBy(ManifestInstaller.Manager)
        && !found.IsAppliedBy(KubernetesApi.FieldManager)
        && !owners.IsOfStayingChart(found)
        && !owners.IsOfLeavingChart(found);

    private sealed record Taken(string Subject, string Loss);
}
