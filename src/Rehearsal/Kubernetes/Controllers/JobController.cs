namespace Masterplan.Rehearsal.Kubernetes.Controllers;

/// <summary>Runs one pod for each Job, and never repeats it.</summary>
public sealed class JobController(ApiCluster cluster)
{
    public void Reconcile()
    {
        var unfinished = cluster.Objects.List("jobs").Where(job => !job.IsEnding() && !job.Items("status", "conditions").Any());
        foreach (var job in unfinished.Where(job => job.At("spec", "template", "spec") is JsonObject).ToList())
        {
            if (cluster.Objects.OwnedBy("pods", job).FirstOrDefault() is not { } pod)
                CreatePod(job);
            else if (pod.Text("status", "phase") == "Succeeded")
                End(job, "succeeded", "Complete", "CompletionsReached");
            else if (pod.Text("status", "phase") == "Failed")
                End(job, "failed", "Failed", "BackoffLimitExceeded");
        }
    }

    private void CreatePod(JsonObject job)
    {
        var template = job.At("spec", "template")!.DeepClone().AsObject();
        var labels = template.Make("metadata", "labels").Clone();
        labels["job-name"] = job.Name();
        if (AdmissionWebhooks.RefusePod(cluster, job.Namespace(), labels))
            return;
        var owner = Json.Of(("apiVersion", "batch/v1"), ("kind", "Job"), ("name", job.Name()), ("uid", job.Uid()), ("controller", true));
        var metadata = Json.Of(("generateName", $"{job.Name()}-"), ("labels", labels), ("ownerReferences", new JsonArray(owner)));
        cluster.Objects.Create("pods", job.Namespace(), Json.Of(("metadata", metadata), ("spec", template.Make("spec").Clone())));
    }

    private void End(JsonObject job, string count, string type, string reason) => cluster.Objects.ChangeStatus("jobs", job, value =>
        value["status"] = Json.Of(
            (count, 1), ("conditions", new JsonArray(Defaults.Condition(type, "True", reason, "", cluster.World.Now)))));
}
