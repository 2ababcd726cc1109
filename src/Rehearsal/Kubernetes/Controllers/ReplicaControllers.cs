using System.IO.Hashing;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

internal sealed class ReplicaControllers(ApiCluster cluster)
{
    public void Reconcile()
    {
        foreach (var autoscaler in Live("horizontalpodautoscalers"))
            Autoscaler(autoscaler);
        foreach (var deployment in Live("deployments"))
            Deployment(deployment);
        foreach (var set in Live("replicasets"))
            ReplicaSet(set);
        foreach (var set in Live("daemonsets"))
            DaemonSet(set);
        foreach (var set in Live("statefulsets"))
            StatefulSet(set);
    }

    private List<JsonObject> Live(string plural) => [.. cluster.Objects.List(plural).Where(o => !o.IsEnding())];

    private List<JsonObject> Owned(string plural, JsonObject owner) =>
        [.. cluster.Objects.OwnedBy(plural, owner).Where(o => !o.IsEnding())];

    /// <summary>Simulated pods have no load, so an autoscaler keeps its Deployment at the minimum.</summary>
    private void Autoscaler(JsonObject autoscaler)
    {
        var target = autoscaler.At("spec", "scaleTargetRef");
        var wanted = autoscaler.Number("spec", "minReplicas") ?? 1;
        var deployment = cluster.Objects.Find("deployments", autoscaler.Namespace(), target.Text("name") ?? "");
        var replicas = deployment.Number("spec", "replicas");
        if (target.Text("kind") != "Deployment" || replicas is null or 0 || replicas == wanted)
            return;
        var options = WriteOptions.Plain with { Manager = "kube-controller-manager", Subresource = "scale" };
        cluster.Objects.Modify(Catalogue.Of("deployments"), autoscaler.Namespace(), deployment!.Name(), options, value =>
        {
            value.Make("spec")["replicas"] = wanted;
            return value;
        });
    }

    private void Deployment(JsonObject deployment)
    {
        var hash = Hash(deployment.At("spec", "template"));
        var name = $"{deployment.Name()}-{hash}";
        var wanted = deployment.Number("spec", "replicas") ?? 1;
        var sets = Owned("replicasets", deployment);
        var current = sets.Find(s => s.Name() == name);
        if (current is null)
            current = CreateReplicaSet(deployment, name, hash, wanted);
        else if (current.Number("spec", "replicas") != wanted)
            Scale(current, wanted);

        var ready = current.Number("status", "readyReplicas") ?? 0;
        var left = Math.Max(0, wanted - ready - Yielding(deployment, current, wanted));
        foreach (var old in sets.Where(s => s.Name() != name))
        {
            var keeps = Math.Min(left, old.Number("spec", "replicas") ?? 0);
            if (keeps != (old.Number("spec", "replicas") ?? 0))
                Scale(old, keeps);
            left -= keeps;
        }

        var total = sets.Append(current).DistinctBy(s => s.Name()).ToList();
        var allReady = total.Sum(s => s.Number("status", "readyReplicas") ?? 0);
        SetStatus("deployments", deployment, Json.Of(
            ("observedGeneration", deployment.Number("metadata", "generation") ?? 1),
            ("replicas", total.Sum(s => s.Number("status", "replicas") ?? 0)),
            ("updatedReplicas", current.Number("status", "replicas") ?? 0),
            ("readyReplicas", allReady),
            ("availableReplicas", allReady),
            ("unavailableReplicas", Math.Max(0, wanted - allReady))), ("Available", allReady >= wanted, "MinimumReplicasAvailable"),
            ("Progressing", true, "NewReplicaSetAvailable"));
    }

    /// <summary>So many old pods make room for new ones that fit on no node, or that wait for the volumes of the old ones.</summary>
    private long Yielding(JsonObject deployment, JsonObject current, long wanted)
    {
        if (deployment.Text("spec", "strategy", "type") == "Recreate")
            return wanted;
        if (!Owned("pods", current).Exists(IsBlocked))
            return 0;

        var most = deployment.Text("spec", "strategy", "rollingUpdate", "maxUnavailable") ?? "25%";
        var number = int.TryParse(most.TrimEnd('%'), out var parsed) ? parsed : 0;
        return most.EndsWith('%') ? wanted * number / 100 : number;
    }

    private bool IsBlocked(JsonObject pod) =>
        pod.Items("status", "conditions").Any(condition => condition.Text("reason") == "Unschedulable")
        || (pod.NodeName() is not null && !Budgets.IsReady(pod) && !VolumeDriver.HasVolumes(cluster, pod));

