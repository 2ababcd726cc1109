using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>The Job of one step, and the Secret with its environment.</summary>
internal sealed class StepJob(KubernetesApi api, string space, string id, CancellationToken cancellationToken)
{
    /// <summary>In a step's journal, for the cleanup of a cancelled run.</summary>
    public const string NamespaceKey = "Namespace";

    private const string Container = "job";

    /// <summary>A host that is down for longer finds no result.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromDays(1);

    public string Name => $"masterplan-{id}";

    private ApiPath Path => ApiPath.Of<V1Job>(space, Name);

    private ApiPath SecretPath => ApiPath.Of<V1Secret>(space, Name);

    /// <summary>Null until the step's own container has ended.</summary>
    public static int? ExitCodeOf(V1Pod? pod) => pod?.StateOf(Container)?.Terminated?.ExitCode;

    public Task<JsonObject?> FindAsync() => api.GetAsync(Path, cancellationToken);

    public Task<JsonObject> CreateAsync(JobCheckSpec spec)
    {
        var job = JobChecks.Manifest(spec with { EnvFromSecret = Name }, Name, new() { ["masterplan/step"] = id });
        job["spec"]!["ttlSecondsAfterFinished"] = (int)Kept.TotalSeconds;
        job["spec"]!["template"]!["spec"]!["containers"]![0]!["name"] = Container;
        return api.ApplyAsAsync(KubernetesApi.FieldManager, Path, job, isDryRun: false, cancellationToken);
    }

    /// <summary>The Job owns the Secret, so Kubernetes deletes both together.</summary>
    public Task SupplyAsync(JsonObject job, Dictionary<string, string> variables)
    {
        var owner = new { apiVersion = "batch/v1", kind = "Job", name = Name, uid = UidOf(job) };
        var secret = JsonSerializer.SerializeToNode(new
        {
            apiVersion = "v1",
            kind = "Secret",
            metadata = new { name = Name, ownerReferences = new[] { owner } },
            data = variables.ToDictionary(one => one.Key, one => Encoding.UTF8.GetBytes(one.Value)),
        });
        return api.ApplyAsync(SecretPath, secret!.AsObject(), cancellationToken);
    }

    /// <summary>The pod of an earlier Job with this name may still exist.</summary>
    public async Task<V1Pod?> FindPodAsync(JsonObject job)
    {
        var pods = await api.PodsAsync(new(space, $"job-name={Name}"), cancellationToken);
        return pods.FirstOrDefault(pod => pod.OwnerReferences()?.Any(owner => owner.Uid == UidOf(job)) == true);
    }

    /// <summary>Empty if the pod runs. Only an event explains a pod that was refused.</summary>
    public async Task<string> ObstacleAsync(V1Pod? pod)
    {
        if (pod is not null)
        {
            var waiting = pod.StateOf(Container)?.Waiting;
            var unschedulable = pod.Status?.Conditions?.FirstOrDefault(one => one.Reason == "Unschedulable");
            return waiting?.Message ?? unschedulable?.Message ?? "";
        }

        var path = ApiPath.List<Corev1Event>(space).WithFields("reason=FailedCreate");
        var events = await api.ItemsAsync(path, cancellationToken);
        var refusal = events.LastOrDefault(one => $"{one["involvedObject"]?["name"]}" == Name);
        return $"{refusal?["message"]}";
    }

    public async Task<string> ReadLogAsync(V1Pod? pod)
    {
        if (pod is null)
            return "";

        var path = ApiPath.Of<V1Pod>(space, pod.Name()).Below("log")
            .With("container", Container).With("tailLines", 500).With("limitBytes", 1_000_000);
        return await api.FindTextAsync(path, cancellationToken) ?? "";
    }

    public Task DeleteSecretAsync() => api.DeleteAsync(SecretPath, cancellationToken);

    public async Task DeleteAsync()
    {
        await DeleteSecretAsync();
        await api.DeleteInBackgroundAsync(Path, cancellationToken);
    }

    private static string UidOf(JsonObject job) => $"{job["metadata"]!["uid"]}";
}
