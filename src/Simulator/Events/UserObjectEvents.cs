using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>A team's own objects keep it from working, although every pod stays ready.</summary>
internal static class UserObjectEvents
{
    private const string Sealer = "sealer";
    private const string Definitions = "customresourcedefinitions";
    private const string Widgets = "widgets.example.org";
    private const string Claims = "persistentvolumeclaims";
    private const string Orphan = "orphan";
    private const string Intruder = "intruder";

    private const string Payments = "payments";
    private const string Namer = "namer";
    private const string Bindings = "validatingadmissionpolicybindings";
    private const string Squatter = "squatter";

    /// <summary>The Pod Security Standard of other namespaces forbids host ports.</summary>
    private const string WithHostPort = $$"""
        metadata: {name: {{Squatter}} }
        spec:
          replicas: 1
          selector: {matchLabels: {app: {{Squatter}} } }
          template:
            metadata: {labels: {app: {{Squatter}} } }
            spec: {containers: [{name: app, image: example.org/app, ports: [{containerPort: 8080, hostPort: 80}]}]}
        """;

    private const string Webhook = $$"""
        webhooks:
        - name: {{Sealer}}.example.org
          failurePolicy: Fail
          sideEffects: None
          admissionReviewVersions: [v1]
          clientConfig: {url: "https://sealer.invalid"}
          namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{Workloads.Space}} } }
          rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [secrets]}]
        """;

    private const string Definition = """
        spec:
          group: example.org
          scope: Namespaced
          names: {plural: widgets, kind: Widget}
          versions: [{name: v1, served: true, storage: true}, {name: v2, served: true, storage: false}]
          conversion: {strategy: Webhook, webhook: {clientConfig: {url: "https://widgets.invalid"}}}
        """;

    private const string Policy = $$"""
        spec:
          paramKind: {apiVersion: v1, kind: ConfigMap}
          matchConstraints:
            namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{Workloads.Space}} } }
            resourceRules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [serviceaccounts]}]
          validations: [{expression: "object.metadata.name.startsWith(params.data.prefix)"}]
        """;

    private const string Binding = $$"""
        spec:
          policyName: {{Namer}}
          validationActions: [Deny]
          paramRef: {name: names, namespace: default, parameterNotFoundAction: Deny}
        """;

    private const string Site = """
        spec: {tls: [{hosts: [pay.example.org], secretName: deleted}], rules: [{host: pay.example.org}]}
        """;

    public static IReadOnlyList<EventKind> All { get; } =
    [
        Kind("webhook-broken", "A webhook for Secrets gets an address at which nothing answers.",
            objects => Workloads.Create(objects, Workloads.Webhooks, Sealer, Webhook)),
        Kind("conversion-dead", "A team defines a kind whose conversion webhook does not answer.",
            objects => Workloads.Create(objects, Definitions, Widgets, Definition)),
        Kind("route-taken", "A second Ingress claims the shop's host.", ClaimRoute),
        Kind("certificate-lost", "A team deletes the TLS Secret of its Ingress.",
            objects => Workloads.Create(objects, "ingresses", Payments, Site)),
        Kind("policy-broken", "A team deletes the parameters of its admission policy.", BreakPolicy),
        Kind("claim-lost", "A person deletes the PersistentVolume of a PVC.", LoseVolume),
        Kind("host-port-taken", "A team's pod asks for port 80 of its node.",
                objects => objects.Create("deployments", "kube-system", Yaml.Parse(WithHostPort)!.AsObject()))
            .OnlyIf(scene => scene.Plan.Spec.AddOns.Ingress != IngressRules.None),
    ];

