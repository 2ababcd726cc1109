using System.Text.Json.Serialization;
using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

/// <summary>Runs the spec's Jobs for one look. Their names follow from the look, so a repeated attempt finds them again.</summary>
internal sealed class JobChecks(ClusterScope scope, KubernetesApi? api, string look)
{
    public const string Waiting = "The Jobs of the health checks are running";

    private const string InstanceLabel = "masterplan/health-check";
    private const string ContainerName = "check";

    /// <summary>Kubernetes deletes a finished Job after this time, if no host does.</summary>
    private const int KeptSeconds = 600;

    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private string Instance => LabelOf(scope.Context.WorkflowExecutionContext.Id);

    /// <summary>Deletes the Jobs of a workflow instance. Deleting a Job in the background deletes its pods too.</summary>
    public static async Task DeleteAsync(KubernetesApi api, string instance, CancellationToken cancellationToken)
    {
        var selector = $"{InstanceLabel}={LabelOf(instance)}";
        foreach (var job in await api.ItemsAsync(ApiPath.List<V1Job>().WithLabels(selector), cancellationToken))
            await DeleteAsync(api, $"{job["metadata"]!["namespace"]}", $"{job["metadata"]!["name"]}", cancellationToken);
    }

    /// <summary>Starts the missing Jobs. Null while one is running within its time.</summary>
    public static async Task<JobResult?> RunAsync(ClusterScope scope, string look, TimeSpan waited)
    {
        if (scope.Plan.Spec.Health.Jobs.Count == 0)
            return new(scope.Clock.GetUtcNow(), []);

        var api = await Observed.ReadAsync(scope, "The API", TimeSpan.FromMinutes(1), own => own.AnyApiServerAsync());
        var jobs = new JobChecks(scope, api.Value, look);
        if (await jobs.PollAsync(waited) is not { } problems)
            return null;

        var result = new JobResult(scope.Clock.GetUtcNow(), [.. problems]);
        await jobs.DeleteAsync();
        await scope.Databases.ChangeDocumentAsync<JobResult>(DocumentOf(scope), _ => result, scope.CancellationToken);
        return result;
    }

    public static async Task<JobResult?> FindLastAsync(ClusterScope scope)
    {
        if (scope.Plan.Spec.Health.Jobs.Count == 0)
            return null;

        return await scope.Databases.FindDocumentAsync<JobResult>(DocumentOf(scope), scope.CancellationToken);
    }

    private static string DocumentOf(ClusterScope scope) => $"{ClusterRegistry.FindingsOf(scope.Cluster)}jobs";

    private async Task<IEnumerable<Condition>?> PollAsync(TimeSpan waited)
    {
        var (problems, areOver) = (new List<Condition?>(), true);
        foreach (var check in scope.Plan.Spec.Health.Jobs)
        {
            var (isOver, problem) = await PollAsync(check, waited);
            areOver &= isOver;
            problems.Add(problem);
        }

        return areOver ? problems.OfType<Condition>() : null;
    }

    private async Task DeleteAsync()
    {
        foreach (var check in api is null ? [] : scope.Plan.Spec.Health.Jobs)
        {
            try
            {
                await DeleteAsync(api!, check.Namespace, NameOf(check), scope.CancellationToken);
            }
            catch (Exception exception) when (Observed.IsNoAnswer(exception, scope.CancellationToken))
            {
                // The Job's own deadline ends it.
            }
        }
    }

    private static Task<bool> DeleteAsync(KubernetesApi api, string space, string name, CancellationToken cancellationToken) =>
        api.DeleteInBackgroundAsync(ApiPath.Of<V1Job>(space, name), cancellationToken);

