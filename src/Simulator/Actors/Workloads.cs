using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Kubernetes.Patches;

namespace Masterplan.Simulator.Actors;

/// <summary>
/// The people who use the cluster with kubectl.
/// They remember what they have asked for, and what was acknowledged.
/// </summary>
internal sealed class Workloads(Scene scene)
{
    public const string Space = "shop";
    public const string Agent = "agent";
    public const string Budget = "strict";
    public const string Webhook = "policy";
    public const string Webhooks = "validatingwebhookconfigurations";
    private int _orders;
    private DateTimeOffset _installedAt;
    private DateTimeOffset _scaledAt;
    private bool _isScaleLost;

    public Dictionary<string, int> Replicas { get; } = new(StringComparer.Ordinal);

    /// <summary>The names of ConfigMaps, with the time of each.</summary>
    public List<(string Name, DateTimeOffset At)> Writes { get; } = [];

    /// <summary>The machines that a person has cordoned.</summary>
    public HashSet<Guid> Cordoned { get; } = [];

    public bool IsInstalled => Replicas.Count > 0;

    public bool HasStrictBudget => Find("poddisruptionbudgets", Budget) is not null;

    public bool HasDeadWebhook => Find(Webhooks, Webhook) is not null;

    public JsonObject? Find(string plural, string name) =>
        scene.World.Cluster?.Objects.Find(plural, ScopeOf(plural), name);

    public void Install(Random random) => Try(objects =>
    {
        _installedAt = scene.Now;
        Create(objects, "namespaces", Space, "");
        Deploy(objects, "web", random.Next(1, 4), "");
        Deploy(objects, "api", 2, "");
        var rule = random.OneOf(["maxUnavailable: 1", "minAvailable: 1", "minAvailable: 2"]);
        Create(objects, "poddisruptionbudgets", "api",
            $$"""spec: { {{rule}}, selector: {matchLabels: {app: api} } }""");
        if (!scene.Plan.Spec.AddOns.Volumes)
            return;
        Create(objects, "persistentvolumeclaims", "data",
            "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}");
        Deploy(objects, "database", 1, "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]");
    });

    /// <summary>Gives each drain a pod to move, on masters too.</summary>
    public bool PutPodOnEachNode() => IsInstalled && Try(objects =>
    {
        var nodes = scene.World.Nodes().Count;
        if (Find("deployments", Agent) is not null)
        {
            var pods =
                objects.List("pods", Space).Where(pod => pod.Text("metadata", "labels", "app") == Agent);
            var surplus = pods.GroupBy(pod => pod.NodeName()).SelectMany(all => all.Skip(1)).ToList();
            foreach (var crowded in surplus)
                objects.Delete("pods", crowded);
            return;
        }

        Deploy(objects, Agent, nodes, "", "node-role.kubernetes.io/control-plane");
    });

    public void Write()
    {
        var name = $"order-{++_orders}";
        if (IsInstalled && Try(objects => Create(objects, "configmaps", name, "")))
            Writes.Add((name, scene.Now));
    }

    /// <summary>After a restore, people take note of the losses that they have accepted.</summary>
    public void ReturnTo(DateTimeOffset backup)
    {
        Writes.RemoveAll(write => write.At >= backup);
        Cordoned.Clear();
        if (_installedAt >= backup)
            Replicas.Clear();
        _isScaleLost = IsInstalled && _scaledAt >= backup;
    }

    /// <summary>
    /// People put right what a restore or a missing API server has left of their own changes.
    /// </summary>
    public void Tidy()
    {
        foreach (var node in scene.World.Nodes())
        {
            if (node is { IsCordoned: true, HasOurCordon: false } && !Cordoned.Contains(node.Id))
                SetCordon(node.Name, isSet: false);
        }

        _isScaleLost = _isScaleLost && !Scale("web", Replicas["web"]);
    }

    /// <summary>A server-side apply, because only that takes ownership of an unchanged number.</summary>
    public bool Scale(string name, int replicas) => IsInstalled && Try(objects =>
    {
        var type = Catalogue.Of("deployments");
        var wanted = new JsonObject { ["spec"] = new JsonObject { ["replicas"] = replicas } };
        objects.Modify(type, Space, name, new(IsApply: true),
            live => ServerSideApply.Apply(type, live, wanted, "kubectl", subresource: "", force: true, scene.Now));
        (Replicas[name], _scaledAt) = (replicas, scene.Now);
    });

    public bool AddStrictBudget(string app = "web") =>
        Try(objects => Create(objects, "poddisruptionbudgets", Budget,
        $$"""spec: {maxUnavailable: 0, selector: {matchLabels: {app: {{app}} } } }"""));

    public bool AddDeadWebhook() => Try(objects => Create(objects, Webhooks, Webhook, $$"""
        webhooks:
        - name: policy.example.org
          failurePolicy: Fail
          sideEffects: None
          admissionReviewVersions: [v1]
          clientConfig: {service: {namespace: {{Space}}, name: policy} }
          rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods]}]
        """));

    public bool SetCordon(string name, bool isSet) => Try(objects =>
    {
        var node = Get(objects, "nodes", name);
        objects.Change("nodes", node, value => value.Make("spec")["unschedulable"] = isSet ? true : null);
    });

    public bool Delete(string plural, string name) =>
        Try(objects => objects.Delete(plural, Get(objects, plural, name)));

    private static string ScopeOf(string plural) => Catalogue.Of(plural).IsNamespaced ? Space : "";

    private static JsonObject Get(Registry objects, string plural, string name) =>
        objects.Get(Catalogue.Of(plural), ScopeOf(plural), name);

    public static void Create(Registry objects, string plural, string name, string yaml)
    {
        var type = Catalogue.Of(plural);
        var document = $$"""
            apiVersion: {{type.ApiVersion}}
            kind: {{type.Kind}}
            metadata: {name: {{name}} }
            {{yaml}}
            """;
        objects.Create(plural, ScopeOf(plural), Yaml.Parse(document)!.AsObject());
    }

    private void Deploy(Registry objects, string name, int replicas, string more, params string[] tolerated)
    {
        Create(objects, "deployments", name, $$"""
            spec:
              replicas: {{replicas}}
              selector: {matchLabels: {app: {{name}} } }
              template:
                metadata: {labels: {app: {{name}} } }
                spec:
                  containers: [{name: app, image: example.org/{{name}}}]
                  tolerations: [{{Tolerations(tolerated)}}]
                  {{more}}
            """);
        Replicas[name] = replicas;
    }

    /// <summary>A user's spec may taint every worker.</summary>
    private string Tolerations(string[] others)
    {
        var taints = scene.Plan.Workers.SelectMany(worker => worker.Pool.Taints);
        var keys = taints.Select(taint => taint.Split('=', ':')[0]).Union(others);
        return string.Join(", ", keys.Select(key => $"{{key: '{key}', operator: Exists}}"));
    }

    /// <summary>False if kubectl would show an error.</summary>
    public bool Try(Action<Registry> change)
    {
        try
        {
            if (scene.World.Writable is not { } objects)
                return false;
            change(objects);
            return true;
        }
        catch (ApiException)
        {
            return false;
        }
    }
}