    public static IEnumerable<Illness> Illnesses(Scene scene)
    {
        var workloads = scene.Workloads;
        if (workloads.Find(Workloads.Webhooks, Sealer) is not null && workloads.Find("namespaces", Workloads.Space) is not null)
            yield return new($"usage/write/{Sealer}", "no Secret of the shop can be created");
        if (workloads.Find(Definitions, Widgets).Text("spec", "conversion", "strategy") == "Webhook")
            yield return new($"usage/conversion/{Widgets}", "a conversion webhook does not answer");
        if (workloads.Find(Bindings, Namer) is not null && workloads.Find("namespaces", Workloads.Space) is not null)
            yield return new($"usage/policy/{Namer}", "no ServiceAccount of the shop can be created");

        // These objects are not read while a run changes the cluster.
        if (scene.Runs.IsAnyWorking)
            yield break;

        var className = workloads.Find("ingresses", Intruder).Text("spec", "ingressClassName");
        if (className is not null && workloads.Find("ingressclasses", className) is not null)
            yield return new("ingress-conflict/", "two Ingresses claim the shop's host");
        var classOfSite = workloads.Find("ingresses", Payments).Text("spec", "ingressClassName");
        if (classOfSite is not null && workloads.Find("ingressclasses", classOfSite) is not null)
            yield return new($"unserved/ingress/{Workloads.Space}/{Payments}", "an Ingress lacks its certificate");
        if (workloads.Find(Claims, Orphan).Text("status", "phase") == "Lost")
            yield return new($"volume-claim/{Workloads.Space}/{Orphan}", "a PVC has lost its volume");
        if (scene.Plan.Spec.AddOns.Ingress != IngressRules.None && scene.World.Nodes().Any(node => LosesPort(scene, node)))
            yield return new("kubernetes/host-port/", "a pod has taken the port of ingress");
    }

    public static void RepairConversion(Scene scene)
    {
        if (scene.Workloads.Find(Definitions, Widgets) is { } found)
            scene.Workloads.Try(objects => objects.Change(Definitions, found, live => live.Make("spec").Remove("conversion")));
    }

    public static void FreeRoute(Scene scene) => scene.Workloads.Delete("ingresses", Intruder);

    public static void DeleteSite(Scene scene) => scene.Workloads.Delete("ingresses", Payments);

    public static void DeleteBinding(Scene scene) => scene.Workloads.Delete(Bindings, Namer);

    public static void DeleteLostClaim(Scene scene) => scene.Workloads.Delete(Claims, Orphan);

    public static void FreePort(Scene scene)
    {
        if (scene.World.Writable?.Find("deployments", "kube-system", Squatter) is { } found)
            scene.Workloads.Try(objects => objects.Delete("deployments", found));
    }

    private static bool LosesPort(Scene scene, NodeState node) =>
        scene.IsWell(node) && !scene.IsMaster(node) && node.Machine.Network.GivesAwayPort(80);

    private static EventKind Kind(string name, string text, Action<Registry> change) =>
        new(name, (scene, _) => scene.Workloads.IsInstalled && scene.Workloads.Try(change) ? text : null) { Steps = 1 };

    private static void BreakPolicy(Registry objects)
    {
        if (objects.Find("validatingadmissionpolicies", "", Namer) is null)
            Workloads.Create(objects, "validatingadmissionpolicies", Namer, Policy);
        Workloads.Create(objects, Bindings, Namer, Binding);
    }

    private static void ClaimRoute(Registry objects)
    {
        foreach (var (name, service) in new[] { ("front", "front"), (Intruder, Intruder) })
        {
            var path = $$"""{path: /, pathType: Prefix, backend: {service: {name: {{service}}, port: {number: 80} } } }""";
            if (objects.Find("services", Workloads.Space, service) is null)
                Workloads.Create(objects, "services", service, "spec: {ports: [{port: 80}]}");
            if (objects.Find("ingresses", Workloads.Space, name) is null)
                Workloads.Create(objects, "ingresses", name, $$"""spec: {rules: [{host: shop.example.org, http: {paths: [{{path}}]} }]}""");
        }
    }

    private static void LoseVolume(Registry objects) => Workloads.Create(objects, Claims, Orphan, """
        spec: {volumeName: deleted, accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
        status: {phase: Bound}
        """);
}
