using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

/// <summary>Replaces failed pods at once. A pod that is deleted before its end counts as evicted.</summary>
internal sealed class JobController(ApiCluster cluster)
{
    private const int Terminated = 143;

    public void Reconcile()
    {
        var unfinished = cluster.Objects.List("jobs")
            .Where(job => !job.IsEnding() && !job.Items("status", "conditions").Any())
            .Where(job => job.At("spec", "template", "spec") is JsonObject && !job.Flag("spec", "suspend"));
        foreach (var job in unfinished.ToList())
            Reconcile(job);
    }

    private static bool IsActive(JsonObject pod) =>
        !pod.IsEnding() && pod.Text("status", "phase") is not ("Succeeded" or "Failed");

    /// <summary>What the Job's podFailurePolicy says. The pod is null if it was evicted.</summary>
    private static string ActionFor(JsonObject job, JsonObject? pod)
    {
        var codes = pod.Items("status", "containerStatuses")
            .Select(container => container.Text("state", "terminated", "exitCode"));
        var code = codes.FirstOrDefault(one => one != "0") ?? $"{Terminated}";
        return job.Items("spec", "podFailurePolicy", "rules")
            .FirstOrDefault(Matches)
            .Text("action") ?? "Count";

        bool Matches(JsonObject rule)
        {
            if (rule["onExitCodes"] is { } exits)
                return exits.Texts("values").Contains(code) == (exits.Text("operator") == "In");

            return pod is null
                && rule.Items("onPodConditions").Any(one => one.Text("type") == "DisruptionTarget");
        }
    }

    /// <summary>
    /// Kubernetes tracks the pods that it has not counted with a finalizer. Here, the status does.
    /// </summary>
    private void Reconcile(JsonObject job)
    {
        var pods = cluster.Objects.OwnedBy("pods", job).Where(pod => !pod.IsEnding()).ToList();
        var active = pods.FindAll(IsActive);
        var tracked = job.At("status", "tracked") is null
            ? pods.Select(pod => pod.Uid())
            : job.Texts("status", "tracked");
        var bySuccess = tracked
            .Select(uid => pods.Find(pod => pod.Uid() == uid))
            .Where(pod => pod is null || !IsActive(pod))
            .ToLookup(pod => pod.Text("status", "phase") == "Succeeded");

        var actions = bySuccess[false].Select(pod => ActionFor(job, pod)).ToList();
        var succeeded = (job.Number("status", "succeeded") ?? 0) + bySuccess[true].Count();
        var failed = (job.Number("status", "failed") ?? 0) + actions.Count(action => action != "Ignore");
        var restarts = active
            .SelectMany(pod => pod.Items("status", "containerStatuses"))
            .Sum(container => container.Number("restartCount") ?? 0);
        var parallelism = job.Number("spec", "parallelism") ?? 1;
        var missing = (job.Number("spec", "completions") ?? Math.Max(1, parallelism)) - succeeded;

        var status = Json.Of(("succeeded", succeeded), ("failed", failed));
        if (actions.Contains("FailJob"))
            End(status, active, "Failed", "PodFailurePolicy");
        else if (Math.Max(failed, restarts) > (job.Number("spec", "backoffLimit") ?? 6))
            End(status, active, "Failed", "BackoffLimitExceeded");
        else if (missing <= 0)
            End(status, active, "Complete", "CompletionsReached");
        else
            Fill(job, status, active, Math.Min(parallelism, missing));

        cluster.Objects.ChangeStatus("jobs", job, value => value["status"] = status.Clone());
    }

    private void Fill(JsonObject job, JsonObject status, List<JsonObject> active, long wanted)
    {
        while (active.Count < wanted && CreatePod(job) is { } pod)
            active.Add(pod);

        status["active"] = active.Count;
        status["tracked"] = Json.Texts(active.Select(pod => pod.Uid()));
    }

    private JsonObject? CreatePod(JsonObject job)
    {
        var template = job.At("spec", "template")!.DeepClone().AsObject();
        var labels = template.Make("metadata", "labels").Clone();
        foreach (var prefix in new[] { "", "batch.kubernetes.io/" })
            (labels[$"{prefix}job-name"], labels[$"{prefix}controller-uid"]) = (job.Name(), job.Uid());
        if (AdmissionWebhooks.RefusePod(cluster, job.Namespace(), labels))
            return null;
        var owner = Json.Of(("apiVersion", "batch/v1"), ("kind", "Job"), ("name", job.Name()), ("uid", job.Uid()), ("controller", true));
        var metadata = Json.Of(("generateName", $"{job.Name()}-"), ("labels", labels), ("ownerReferences", new JsonArray(owner)));
        if (template.At("metadata", "annotations") is { } annotations)
            metadata["annotations"] = annotations.DeepClone();

        var pod = Json.Of(("metadata", metadata), ("spec", template.Make("spec").Clone()));
        return PodAdmission.TryCreate(cluster, job, pod);
    }

    private void End(JsonObject status, List<JsonObject> active, string type, string reason)
    {
        active.ForEach(pod => cluster.Objects.Delete("pods", pod));
        status["conditions"] = new JsonArray(Defaults.Condition(type, "True", reason, "", cluster.World.Now));
    }
}