    private static string LabelOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..10];

    public static bool Has(JsonObject? job, string type) => (job?["status"]?["conditions"] as JsonArray ?? [])
        .Any(condition => $"{condition?["type"]}" == type && $"{condition?["status"]}" == "True");

    private static JsonObject Container(JobCheckSpec check)
    {
        var container = new JsonObject { ["name"] = ContainerName, ["image"] = check.Image };
        container["securityContext"] = new JsonObject
        {
            ["runAsUser"] = check.RunAsUser,
            ["runAsNonRoot"] = check.RunAsUser != 0,
            ["allowPrivilegeEscalation"] = false,
            ["capabilities"] = new JsonObject { ["drop"] = new JsonArray("ALL") },
            ["seccompProfile"] = new JsonObject { ["type"] = "RuntimeDefault" },
        };
        if (check.Command.Count > 0)
            container["command"] = JsonSerializer.SerializeToNode(check.Command);
        if (check.EnvFromSecret.Length > 0)
            container["envFrom"] = new JsonArray(new JsonObject { ["secretRef"] = new JsonObject { ["name"] = check.EnvFromSecret } });
        return container;
    }

    private string NameOf(JobCheckSpec check) => $"masterplan-{check.Name}-{LabelOf($"{Instance} {scope.Context.Id} {look}")}";

    private async Task<(bool IsOver, Condition? Problem)> PollAsync(JobCheckSpec check, TimeSpan waited)
    {
        if (api is null)
            return (true, CheckVerdict.NoData(check, "no API server is ready"));
        try
        {
            var path = ApiPath.Of<V1Job>(check.Namespace, NameOf(check));
            var job = await api.GetAsync(path, scope.CancellationToken);
            if (Has(job, "Complete"))
                return (true, null);

            // With an injected sidecar, the Job does not end with the check's container.
            var state = job is null ? null : await FindStateAsync(api, check);
            if (state?.Terminated is { } ended)
                return (true, ended.ExitCode == 0 ? null : CheckVerdict.Failed(check, $"its Job ended with exit code {ended.ExitCode}"));
            if (Has(job, "Failed") || waited.TotalSeconds > check.TimeoutSeconds)
                return (true, Unfinished(check, state?.Waiting));
            if (job is null)
                await api.ApplyAsync(path, Job(check), scope.CancellationToken);
            return (false, null);
        }
        catch (Exception exception) when (Observed.IsNoAnswer(exception, scope.CancellationToken))
        {
            return (true, CheckVerdict.NoData(check, exception.Message));
        }
    }

    private async Task<V1ContainerState?> FindStateAsync(KubernetesApi server, JobCheckSpec check)
    {
        var pods = await server.PodsAsync(new(check.Namespace, $"job-name={NameOf(check)}"), scope.CancellationToken);

        // A container may exit with 0 when its pod is deleted, although it has not passed.
        return pods.FirstOrDefault(pod => pod.Metadata.DeletionTimestamp is null)?.StateOf(ContainerName);
    }

    /// <summary>A container's output may contain secrets, so only its state is reported.</summary>
    private static Condition Unfinished(JobCheckSpec check, V1ContainerStateWaiting? waiting)
    {
        var why = waiting is null ? "" : $" ({waiting.Reason})";
        return CheckVerdict.NoData(check, $"its Job did not complete within {check.TimeoutSeconds} s{why}");
    }

    private JsonObject Job(JobCheckSpec check) => Manifest(check, NameOf(check), new() { [InstanceLabel] = Instance });

    public static JsonObject Manifest(JobCheckSpec check, string name, JsonObject labels)
    {
        var pod = new JsonObject
        {
            ["restartPolicy"] = "Never",
            ["terminationGracePeriodSeconds"] = 5,
            ["automountServiceAccountToken"] = check.ServiceAccount.Length > 0,
            ["containers"] = new JsonArray(Container(check)),
        };
        if (check.ServiceAccount.Length > 0)
            pod["serviceAccountName"] = check.ServiceAccount;
        return new()
        {
            ["apiVersion"] = "batch/v1",
            ["kind"] = "Job",
            ["metadata"] = new JsonObject { ["name"] = name, ["namespace"] = check.Namespace, ["labels"] = labels },
            ["spec"] = new JsonObject
            {
                ["backoffLimit"] = 0,
                // Later than the check's own limit, because Kubernetes then deletes the pod that explains the failure.
                ["activeDeadlineSeconds"] = (2 * check.TimeoutSeconds) + 30,
                ["ttlSecondsAfterFinished"] = KeptSeconds,
                ["template"] = new JsonObject { ["metadata"] = new JsonObject { ["labels"] = labels.DeepClone() }, ["spec"] = pod },
            },
        };
    }
}

internal sealed record JobResult(
    DateTimeOffset At, [property: JsonConverter(typeof(HealthJson))] IReadOnlyList<Condition> Problems);
