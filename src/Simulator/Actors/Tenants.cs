using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Simulator.Actors;

/// <summary>Another team in the cluster, with software that a careless change would break.</summary>
internal sealed class Tenants(Scene scene)
{
    public const string Release = "tenant-wiki";
    public const string Gate = "gate";
    public const string Password = "nginx.org/basic-auth-secret";

    private const string Space = Workloads.Space;

    public bool HasGate => scene.Workloads.Find(Workloads.Webhooks, Gate) is not null;

    public IEnumerable<JsonObject> GatePods =>
        (scene.World.Cluster?.Objects.List("pods", Space) ?? [])
            .Where(pod => pod.Text("metadata", "labels", "app") == Gate && !pod.IsEnding());

    public bool InstallRelease() => scene.Workloads.Try(objects =>
    {
        var record = $$"""
            metadata:
              name: sh.helm.release.v1.{{Release}}.v1
              labels: {owner: helm, name: {{Release}}, version: '1', status: deployed}
            """;
        objects.Create("secrets", Space, Yaml.Parse(record)!.AsObject());
    });

    public bool ProtectSite() => scene.Workloads.Try(objects =>
    {
        var site = $$"""
            metadata: {name: wiki, annotations: { {{Password}}: readers} }
            spec: {rules: [{host: wiki.example.org}]}
            """;
        objects.Create("ingresses", Space, Yaml.Parse(site)!.AsObject());
    });

    /// <summary>Its strategy rules out a surge pod.</summary>
    public bool DeployGate() => scene.Workloads.Try(objects =>
    {
        Workloads.Create(objects, "services", Gate, "spec: {selector: {app: gate}, ports: [{port: 443}]}");
        Workloads.Create(objects, "deployments", Gate, """
            spec:
              strategy: {type: Recreate}
              selector: {matchLabels: {app: gate}}
              template:
                metadata: {labels: {app: gate}}
                spec: {containers: [{name: app, image: example.org/gate}]}
            """);
    });

    public bool RegisterGate() => scene.Workloads.Try(objects => Workloads.Create(objects, Workloads.Webhooks, Gate, $$"""
        webhooks:
        - name: gate.example.org
          clientConfig: {service: {namespace: {{Space}}, name: gate} }
          objectSelector: {matchLabels: {app: gate} }
          rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods]}]
        """));

    /// <summary>The Deployment has the name of the only node that it selects.</summary>
    public bool DeployOn(string node) =>
        scene.Workloads.Try(objects => Workloads.Create(objects, "deployments", node, $$"""
            spec:
              selector: {matchLabels: {app: {{node}} } }
              template:
                metadata: {labels: {app: {{node}} } }
                spec:
                  nodeSelector: {kubernetes.io/hostname: {{node}} }
                  containers: [{name: app, image: example.org/files}]
            """));

    public bool AddLocalVolume(string node) => scene.Workloads.Try(objects => Workloads.Create(objects, "persistentvolumes", node, $$"""
        spec:
          local: {path: /srv/data}
          nodeAffinity:
            required:
              nodeSelectorTerms:
              - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [{{node}}]}]
        """));
}
