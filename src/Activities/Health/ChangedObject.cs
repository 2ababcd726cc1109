using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

/// <summary>An object of an add-on, or a role binding of a component, that somebody has changed.</summary>
internal sealed record ChangedObject(string Owner, string Path, string Title)
{
    private static readonly ApiPath Bindings = ApiPath.List<V1ClusterRoleBinding>();

    /// <summary>
    /// By component. API servers create these roles and their bindings only when they start.
    /// </summary>
    public static IReadOnlyDictionary<string, string> BuiltInRoles { get; } = new Dictionary<string, string>
    {
        [StaticPods.KubeProxy] = "system:node-proxier",
        [StaticPods.Scheduler] = "system:kube-scheduler",
        [StaticPods.ControllerManager] = "system:kube-controller-manager",
    };

    /// <summary>Empty if the object is missing.</summary>
    public IReadOnlyList<string> Fields { get; init; } = [];

    public static async Task<IReadOnlyList<ChangedObject>> FindAllAsync(ClusterScope scope, KubernetesApi api)
    {
        var changed = new List<ChangedObject>();
        foreach (var addOn in AddOn.All.Where(addOn => addOn.IsWanted(scope.Plan.Spec)))
        {
            foreach (var desired in addOn.Render(scope.Plan).Where(item => MustExist(scope.Plan, item)))
            {
                var live = await api.GetAsync(ApiPath.Of(desired), scope.CancellationToken);
                if (Compare(addOn.Name, desired, live) is { } change)
                    changed.Add(change);
            }
        }

        foreach (var (component, role) in BuiltInRoles)
        {
            var path = Bindings.Below(role);
            if (await api.GetAsync(path, scope.CancellationToken) is null)
                changed.Add(new(component, path, $"ClusterRoleBinding {role}"));
        }

        return changed;
    }

    /// <summary>
    /// Only a field that another manager has taken over counts.
    /// A field that Masterplan still manages differs because the spec or the release is newer.
    /// </summary>
    public static ChangedObject? Compare(string addOn, JsonObject desired, JsonObject? live)
    {
        var change = new ChangedObject(addOn, ApiPath.Of(desired), ManifestText.Title(desired));

        // AddOnRule reports a workload that is missing or scaled down.
        if (live is null)
            return WorkloadPods.Kinds.Contains($"{desired["kind"]}") ? null : change;

        TunedFields.Keep(desired, live);
        var differing = (
            from entry in live["metadata"]!["managedFields"] as JsonArray ?? []
            from field in Differences(desired, live, entry["fieldsV1"], "")
            select (IsOurs: $"{entry["manager"]}" == KubernetesApi.FieldManager, Field: field))
            .ToLookup(one => one.IsOurs, one => one.Field);
        var taken = differing[false].Except(differing[true]).Except(["spec.replicas"]).ToList();
        return taken.Count == 0 ? null : change with { Fields = taken };
    }

    /// <summary>The add-ons of the first release worked without objects of these kinds.</summary>
    private static bool MustExist(ClusterPlan plan, JsonObject item) =>
        plan.Spec.SettingsVersion > 1 || $"{item["kind"]}" is not ("Role" or "RoleBinding" or "Secret");

    private static IEnumerable<string> Differences(
        JsonNode? desired, JsonNode? live, JsonNode? managed, string path)
    {
        if (desired is null || managed is not JsonObject keys || ObjectDrift.IsAsDesired(desired, live))
            return [];
        if (keys.Count == 0)
            return [path.TrimStart('.')];

        return
            from key in keys
            let inner = key.Key is ['f', ':', .. var name] ? $"{path}.{name}" : path
            from field in Differences(Child(desired, key.Key), Child(live, key.Key), key.Value, inner)
            select field;
    }

    /// <summary>
    /// In managedFields, "f:" precedes the name of a field, and "k:" the keys of a list's item.
    /// </summary>
    private static JsonNode? Child(JsonNode? parent, string key) => (parent, key) switch
    {
        (JsonObject fields, ['f', ':', .. var name]) => fields[name],
        (JsonArray items, ['k', ':', .. var keys]) =>
            items.FirstOrDefault(item => ObjectDrift.IsAsDesired(JsonNode.Parse(keys), item)),
        _ => null,
    };
}
