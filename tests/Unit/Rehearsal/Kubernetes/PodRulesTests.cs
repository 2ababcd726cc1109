using System.Text.Json.Nodes;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Components;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Nodes;
using Masterplan.Rehearsal.Nodes.Etcd;

namespace Masterplan.Rehearsal.Tests.Kubernetes;

/// <summary>The controllers build, place and replace pods by the rules of Kubernetes.</summary>
public sealed class PodRulesTests : IDisposable
{
    private const string Claim = "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}";
    private const string Template = $"volumeClaimTemplates: [{{metadata: {{name: data, labels: {{tier: db}}}}, {Claim}}}],";
    private const string UsesClaim = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],";
    private readonly string _folder = Directory.CreateTempSubdirectory("pod-rules-").FullName;
    private readonly Keyspace _keys;
    private readonly ApiCluster _cluster;

    public PodRulesTests()
    {
        _keys = new(_folder);
        var world = new World(_folder, new Pace(1, TimeProvider.System), new LatencyLog(), new FaultPlan([], 1));
        _cluster = new(world, _keys) { HasControllers = false };
        Bootstrap.Ensure(_cluster, "10.100.0.0/16");
    }

    private IEnumerable<JsonObject> Pods => _cluster.Objects.List("pods").Where(pod => !pod.IsEnding());

    [Theory]
    [InlineData("statefulsets", Template, UsesClaim, "spec|volumes", """[{"name":"data","persistentVolumeClaim":{"claimName":"data-app-0"}}]""")]
    [InlineData("statefulsets", Template, "volumes: [{name: data, emptyDir: {}}, {name: other, emptyDir: {}}],", "spec|volumes",
        """[{"name":"data","persistentVolumeClaim":{"claimName":"data-app-0"}},{"name":"other","emptyDir":{}}]""")]
    [InlineData("statefulsets", "", "", "metadata|labels|statefulset.kubernetes.io/pod-name", "app-0")]
    [InlineData("statefulsets", "", "", "metadata|labels|apps.kubernetes.io/pod-index", "0")]
    [InlineData("statefulsets", "", "hostname: other,", "spec|hostname", "app-0")]
    [InlineData("statefulsets", "serviceName: peers,", "", "spec|subdomain", "peers")]
    [InlineData("statefulsets", "ordinals: {start: 3},", "", "metadata|name", "app-3")]
    [InlineData("jobs", "", "restartPolicy: Never,", "metadata|labels|batch.kubernetes.io/job-name", "app")]
    [InlineData("jobs", "", "restartPolicy: Never,", "metadata|annotations|note", "kept")]
    [InlineData("deployments", "", "", "metadata|annotations|note", "kept")]
    public async Task A_pod_gets_the_fields_that_its_controller_sets(string plural, string spec, string pod, string path, string expected)
    {
        AddWorkload(plural, spec, pod);

        await ReconcileAsync();

        $"{Pods.Single().Text(path.Split('|')) ?? Pods.Single().At(path.Split('|'))?.ToJsonString()}".ShouldBe(expected);
    }

    [Fact]
    public async Task A_claim_gets_the_labels_of_its_template_and_of_the_selector()
    {
        AddWorkload("statefulsets", Template, "");

        await ReconcileAsync();

        var labels = _cluster.Objects.List("persistentvolumeclaims").Single().Map("metadata", "labels");
        labels.Select(label => $"{label.Key}={label.Value}").ShouldBe(["tier=db", "app=app"], ignoreOrder: true);
    }

    [Theory]
    [InlineData("{key: a, effect: NoSchedule}", "{key: '', operator: Exists}", true)]
    [InlineData("{key: a, effect: NoSchedule}", "{key: a, operator: Exists, effect: ''}", true)]
    [InlineData("{key: a, effect: NoSchedule}", "{key: a, operator: Exists, effect: NoExecute}", false)]
    [InlineData("{key: a, value: b, effect: NoSchedule}", "{key: a, value: c}", false)]
    public async Task Tolerations_decide_where_a_pod_may_run(string taint, string toleration, bool isPlaced)
    {
        AddNode(taint);
        AddWorkload("deployments", "", $"tolerations: [{toleration}],");

        await ReconcileAsync();

        (Pods.Single().NodeName() is not null).ShouldBe(isPlaced);
    }

    [Theory]
    [InlineData("matchFields: [{key: metadata.name, operator: In, values: [node]}]", true)]
    [InlineData("matchFields: [{key: metadata.name, operator: NotIn, values: [other]}]", true)]
    [InlineData("matchFields: [{key: metadata.name, operator: NotIn, values: [node]}]", false)]
    [InlineData("matchExpressions: [{key: cores, operator: Gt, values: ['2']}]", true)]
    [InlineData("matchExpressions: [{key: cores, operator: Gt, values: ['4']}]", false)]
    [InlineData("matchExpressions: [{key: cores, operator: Lt, values: ['10']}]", true)]
    public async Task Node_affinity_decides_where_a_pod_may_run(string term, bool isPlaced)
    {
        AddNode();
        var terms = $"{{nodeSelectorTerms: [{{{term}}}]}}";
        AddWorkload("deployments", "", $"affinity: {{nodeAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: {terms}}}}},");

        await ReconcileAsync();

        (Pods.Single().NodeName() is not null).ShouldBe(isPlaced);
    }

    [Theory]
    [InlineData("hostNetwork: true,", 1)]
    [InlineData("", 0)]
    public async Task A_DaemonSet_on_the_hosts_network_runs_without_the_pod_network(string pod, int pods)
    {
        AddNode("{key: node.kubernetes.io/network-unavailable, effect: NoSchedule}");
        AddWorkload("daemonsets", "", pod);

        await ReconcileAsync();

        Pods.Count().ShouldBe(pods);
    }

    [Theory]
    [InlineData("", "", true)]
    [InlineData("", "volumeName: disk,", true)]
    [InlineData("storageClassName: manual,", "storageClassName: manual,", true)]
    [InlineData("", "selector: {matchLabels: {use: data}},", true)]
    [InlineData("", "selector: {matchLabels: {use: logs}},", false)]
    [InlineData("storageClassName: manual,", "", false)]
    [InlineData("", "", false, "3Gi")]
    [InlineData("claimRef: {namespace: default, name: other},", "", false)]
    public async Task A_pod_starts_on_a_volume_of_the_manifest_without_a_driver(string volume, string claim, bool starts, string size = "500Mi")
    {
        AddNode();
        Add("persistentvolumes", "", $$"""
            metadata: {name: disk, labels: {use: data} }
            spec: { {{volume}} capacity: {storage: 2Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv} }
            """);
        Add("persistentvolumeclaims", "default", $$"""
            metadata: {name: data}
            spec: { {{claim}} accessModes: [ReadWriteOnce], resources: {requests: {storage: {{size}} } } }
            """);
        AddWorkload("deployments", "", UsesClaim);

        await ReconcileAsync();

        (Pods.Single().NodeName() is not null && VolumeDriver.HasVolumes(_cluster, Pods.Single())).ShouldBe(starts);
    }

    [Theory]
    [InlineData("10Gi", 10)]
    [InlineData("1Ti", 1024)]
    [InlineData("2048Mi", 2)]
    [InlineData("1500Mi", 0)]
    [InlineData("many", 0)]
    public void The_driver_takes_whole_gibibytes_in_any_unit(string size, int gibibytes) =>
        Json.Of(("storage", size)).Gib("storage").ShouldBe(gibibytes);

    [Theory]
    [InlineData("deployments", "strategy: {type: Recreate},", true, false)]
    [InlineData("deployments", "", true, true)]
    [InlineData("daemonsets", "", false, false)]
    public async Task A_new_template_replaces_a_pod_before_its_successor_is_ready(string plural, string spec, bool isReady, bool stays)
    {
        AddNode();
        var workload = AddWorkload(plural, spec, "");
        await ReconcileAsync();
        var old = Pods.Single();
        var waiting = """{phase: Pending, containerStatuses: [{name: app, state: {waiting: {reason: ImagePullBackOff}}}]}""";
        var ready = """{phase: Running, conditions: [{type: Ready, status: "True"}]}""";
        _cluster.Objects.ChangeStatus("pods", old, pod => pod["status"] = Yaml.Parse(isReady ? ready : waiting));

        _cluster.Objects.Change(plural, workload, value => value.Items("spec", "template", "spec", "containers").Single()["image"] = "app:2");
        await ReconcileAsync();

        Pods.Any(pod => pod.Uid() == old.Uid()).ShouldBe(stays);
    }

    public void Dispose()
    {
        _keys.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private JsonObject Add(string plural, string space, string yaml) => _cluster.Objects.Create(plural, space, Yaml.Parse(yaml)!.AsObject());

    private void AddNode(string taints = "") => Add("nodes", "", $"{{metadata: {{name: node, labels: {{cores: '4'}}}}, spec: {{taints: [{taints}]}}}}");

    private JsonObject AddWorkload(string plural, string spec, string pod) => Add(plural, "default", $$"""
        metadata: {name: app}
        spec: { {{spec}} selector: {matchLabels: {app: app} }, template: {
          metadata: {labels: {app: app}, annotations: {note: kept} },
          spec: { {{pod}} containers: [{name: app, image: "app:1"}]} } }
        """);

    private async Task ReconcileAsync()
    {
        for (var pass = 0; pass < 3; pass++)
        {
            new ReplicaControllers(_cluster).Reconcile();
            new JobController(_cluster).Reconcile();
            await new VolumeDriver(_cluster).ReconcileAsync();
            new Scheduler(_cluster).Reconcile();
        }
    }
}
