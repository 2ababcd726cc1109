using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>
/// The pods of one controller that a drain would evict, on all nodes, with the objects that decide how they
/// move.
/// </summary>
internal sealed record Workload(WorkloadId Id, IReadOnlyList<V1Pod> Pods)
{
    /// <summary>Its Deployment, StatefulSet or Job.</summary>
    public JsonObject? Controller { get; init; }

    public JsonObject? Deployment => Id.Kind == WorkloadId.Deployment ? Controller : null;

    public string? PinnedTo => Controller.Strings("spec.template.spec.nodeName").FirstOrDefault();

    public IReadOnlyList<Budget> Budgets { get; init; } = [];

    public IReadOnlyList<JsonObject> Autoscalers { get; init; } = [];

    /// <summary>A claim of its pods that only one node can mount.</summary>
    public string? ExclusiveClaim { get; init; }

    /// <summary>A webhook that only these pods serve, and that their successors need.</summary>
    public string? Webhook { get; init; }

    public int Replicas => Deployment.Integer("spec.replicas") ?? Pods.Count;

    /// <summary>An operator may move its pods, or relax their budget, once their node is cordoned.</summary>
    public bool HasOperator =>
        Id.Kind is not
            ("Deployment" or "StatefulSet" or "ReplicaSet" or "ReplicationController" or "Job" or "Pod")
        || Budgets.Any(budget => budget.HasOwner);

    public Budget? Budget => Budgets is [var only] ? only : null;

    /// <summary>
    /// The workloads of all namespaces, with their objects as they are at this moment of a run.
    /// </summary>
    public static async Task<IReadOnlyList<Workload>> ReadAllAsync(
        KubernetesApi api, PresentCluster present, ClusterMoment moment, CancellationToken cancellationToken)
    {
        var workloads = await ReadAsync(api, "", DrainPlan.Leaving(present.Pods), moment, cancellationToken);
        var backends = await WebhookBackend.ReadAsync(api, cancellationToken);
        var others = new Dictionary<WorkloadId, JsonObject>();
        foreach (var (kind, path) in new[] { ("Job", ApiPath.List<V1Job>()), ("StatefulSet", ApiPath.List<V1StatefulSet>()) })
        {
            foreach (var item in await api.ItemsAsync(path, cancellationToken))
                others[new(kind, NamespaceOf(item), NameOf(item))] = item;
        }

        return
        [
            .. workloads.Select(one => one with
            {
                Controller = one.Controller ?? others.GetValueOrDefault(one.Id),
                Webhook = backends.Find(backend => backend.IsOnly(one.Id))?.Webhook,
            }),
        ];
    }

    /// <summary>Reads only what a surge pod depends on.</summary>
    public static async Task<IReadOnlyList<Workload>> ReadAsync(
        KubernetesApi api, string space, CancellationToken cancellationToken)
    {
        var pods = DrainPlan.Leaving(await api.PodsAsync(new(space), cancellationToken));
        return await ReadAsync(api, space, pods, null, cancellationToken);
    }

    private static async Task<IReadOnlyList<Workload>> ReadAsync(
        KubernetesApi api,
        string space,
        IReadOnlyList<V1Pod> pods,
        ClusterMoment? moment,
        CancellationToken cancellationToken)
    {
        if (pods.Count == 0)
            return [];

        var lists = await Task.WhenAll(
            api.ItemsAsync(ApiPath.List<V1Deployment>().InOrAll(space), cancellationToken),
            api.ItemsAsync(ApiPath.List<V1PodDisruptionBudget>().InOrAll(space), cancellationToken),
            api.ItemsAsync(ApiPath.List<V2HorizontalPodAutoscaler>().InOrAll(space), cancellationToken),
            api.ItemsAsync(ApiPath.List<V1PersistentVolumeClaim>().InOrAll(space), cancellationToken));
        var deployments = moment?.Over(WorkloadId.Deployment, lists[0]) ?? lists[0];
        var budgets = moment?.Over(Budget.Kind, lists[1]) ?? lists[1];
        return Of(pods, deployments, budgets, lists[2], lists[3]);
    }

    public static IReadOnlyList<Workload> Of(
        IEnumerable<V1Pod> pods,
        IEnumerable<JsonObject> deployments,
        IEnumerable<JsonObject> budgets,
        IEnumerable<JsonObject> autoscalers,
        IEnumerable<JsonObject> claims)
    {
        var deploymentsById = deployments.ToLookup(IdOfDeployment);
        var budgetsByNamespace = budgets.ToLookup(NamespaceOf, found => new Budget(found));
        var autoscalersByTarget = autoscalers.ToLookup(TargetOf);
        var shared = claims.Where(IsShared).Select(claim => (NamespaceOf(claim), NameOf(claim))).ToHashSet();

        var owned = pods.Where(pod => pod.Metadata.DeletionTimestamp is null).GroupBy(WorkloadId.Of);
        return
        [
            .. owned.Select(group => new Workload(group.Key, [.. group])
            {
                Controller = deploymentsById[group.Key].FirstOrDefault(),
                Budgets =
                [
                    .. budgetsByNamespace[group.Key.Namespace].Where(budget => group.Any(budget.Selects)),
                ],
                Autoscalers = [.. autoscalersByTarget[group.Key]],
                ExclusiveClaim = group
                    .SelectMany(ClaimsOf)
                    .FirstOrDefault(claim => !shared.Contains((group.Key.Namespace, claim))),
            }),
        ];
    }

    public static string NameOf(JsonObject found) => $"{found["metadata"]?["name"]}";

    public static bool IsReady(V1Pod pod) =>
        pod.Status?.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true;