    private JsonObject CreateReplicaSet(JsonObject deployment, string name, string hash, long replicas)
    {
        var spec = Json.Of(("replicas", replicas), ("selector", deployment.At("spec", "selector")!.DeepClone()),
            ("template", deployment.At("spec", "template")!.DeepClone()));
        spec.Make("selector", "matchLabels")["pod-template-hash"] = hash;
        spec.Make("template", "metadata", "labels")["pod-template-hash"] = hash;
        var metadata = Json.Of(("name", name), ("labels", spec.At("template", "metadata", "labels")!.DeepClone()),
            ("ownerReferences", new JsonArray(Owner(deployment))));
        return cluster.Objects.Create("replicasets", deployment.Namespace(), Json.Of(("metadata", metadata), ("spec", spec)));
    }

    private void ReplicaSet(JsonObject set)
    {
        var wanted = (int)(set.Number("spec", "replicas") ?? 1);
        var pods = Owned("pods", set).Where(p => p.Text("status", "phase") is not ("Succeeded" or "Failed")).ToList();
        for (var n = pods.Count; n < wanted; n++)
            CreatePod(set, Json.Of(("generateName", set.Name() + "-")), _ => { });
        var byRank = pods.OrderBy(p => p.NodeName() is not null).ThenBy(Budgets.IsReady)
            .ThenByDescending(p => p.Text("metadata", "creationTimestamp"), StringComparer.Ordinal);
        foreach (var surplus in byRank.Take(Math.Max(0, pods.Count - wanted)))
            cluster.Objects.Delete("pods", surplus);
        var ready = pods.Count(Budgets.IsReady);
        SetStatus("replicasets", set,
            Json.Of(("observedGeneration", set.Number("metadata", "generation") ?? 1),
                ("replicas", Math.Min(wanted, Math.Max(pods.Count, wanted))), ("fullyLabeledReplicas", pods.Count),
                ("readyReplicas", ready), ("availableReplicas", ready)));
    }

    private void StatefulSet(JsonObject set)
    {
        var wanted = (int)(set.Number("spec", "replicas") ?? 1);
        var first = (int)(set.Number("spec", "ordinals", "start") ?? 0);
        var pods = Owned("pods", set);
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var ordinal in Enumerable.Range(first, Math.Max(0, wanted)))
        {
            var name = $"{set.Name()}-{ordinal}";
            names.Add(name);
            if (cluster.Objects.Find("pods", set.Namespace(), name) is null)
                CreateMember(set, name, ordinal);
        }

