using k8s.Models;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Usage;

internal enum ReportKind
{
    BadCondition,
    StuckDeletion,
    SharedAddress,
    SharedPort,
}

/// <summary>Something that Kubernetes' own objects show to be wrong.</summary>
/// <param name="Kind">The kind of fault.</param>
/// <param name="Subject">The object to look at.</param>
/// <param name="Cause">A sentence.</param>
internal sealed record ObjectReport(ReportKind Kind, ReportedObject Subject, string Cause)
{
    /// <summary>The node on which the fault has its effects.</summary>
    public string? Node { get; init; }

    /// <summary>An application is the cause, and only it suffers.</summary>
    public bool IsOfApplication { get; init; }
}

/// <summary>The kind is the singular name that kubectl takes. An object of the whole cluster has an empty namespace.</summary>
internal sealed record ReportedObject(string Kind, string Namespace, string Name)
{
    public string Id => Namespace.Length > 0 ? $"{Namespace}/{Name}" : Name;

    public static ReportedObject Of(string kind, JsonObject item) =>
        new(kind, item.String("metadata.namespace"), item.String("metadata.name"));

    public static ReportedObject Of(V1Pod pod) => new("pod", pod.Namespace(), pod.Name());

    public string Kubectl(string verb) =>
        Namespace.Length > 0 ? $"`kubectl -n {Namespace} {verb} {Kind} {Name}`" : $"`kubectl {verb} {Kind} {Name}`";

    public override string ToString() => $"{Kind} '{Id}'";
}

/// <summary>Reads the built-in kinds that the cluster itself needs, and judges the conditions and deletions of all alike.</summary>
internal static class ObjectReports
{
    /// <summary>Controllers correct many conditions by themselves within this time.</summary>
    private static readonly TimeSpan ConditionTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan DeletionTime = TimeSpan.FromMinutes(10);

    /// <summary>Other rules read Ready and the pressures of nodes, the pods of workloads, claims, and APIServices.</summary>
    private static readonly (string Kind, string Path)[] Kinds =
    [
        ("namespace", ApiPath.List<V1Namespace>()),
        ("service", ApiPath.List<V1Service>()),
        ("persistentvolume", ApiPath.List<V1PersistentVolume>()),
        ("volumeattachment", ApiPath.List<V1VolumeAttachment>()),
        ("storageclass", ApiPath.List<V1StorageClass>()),
        ("csidriver", ApiPath.List<V1CSIDriver>()),
        ("servicecidr", ApiPath.List<V1ServiceCIDR>()),
        ("ingressclass", ApiPath.List<V1IngressClass>()),
        ("flowschema", ApiPath.List<V1FlowSchema>()),
        ("prioritylevelconfiguration", ApiPath.List<V1PriorityLevelConfiguration>()),
        ("deployment", ApiPath.List<V1Deployment>("kube-system")),
        ("daemonset", ApiPath.List<V1DaemonSet>("kube-system")),
    ];

    /// <summary>Kubernetes has no rule for which status is the bad one, so the ending of a condition's type decides.</summary>
    private static readonly string[] BadIfTrue =
        ["Failure", "Failed", "Unavailable", "Unhealthy", "Problem", "Deadlock", "ReadonlyFilesystem", "Dangling"];

    private static readonly string[] BadIfFalse = ["Ready", "Healthy"];

    private static readonly string[] OfKubernetes =
        ["servicecidr kubernetes", "service default/kubernetes", "namespace kube-node-lease"];

    /// <summary>Takes only the nodes that work, because the pods of a failed node keep their last status.</summary>
    public static async Task<IReadOnlyList<ObjectReport>> FindAllAsync(
        ClusterScope scope, KubernetesApi api, IReadOnlyList<V1Node> nodes, IReadOnlyList<V1Pod> pods)
    {
        var now = scope.Clock.GetUnshiftedNow();
        var (reports, services) = (new List<ObjectReport>(), new List<JsonObject>());
        foreach (var (kind, path) in Kinds)
        {
            await foreach (var item in api.PagesAsync(path, scope.CancellationToken, size: 500))
            {
                reports.AddRange(Of(kind, item, now));
                if (kind == "service")
                    services.Add(item);
            }
        }

        var names = nodes.Select(node => node.Name()).ToHashSet();
        var running = pods.Where(pod => names.Contains(pod.Spec.NodeName)).ToList();
        return
        [
            .. reports,
            .. nodes.SelectMany(node => Of(node, now)),
            .. running.Select(pod => Of(pod, now)).OfType<ObjectReport>(),
            .. new SharedAddresses(scope.Plan, nodes, running, services).FindAll(),
        ];
    }