    private static string NamespaceOf(JsonObject found) => $"{found["metadata"]?["namespace"]}";

    private static WorkloadId IdOfDeployment(JsonObject deployment) =>
        new(WorkloadId.Deployment, NamespaceOf(deployment), NameOf(deployment));

    private static WorkloadId TargetOf(JsonObject autoscaler)
    {
        var target = autoscaler["spec"]?["scaleTargetRef"];
        return new($"{target?["kind"]}", NamespaceOf(autoscaler), $"{target?["name"]}");
    }

    public static bool IsShared(JsonObject claim)
    {
        var modes = claim["spec"]?["accessModes"] as JsonArray ?? [];
        return modes.Any(mode => $"{mode}" is "ReadWriteMany" or "ReadOnlyMany");
    }

    public static IEnumerable<string> ClaimsOf(V1Pod pod) =>
        (pod.Spec?.Volumes ?? []).Select(volume => volume.PersistentVolumeClaim?.ClaimName).OfType<string>();
}

internal sealed record WorkloadId(string Kind, string Namespace, string Name)
{
    public const string Deployment = "Deployment";
    public const string Pod = "Pod";

    /// <summary>A Deployment names its ReplicaSets after itself and the hash of their template.</summary>
    public static WorkloadId Of(V1Pod pod)
    {
        var controller = pod.Metadata.OwnerReferences?.FirstOrDefault(owner => owner.Controller == true);
        if (controller is null)
            return new(Pod, pod.Namespace(), pod.Name());

        var suffix = $"-{pod.GetLabel("pod-template-hash")}";
        if (controller.Kind == "ReplicaSet" && controller.Name.EndsWith(suffix, StringComparison.Ordinal))
            return new(Deployment, pod.Namespace(), controller.Name[..^suffix.Length]);

        return new(controller.Kind, pod.Namespace(), controller.Name);
    }

    public bool HasRollout() => Kind is Deployment or "StatefulSet" or "DaemonSet";

    public override string ToString() => $"{Kind} '{Namespace}/{Name}'";
}

/// <summary>A PodDisruptionBudget, with the arithmetic of Kubernetes' disruption controller.</summary>
internal sealed class Budget(JsonObject budget)
{
    public const string Kind = "PodDisruptionBudget";

    public bool HasOwner => budget.Fields("metadata.ownerReferences").Any();

    public string Name => Workload.NameOf(budget);

    public bool AllowsNow => Status("disruptionsAllowed") > 0;

    public bool LacksPods => !AllowsNow && Status("currentHealthy") < Expected;

    /// <summary>It demands every pod, so waiting does not help.</summary>
    public bool DemandsAll => Expected > 0 && Desired(Expected) >= Expected;

    public bool AllowsWithOneMore => Desired(Expected + 1) <= Expected;

    /// <summary>How many pods may be away. Null for a budget that has no status yet.</summary>
    public int? Slack => Expected > 0 ? Expected - Desired(Expected) : null;

    private int Expected => Status("expectedPods");

    /// <summary>Whether one of so many replicas stays. The budget may cover other workloads too.</summary>
    public bool KeepsOneOf(int replicas) => Expected > 0 && Expected - Desired(Expected) < replicas;

    /// <summary>Whether it lets this pod go, which is not ready.</summary>
    public bool Releases(V1Pod pod) =>
        pod.Status?.Phase == "Pending"
        || budget.String("spec.unhealthyPodEvictionPolicy") == "AlwaysAllow"
        || Status("currentHealthy") >= Math.Max(1, Desired(Expected));

    public bool Selects(V1Pod pod)
    {
        if (budget["spec"]?["selector"] is not { } selector)
            return false;
        if (!LabelRules.HaveAll(pod.Metadata.Labels, selector["matchLabels"]))
            return false;

        var rules = selector["matchExpressions"] as JsonArray ?? [];
        return rules.All(rule => Satisfies(pod, rule!));
    }

    private static bool Satisfies(V1Pod pod, JsonNode rule)
    {
        var label = pod.GetLabel($"{rule["key"]}");
        var values = (rule["values"] as JsonArray ?? []).Select(value => $"{value}");
        return LabelRules.Holds(label, $"{rule["operator"]}", [.. values]);
    }

    private int Desired(int expected)
    {
        if (budget["spec"]?["maxUnavailable"] is { } unavailable)
            return expected - Share(unavailable, expected);

        return Share(budget["spec"]?["minAvailable"], expected);
    }

    private int Status(string field) => budget.Integer($"status.{field}") ?? 0;

    private static int Share(JsonNode? amount, int total)
    {
        var text = $"{amount}";
        if (!int.TryParse(text.TrimEnd('%'), CultureInfo.InvariantCulture, out var number))
            return 0;

        return text.EndsWith('%') ? ((total * number) + 99) / 100 : number;
    }
}

internal static class LabelRules
{
    public static bool HaveAll(IDictionary<string, string>? labels, JsonNode? wanted) =>
        (wanted as JsonObject ?? [])
            .All(label => labels?.TryGetValue(label.Key, out var value) == true && value == $"{label.Value}");

    /// <summary>The value is null if the label is missing.</summary>
    public static bool Holds(string? value, string operation, IList<string> values) => operation switch
    {
        "In" => value is not null && values.Contains(value),
        "NotIn" => value is null || !values.Contains(value),
        "DoesNotExist" => value is null,
        "Gt" => Number(value) > Number(values.FirstOrDefault()),
        "Lt" => Number(value) < Number(values.FirstOrDefault()),
        _ => value is not null,
    };

    private static long? Number(string? text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
}
