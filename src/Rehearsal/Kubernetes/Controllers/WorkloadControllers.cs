using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Components;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Controllers;

internal sealed class WorkloadControllers(ApiCluster cluster)
{
    private static readonly string[] Dependents = ["pods", "replicasets", "controllerrevisions", "jobs", "endpointslices"];
    private readonly NodeLifecycle _nodes = new(cluster);
    private readonly TaintEviction _eviction = new(cluster);
    private readonly ReplicaControllers _replicas = new(cluster);
    private readonly EndpointSlices _slices = new(cluster);

    public void Reconcile()
    {
        _nodes.Reconcile();
        _eviction.Reconcile();
        foreach (var scope in cluster.Objects.List("namespaces").ToList())
            Namespace(scope);
        foreach (var claim in cluster.Objects.List("persistentvolumeclaims").Where(IsUnused).ToList())
            cluster.Objects.Remove(
                Catalogue.Of("persistentvolumeclaims"), claim.Namespace(), claim.Name(), claim.Uid());
        _replicas.Reconcile();
        _slices.Reconcile();
        new JobController(cluster).Reconcile();
        foreach (var budget in cluster.Objects.List("poddisruptionbudgets").ToList())
            Budget(budget);
        CollectGarbage();
    }

    private bool IsUnused(JsonObject claim) =>
        claim.IsEnding() && !cluster.Objects.UsersOf(claim.Namespace(), claim.Name()).Any();

    private void Namespace(JsonObject scope)
    {
        if (!scope.IsEnding())
        {
            Bootstrap.Ensure(cluster, "serviceaccounts", scope.Name(), Json.Of(("metadata", Json.Of(("name", "default")))));
            return;
        }

        var inside = cluster.Types.All.Where(t => t.IsNamespaced && !t.IsVirtual)
            .SelectMany(t => cluster.Objects.List(t, scope.Name()).Select(o => (Type: t, Value: o))).ToList();
        foreach (var (type, value) in inside.Where(i => !i.Value.IsEnding()))
            cluster.Objects.Delete(type, scope.Name(), value.Name(), new DeleteOptions());
        if (inside.Count > 0)
            return;
        cluster.Objects.Change("namespaces", scope, value => value.Make("spec").Remove("finalizers"));
    }

    private void Budget(JsonObject budget)
    {
        var count = Budgets.Count(cluster, budget);
        cluster.Objects.ChangeStatus("poddisruptionbudgets", budget, value =>
        {
            var status = value.Make("status");
            status["currentHealthy"] = count.Current;
            status["desiredHealthy"] = count.Desired;
            status["expectedPods"] = count.Expected;
            status["disruptionsAllowed"] = count.Allowed;
            status["observedGeneration"] = value.Number("metadata", "generation") ?? 1;
        });
    }

    private void CollectGarbage()
    {
        var owned = Dependents.Select(Catalogue.Of)
            .SelectMany(t => cluster.Objects.List(t).Select(o => (Type: t, Value: o)))
            .Where(o => o.Value.Owners().Any() && !o.Value.IsEnding()).ToList();
        foreach (var (type, value) in owned)
            if (value.Owners().All(r => !Exists(r, value.Namespace())))
                cluster.Objects.Delete(type, value.Namespace(), value.Name(), new DeleteOptions(Uid: value.Uid()));
    }

    private bool Exists(JsonObject reference, string scope)
    {
        if (cluster.Types.OfKind(reference.Text("apiVersion") ?? "", reference.Text("kind") ?? "") is not { } type)
            return true;
        return cluster.Objects.Find(type, scope, reference.Text("name") ?? "")?.Uid() == reference.Text("uid");
    }
}

internal sealed class EndpointSlices(ApiCluster cluster)
{
    private static readonly ResourceType Type = Catalogue.Of("endpointslices");

    public void Reconcile()
    {
        foreach (var service in cluster.Objects.List("services").Where(s => s.Map("spec", "selector").Any() && !s.IsEnding()).ToList())
            Reconcile(service);
    }

    private void Reconcile(JsonObject service)
    {
        var pods = cluster.Objects.List("pods", service.Namespace())
            .Where(p => p.Text("status", "podIP") is not null && !p.IsEnding()
                && service.Map("spec", "selector").All(s => p.Text("metadata", "labels", s.Key) == s.Value))
            .OrderBy(p => p.Name(), StringComparer.Ordinal).ToList();
        var wanted = Json.Of(
            ("endpoints", Json.Array(pods.Select(Endpoint))),
            ("ports",
                Json.Array(service.Items("spec", "ports")
                    .Select(p => Json.Of(("name", p.Text("name") ?? ""), ("protocol", p.Text("protocol") ?? "TCP"),
                        ("port", p.Number("targetPort") ?? p.Number("port")))))));
        if (cluster.Objects.Find(Type, service.Namespace(), service.Name()) is null)
            cluster.Objects.Create(Type, service.Namespace(), New(service));
        cluster.Objects.Change("endpointslices", service, slice =>
        {
            foreach (var (member, value) in wanted)
                slice[member] = value?.DeepClone();
        });
    }

    private static JsonObject New(JsonObject service) => Json.Of(
        ("metadata", Json.Of(
            ("name", service.Name()),
            ("labels", Json.Of(("kubernetes.io/service-name", service.Name()))),
            ("ownerReferences", new JsonArray(
                Json.Of(("apiVersion", "v1"), ("kind", "Service"), ("name", service.Name()), ("uid", service.Uid())))))),
        ("addressType", "IPv4"));

    private static JsonObject Endpoint(JsonObject pod) => Json.Of(
        ("addresses", new JsonArray(pod.Text("status", "podIP"))),
        ("conditions", Json.Of(("ready", Budgets.IsReady(pod)))),
        ("nodeName", pod.NodeName()),
        ("targetRef", Json.Of(("kind", "Pod"), ("namespace", pod.Namespace()), ("name", pod.Name()), ("uid", pod.Uid()))));
}
