using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.Rotation;

/// <summary>Finds the clients that stop working when the old keys are dropped. Without a rotation, all keys count as old.</summary>
internal sealed class OldCredentials(ClusterScope scope, KeyRotation? rotation)
{
    private readonly List<string> _unread = [];

    /// <summary>One sentence for each, and for each source that could not be read.</summary>
    public async Task<IReadOnlyList<string>> ListAsync(KubernetesApi? api)
    {
        var uses = new List<AuditedUse>();
        foreach (var master in scope.Plan.Masters)
            uses.AddRange(await TryAsync($"The audit log of '{master.Name}'", () => UsesAsync(master.Name)));

        var inCluster = await TryAsync("The pods and token Secrets", () => InClusterAsync(api, uses));
        return [.. People(uses), .. inCluster, .. _unread];
    }

    private async Task<IEnumerable<T>> TryAsync<T>(string source, Func<Task<IEnumerable<T>>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception exception) when (exception is MasterplanException or OperationCanceledException or HttpRequestException)
        {
            _unread.Add($"{source} could not be read, so more clients may use old credentials.");
            return [];
        }
    }

    private async Task<IEnumerable<AuditedUse>> UsesAsync(string master)
    {
        if (scope.FindService<INodeConnector>() is null)
            throw new NodeException("This process cannot reach nodes.", isTransient: false);

        await using var node = await scope.OpenAsync(master);
        return await AuditedUse.ReadAsync(node, scope.CancellationToken);
    }

    /// <summary>A person who has used a new certificate since has moved on. The sentence has no time, so that it stays the same.</summary>
    private IEnumerable<string> People(List<AuditedUse> uses)
    {
        var issued = rotation is null ? [] : scope.Secrets.IssuedSinceRotation(scope.Cluster);
        foreach (var user in uses.Where(use => use.Certificate.Length > 0).GroupBy(use => use.User).OrderBy(user => user.Key))
        {
            if (user.Where(use => !issued.Contains(use.Certificate)).MaxBy(use => use.At) is not { } old)
                continue;

            var seen = $"'{user.Key}' used an old certificate on {old.At.UtcDateTime:yyyy-MM-dd}";
            if (IsOfCluster(user.Key) && old.At > rotation?.IssuedAt)
                yield return $"{seen}. The cluster has a new one, so somebody may have a copy.";
            else if (!IsOfCluster(user.Key) && old.At == user.Max(one => one.At))
                yield return $"{seen}, and needs a new kubeconfig.";
        }
    }

    public static bool IsOfCluster(string user) =>
        user.StartsWith("system:", StringComparison.Ordinal) || user is "kubernetes-super-admin" or "masterplan-helm";

    private static bool HasPod(JsonObject workload, JsonObject pod) =>
        workload.String("metadata.namespace") == pod.String("metadata.namespace")
        && VitalWrites.Selects(workload.Field("spec.selector"), pod.Field("metadata.labels") as JsonObject ?? []);

    /// <summary>A rotation that has not begun will restart the add-ons itself.</summary>
    private async Task<IEnumerable<string>> InClusterAsync(KubernetesApi? api, List<AuditedUse> uses)
    {
        api ??= await scope.AnyApiServerAsync();
        var secrets = await TokenSecrets.OfOtherKeysAsync(api, rotation?.New.ServiceAccount, scope.CancellationToken);
        var lines = secrets.ConvertAll(secret =>
            $"Secret {secret.Namespace}/{secret.Name} has an old token. It gets a new one, which its users have to read.");

        var callers = uses.Select(use => use.Pod).ToHashSet();
        var trustedAt = rotation?.Began.GetValueOrDefault(RotationStage.Issue, DateTimeOffset.MaxValue) ?? DateTimeOffset.MaxValue;
        var restarted = rotation is null ? RestartAddOns.ManifestsOf(scope.Plan).Select(workload => workload.Manifest).ToList() : [];
        await foreach (var pod in api.PagesAsync(ApiPath.List<V1Pod>(), scope.CancellationToken))
        {
            var metadata = pod["metadata"]!;
            var isRunning = (string?)pod["status"]?["phase"] == "Running" && metadata["deletionTimestamp"] is null;
            if (restarted.Exists(workload => HasPod(workload, pod)))
                continue;
            if (isRunning && callers.Contains($"{metadata["uid"]}") && (DateTimeOffset?)metadata["creationTimestamp"] < trustedAt)
                lines.Add($"Pod {metadata["namespace"]}/{metadata["name"]} calls the API, and needs a restart to trust the new CA.");
        }

        return lines;
    }
}
