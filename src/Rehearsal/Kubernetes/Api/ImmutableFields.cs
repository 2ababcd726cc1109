using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Api;

/// <summary>The updates that an API server refuses. tests/Scenarios/updates.txt has an example of each.</summary>
internal static class ImmutableFields
{
    /// <summary>A field with ? may be set once. With =, it has a default that the rehearsal does not store.</summary>
    private const string Table = """
        deployments spec.selector
        replicasets spec.selector
        daemonsets spec.selector
        statefulsets spec.selector spec.serviceName spec.volumeClaimTemplates spec.podManagementPolicy=OrderedReady
        jobs spec.selector spec.completionMode=NonIndexed spec.podFailurePolicy spec.template.spec.containers
        jobs spec.template.spec.initContainers spec.template.spec.volumes spec.template.spec.restartPolicy
        secrets type
        persistentvolumeclaims spec.accessModes spec.selector spec.volumeMode=Filesystem spec.storageClassName? spec.volumeName?
        persistentvolumes spec.csi spec.local spec.hostPath spec.nfs spec.volumeMode=Filesystem spec.nodeAffinity?
        storageclasses provisioner parameters reclaimPolicy=Delete volumeBindingMode=Immediate
        csidrivers spec.attachRequired=true spec.volumeLifecycleModes?
        rolebindings roleRef.kind roleRef.name
        clusterrolebindings roleRef.kind roleRef.name
        priorityclasses value preemptionPolicy=PreemptLowerPriority
        ingressclasses spec.controller
        runtimeclasses handler
        resourcequotas spec.scopes
        endpointslices addressType
        customresourcedefinitions spec.scope spec.names.kind
        pods spec.nodeName? spec.nodeSelector spec.volumes spec.restartPolicy=Always spec.hostNetwork=false
        """;

    private static readonly string[] OfContainers = ["name", "command", "args", "env", "ports", "resources"];

    private static readonly ILookup<string, string> ByPlural = Table.Split('\n')
        .Select(line => line.Split(' '))
        .SelectMany(words => words.Skip(1), (words, rule) => (Plural: words[0], Rule: rule))
        .ToLookup(row => row.Plural, row => row.Rule);

    public static void Check(ResourceType type, JsonObject before, JsonObject after)
    {
        if (type.IsCustom)
            return;

        var rules = ByPlural[type.Plural].Concat(Conditional(type.Plural, before, after));
        if (rules.FirstOrDefault(rule => IsBroken(rule, before, after)) is { } broken)
            throw Refusal(broken.Split('=', '?')[0], "Invalid value: field is immutable");
        if (type.Plural == "pods" && !HaveSameContainers(before, after))
            throw Refusal("spec", "Forbidden: pod updates may not change fields other than `spec.containers[*].image`");
        if (type.Plural == "customresourcedefinitions" && LacksStoredVersion(before, after))
            throw Refusal("status.storedVersions", "Invalid value: must appear in spec.versions");
        if (after.Text("spec", "strategy", "type") == "Recreate" && after.At("spec", "strategy", "rollingUpdate") is not null)
            throw Refusal("spec.strategy.rollingUpdate", "Forbidden: may not be specified when strategy `type` is 'Recreate'");

        ApiException Refusal(string field, string why) => ApiException.Invalid(type.Kind, after.Name(), field, why);
    }

    private static string[] Conditional(string plural, JsonObject before, JsonObject after)
    {
        if (plural is "configmaps" or "secrets" && before.Flag("immutable"))
            return ["immutable", "data", "binaryData"];
        if (plural == "services" && after.Text("spec", "clusterIP") is { Length: > 0 })
            return ["spec.clusterIP?"];
        if (plural != "jobs")
            return [];

        // A suspended Job may still be steered to other nodes, and an indexed one may grow.
        string[] ofStarted = before.Flag("spec", "suspend") ? [] : ["spec.template"];
        return before.Text("spec", "completionMode") == "Indexed" ? ofStarted : [.. ofStarted, "spec.completions=1"];
    }

    private static bool IsBroken(string rule, JsonObject before, JsonObject after)
    {
        var path = rule.Split('=', '?')[0].Split('.');
        var (old, now) = (before.At(path), after.At(path));
        if (rule.Split('=') is [_, var standard])
            return $"{old ?? standard}" != $"{now ?? standard}";

        var isFirstValue = rule.EndsWith('?') && old is null;
        return !isFirstValue && !JsonNode.DeepEquals(old, now);
    }

    private static bool HaveSameContainers(JsonObject before, JsonObject after)
    {
        var (old, now) = (before.Items("spec", "containers").ToList(), after.Items("spec", "containers").ToList());
        return old.Count == now.Count
            && old.Zip(now).All(pair => OfContainers.All(field => JsonNode.DeepEquals(pair.First[field], pair.Second[field])));
    }

    private static bool LacksStoredVersion(JsonObject before, JsonObject after)
    {
        var listed = after.Items("spec", "versions").Select(version => version.Text("name"));
        return before.Texts("status", "storedVersions").Except(listed).Any();
    }
}