        foreach (var surplus in pods.Where(pod => !names.Contains(pod.Name())))
            cluster.Objects.Delete("pods", surplus);
        var ready = pods.Count(Budgets.IsReady);
        SetStatus("statefulsets", set,
            Json.Of(("observedGeneration", set.Number("metadata", "generation") ?? 1), ("replicas", pods.Count), ("readyReplicas", ready),
                ("availableReplicas", ready), ("updatedReplicas", pods.Count), ("currentReplicas", pods.Count)));
    }

    private void CreateMember(JsonObject set, string name, int ordinal)
    {
        var labels = Json.Of(("statefulset.kubernetes.io/pod-name", name), ("apps.kubernetes.io/pod-index", $"{ordinal}"));
        CreatePod(set, Json.Of(("name", name), ("labels", labels)), spec =>
        {
            spec["hostname"] = name;
            if (set.Text("spec", "serviceName") is { } service)
                spec["subdomain"] = service;

            // A claim template replaces the pod's volume of the same name.
            var claimed = set.Items("spec", "volumeClaimTemplates").Select(template => Claim(set, template, name));
            var volumes = claimed.Concat(spec.Items("volumes").Select(volume => volume.Clone())).DistinctBy(volume => volume.Text("name"));
            if (Json.ArrayOrNothing(volumes.ToList()) is { } all)
                spec["volumes"] = all;
        });
    }

    /// <summary>Returns the pod's volume. The claim outlives its pod.</summary>
    private JsonObject Claim(JsonObject set, JsonObject template, string pod)
    {
        var name = $"{template.Name()}-{pod}";
        if (cluster.Objects.Find("persistentvolumeclaims", set.Namespace(), name) is null)
        {
            var metadata = Json.Of(("name", name), ("annotations", template.At("metadata", "annotations")?.DeepClone()));
            foreach (var (key, value) in template.Map("metadata", "labels").Concat(set.Map("spec", "selector", "matchLabels")))
                metadata.Make("labels")[key] = value;

            var claim = Json.Of(("metadata", metadata), ("spec", template["spec"]?.DeepClone()), ("status", Json.Of(("phase", "Pending"))));
            cluster.Objects.Create("persistentvolumeclaims", set.Namespace(), claim);
        }

        return Json.Of(("name", template.Name()), ("persistentVolumeClaim", Json.Of(("claimName", name))));
    }

    private void DaemonSet(JsonObject set)
    {
        var hash = Hash(set.At("spec", "template"));
        var spec = set.At("spec", "template", "spec")!.DeepClone().AsObject();
        Tolerate(spec);
        var nodes = cluster.Objects.List("nodes").Where(n => Scheduler.Fits(spec, n)).ToList();
        var pods = Owned("pods", set);
        foreach (var node in nodes.ExceptBy(pods.Select(p => p.NodeName()), n => n.Name()))
            CreatePod(set, Json.Of(("generateName", set.Name() + "-"), ("labels", Json.Of(("controller-revision-hash", hash)))), pod =>
            {
                Tolerate(pod);
                pod["nodeName"] = node.Name();
            });
        var names = nodes.Select(n => n.Name()).ToHashSet();
        var stale = pods.Where(p => p.Text("metadata", "labels", "controller-revision-hash") != hash).ToList();
        var allReady = pods.Count >= nodes.Count && pods.TrueForAll(Budgets.IsReady);
        var replaced = allReady ? stale.Take(1) : stale.Where(CannotStart);
        foreach (var gone in pods.Where(p => !names.Contains(p.NodeName() ?? "")).Concat(replaced).DistinctBy(p => p.Uid()))
            cluster.Objects.Delete("pods", gone);
        var ready = pods.Count(Budgets.IsReady);
        SetStatus("daemonsets", set, Json.Of(
            ("observedGeneration", set.Number("metadata", "generation") ?? 1),
            ("desiredNumberScheduled", nodes.Count),
            ("currentNumberScheduled", pods.Count),
            ("updatedNumberScheduled", pods.Count - stale.Count),
            ("numberReady", ready),
            ("numberAvailable", ready),
            ("numberMisscheduled", 0)));
    }

    /// <summary>Such a pod serves nobody, so a DaemonSet replaces it without waiting for the others.</summary>
    private static bool CannotStart(JsonObject pod) => pod.ContainerStatuses()
        .Any(container => container.Text("state", "waiting", "reason") is not (null or "ContainerCreating" or "PodInitializing"));

    private static void Tolerate(JsonObject spec)
    {
        if (spec["tolerations"] is not JsonArray list)
            spec["tolerations"] = list = [];
        foreach (var key in new[] { "not-ready", "unreachable", "disk-pressure", "memory-pressure", "pid-pressure", "unschedulable" })
            list.Add(Json.Of(("key", "node.kubernetes.io/" + key), ("operator", "Exists")));
        if (spec.Flag("hostNetwork"))
            list.Add(Json.Of(("key", "node.kubernetes.io/network-unavailable"), ("operator", "Exists")));
    }

    private void CreatePod(JsonObject owner, JsonObject metadata, Action<JsonObject> adjust)
    {
        var template = owner.At("spec", "template")!.DeepClone().AsObject();
        var labels = template.Make("metadata", "labels").Clone();
        foreach (var (key, value) in metadata.Map("labels"))
            labels[key] = value;
        if (AdmissionWebhooks.RefusePod(cluster, owner.Namespace(), labels))
            return;
        metadata["labels"] = labels;
        if (template.At("metadata", "annotations") is { } annotations)
            metadata["annotations"] = annotations.DeepClone();
        metadata["ownerReferences"] = new JsonArray(Owner(owner));
        var spec = template.Make("spec").Clone();
        adjust(spec);
        PodAdmission.TryCreate(cluster, owner, Json.Of(("metadata", metadata), ("spec", spec)));
    }

    private void Scale(JsonObject set, long to) =>
        cluster.Objects.Change("replicasets", set, value => value.Make("spec")["replicas"] = to);

    private void SetStatus(string plural, JsonObject of, JsonObject status,
        params ReadOnlySpan<(string Type, bool Is, string Reason)> conditions)
    {
        var list = new JsonArray();
        foreach (var (type, holds, reason) in conditions)
        {
            var before = of.Items("status", "conditions").FirstOrDefault(c => c.Text("type") == type);
            var text = holds ? "True" : "False";
            list.Add(before.Text("status") == text ? before!.Clone() : Defaults.Condition(type, text, reason, "", cluster.World.Now));
        }

        if (list.Count > 0)
            status["conditions"] = list;
        if (!JsonNode.DeepEquals(of["status"], status))
            cluster.Objects.ChangeStatus(plural, of, value => value["status"] = status);
    }

    private static JsonObject Owner(JsonObject owner) => Json.Of(
        ("apiVersion", owner.Text("apiVersion")),
        ("kind", owner.Text("kind")),
        ("name", owner.Name()),
        ("uid", owner.Uid()),
        ("controller", true),
        ("blockOwnerDeletion", true));

    private static string Hash(JsonNode? template) =>
        XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(template?.ToJsonString() ?? "")).ToString("x8");
}