    public static IEnumerable<ObjectReport> Of(string kind, JsonObject item, DateTimeOffset now)
    {
        var subject = ReportedObject.Of(kind, item);
        var isOwn = item.IsAppliedByUs() || OfKubernetes.Contains($"{kind} {subject.Id}");
        var complaints = item.Fields("status.conditions")
            .Where(one => IsBad(one.String("type"), one.String("status"), (DateTimeOffset?)one["lastTransitionTime"], now))
            .Select(one => Describe(one.String("type"), one.String("status"), one.String("message")))
            .Concat(item.Strings("status.attachError|detachError.message").Select(error => $"an error: {error.TrimEnd('.')}"));
        if (item.String("status.phase") == "Failed")
            complaints = complaints.Append($"the phase Failed: {item.String("status.message").TrimEnd('.')}");

        if (complaints.FirstOrDefault() is { } complaint)
            yield return new(ReportKind.BadCondition, subject, $"The {subject} reports {complaint}.") { IsOfApplication = !isOwn };
        else if (now - (DateTimeOffset?)item.Field("metadata.deletionTimestamp") > DeletionTime)
            yield return OfDeletion(subject, [.. ObstaclesOf(item)], isOwn);
    }

    public static IEnumerable<ObjectReport> Of(V1Node node, DateTimeOffset now)
    {
        var subject = new ReportedObject("node", "", node.Name());
        var bad = node.Status?.Conditions?.FirstOrDefault(one =>
            one.Type != "Ready" && IsBad(one.Type, one.Status, one.LastTransitionTime?.ToUniversalTime(), now));
        if (bad is not null)
        {
            var cause = $"The {subject} reports {Describe(bad.Type, bad.Status, bad.Message ?? "")}.";
            yield return new(ReportKind.BadCondition, subject, cause) { Node = subject.Name };
        }

        if (now - node.DeletionTimestamp()?.ToUniversalTime() > DeletionTime)
            yield return OfDeletion(subject, [.. Named(node.Metadata.Finalizers ?? [])], isOwn: true) with { Node = subject.Name };
    }

    /// <summary>The time of a pod's deletion is the end of its grace period.</summary>
    public static ObjectReport? Of(V1Pod pod, DateTimeOffset now)
    {
        if (pod.DeletionTimestamp() is null || now - pod.DeletionTimestamp() <= DeletionTime)
            return null;

        var report = OfDeletion(ReportedObject.Of(pod), [.. Named(pod.Metadata.Finalizers ?? [])], isOwn: false);
        return report with { Node = pod.Spec.NodeName };
    }

    /// <summary>Without an obstacle that an application has made, a part of Kubernetes is not doing its work.</summary>
    private static ObjectReport OfDeletion(ReportedObject subject, List<string> obstacles, bool isOwn)
    {
        var why = obstacles.Count > 0 ? $"It waits for {string.Join(" and ", obstacles)}." : "Nothing of an application holds it.";
        var cause = $"The deletion of the {subject} has not ended after {DeletionTime.TotalMinutes:0} minutes. {why}";
        return new(ReportKind.StuckDeletion, subject, cause) { IsOfApplication = !isOwn && obstacles.Count > 0 };
    }

    /// <summary>A namespace names the objects that remain in it in its conditions.</summary>
    private static IEnumerable<string> ObstaclesOf(JsonObject item) => item.Fields("status.conditions")
        .Where(one => one.String("type").EndsWith("Remaining", StringComparison.Ordinal) && one.String("status") == "True")
        .Select(one => $"its content ({one.String("message").TrimEnd('.')})")
        .Take(1)
        .Concat(Named(item.Strings("metadata.finalizers")));

    private static IEnumerable<string> Named(IEnumerable<string> finalizers) => finalizers.Select(name => $"the finalizer '{name}'");

    private static bool IsBad(string type, string status, DateTimeOffset? since, DateTimeOffset now)
    {
        if (now - since < ConditionTime || status is not ("True" or "False"))
            return false;

        var endings = status == "True" ? BadIfTrue : BadIfFalse;
        return endings.Any(ending => type.EndsWith(ending, StringComparison.Ordinal));
    }

    private static string Describe(string type, string status, string message) =>
        message.Length > 0 ? $"{type}={status}: {message.TrimEnd('.')}" : $"{type}={status}";
}
