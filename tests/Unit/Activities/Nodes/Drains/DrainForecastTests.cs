using System.Text.Json.Nodes;
using k8s;
using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Tests.Kubernetes;

namespace Masterplan.Activities.Tests.Nodes.Drains;

public sealed class DrainForecastTests
{
    private const string Extra = "moves without downtime: a surge pod starts first.";
    private const string Privileged = "kubernetes: {podSecurity: {level: privileged}}";
    private const string Single = "is interrupted: it has one replica, and ";

    [Theory]
    [InlineData("{}", Extra)]
    [InlineData("{strategy: {type: Recreate}}", $"{Single}its strategy is Recreate.")]
    [InlineData("{strategy: {rollingUpdate: {maxSurge: 0}}}", $"{Single}its maxSurge is 0.")]
    [InlineData("{strategy: {rollingUpdate: {maxSurge: '0%'}}}", $"{Single}its maxSurge is 0.")]
    [InlineData("{paused: true}", $"{Single}it is paused.")]
    [InlineData("{template: {spec: {nodeName: demo-worker-1}}}", $"{Single}no other node can take its pod.")]
    [InlineData("{template: {metadata: {annotations: {masterplan/extra-replica: 'false'}}}}", $"{Single}it has the annotation masterplan/extra-replica: \"false\".")]
    public void The_deployment_decides_about_an_extra_replica(string deployment, string expected) =>
        Forecast(deployment: deployment).ShouldBe(expected);

    [Theory]
    [InlineData("{volumes: [{name: data, persistentVolumeClaim: {claimName: disk}}]}", $"{Single}its volume 'disk' is ReadWriteOnce.")]
    [InlineData("{volumes: [{name: data, persistentVolumeClaim: {claimName: share}}]}", Extra)]
    [InlineData("{nodeSelector: {kubernetes.io/hostname: demo-worker-1}}", $"{Single}no other node can take its pod.")]
    [InlineData("{affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [demo-worker-2]}]}]}}}}", $"{Single}no other node can take its pod.")]
    public void The_pod_decides_about_an_extra_replica(string pod, string expected) => Forecast(pod: pod).ShouldBe(expected);

    [Theory]
    [InlineData("maintenance: {extraReplicas: false}", 2, $"{Single}maintenance.extraReplicas is false.")]
    [InlineData("workers: {extraReplicas: false}", 2, $"{Single}pool 'worker' has extraReplicas: false.")]
    [InlineData("{}", 1, $"{Single}no other node can take its pod.")]
    [InlineData("maintenance: {maxUnavailable: 2}", 2, $"{Single}no other node can take its pod.")]
    [InlineData("maintenance: {maxSurge: 1}", 1, Extra)]
    public void The_cluster_decides_about_an_extra_replica(string spec, int workers, string expected) =>
        Forecast(spec: spec, workers: workers).ShouldBe(expected);

    [Theory]
    [InlineData(2, $"{Single}no other node can take its pod.")]
    [InlineData(3, Extra)]
    public void A_worker_that_is_cut_off_takes_no_pod(int workers, string expected) =>
        Forecast(workers: workers, cutOff: ["demo-worker-2"]).ShouldBe(expected);

    [Theory]
    [InlineData("1", "minAvailable: 1", Extra)]
    [InlineData("1", "minAvailable: '50%'", Extra)]
    [InlineData("1", "maxUnavailable: 1", Extra)]
    [InlineData("1 2", "minAvailable: 2", Extra)]
    [InlineData("1 1", "", Extra)]
    [InlineData("1 2", "", "moves without downtime: its replicas run on 2 nodes.")]
    [InlineData("1 1", "maxUnavailable: 1", "moves without downtime: its budget 'web' keeps a replica ready.")]
    [InlineData("1", "maxUnavailable: 0", "blocks the drain: its budget 'web' allows no eviction, also with one more replica.")]
    [InlineData("1 2", "minAvailable: '100%'", "blocks the drain: its budget 'web' allows no eviction, also with one more replica.")]
    [InlineData("1 2", "minAvailable: 3", "blocks the drain: its budget 'web' allows no eviction, also with one more replica.")]
    public void Replicas_and_budget_decide_together(string hosts, string budget, string expected) =>
        Forecast(hosts: hosts, budget: budget).ShouldBe(expected);

    [Theory]
    [InlineData("StatefulSet", "", $"{Single}a StatefulSet gets no surge pod.")]
    [InlineData("StatefulSet", "minAvailable: 1", "blocks the drain: its budget 'web' allows no eviction, and a StatefulSet gets no surge pod.")]
    [InlineData("Job", "", "is interrupted: its evicted pods start again from the beginning.")]
    public void Only_deployments_get_an_extra_replica(string owner, string budget, string expected) =>
        Forecast(owner: owner, budget: budget).ShouldBe(expected);

    [Fact]
    public void Replicas_that_need_a_node_each_have_no_room_for_one_more() =>
        Forecast(Privileged, hosts: "1 2", budget: "minAvailable: 2", pod: "{containers: [{name: web, ports: [{containerPort: 80, hostPort: 80}]}]}")
            .ShouldBe("blocks the drain: its budget 'web' allows no eviction, and no other node can take its pod.");

    [Theory]
    [InlineData("1 2", "", "{}", "is interrupted: all its running replicas are drained together")]
    [InlineData("1 2", "", "{containers: [{resources: {limits: {cpu: 600m}}}]}", "moves, perhaps with downtime")]
    [InlineData("1 1", "maxUnavailable: 1", "{nodeSelector: {kubernetes.io/hostname: demo-worker-1}}", "blocks the drain")]
    [InlineData("1 1 2 2", "maxUnavailable: 1", "{containers: [{resources: {requests: {cpu: 500m}}}]}", "blocks the drain")]
    [InlineData("1 1 2", "maxUnavailable: 1", "{containers: [{resources: {requests: {cpu: 300m}}}]}", "moves without downtime")]
    [InlineData("1 1 2 2", "maxUnavailable: 1", "{topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]}", "blocks the drain")]
    [InlineData("1", "", "{hostPID: true}", "is interrupted: it has no running pod after the run, because Pod Security")]
    public void Each_drain_finds_the_pods_where_the_earlier_ones_left_them(string hosts, string budget, string pod, string expected) =>
        Forecast(owner: "StatefulSet", hosts: hosts, budget: budget, pod: pod).ShouldStartWith(expected);

    [Theory]
    [InlineData("spec: {backoffLimit: 1}", false)]
    [InlineData("spec: {backoffLimit: 1}, status: {failed: 1}", true)]
    [InlineData("spec: {backoffLimitPerIndex: 0}", true)]
    [InlineData("spec: {podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [42]}}]}}", false)]
    [InlineData("spec: {podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: NotIn, values: [42]}}]}}", true)]
    public void A_job_fails_at_an_eviction_by_its_own_rules(string job, bool fails) =>
        (JobFailure.CauseOf(Parse($"{{{job}}}"), evictions: 1) is not null).ShouldBe(fails);

    [Theory]
    [InlineData(9, "", "demo-worker-spare1 demo-gpu-spare1 demo-worker-spare2")]
    [InlineData(2, "", "demo-worker-spare1 demo-gpu-spare1")]
    [InlineData(0, "demo-gpu-spare1", "demo-gpu-spare1")]
    public void Each_pool_gets_a_spare_worker_before_any_gets_a_second(long quota, string existing, string expected)
    {
        var plan = Plan("maintenance: {maxSurge: 2}\nworkerPools: [{name: gpu}]");
        var spares = SparePlan.Of(plan, [.. plan.AllNodes.Select(node => node.Name)], [existing], quota);
        string.Join(' ', spares.Workers.Select(spare => spare.Name)).ShouldBe(expected);
        (spares.Shortage is null).ShouldBe(spares.Workers.Count == 3);
        plan.AllNodes.ShouldNotContain(node => node.Name.Contains("spare", StringComparison.Ordinal));
    }

    /// <summary>The replicas take turns on three workers, and their budget lets one be away.</summary>
    [Theory]
    [InlineData(10, "5", "{}", "moves")]
    [InlineData(11, "5", "{}", "moves")]
    [InlineData(12, "5", "{}", "blocks")]
    [InlineData(12, "6", "{}", "moves")]
    [InlineData(12, "null", "{}", "moves")]
    [InlineData(12, "5", "maintenance: {maxSurge: 1}", "moves")]
    public void A_budget_blocks_if_the_other_nodes_cannot_attach_the_volumes(int replicas, string limit, string spec, string outcome)
    {
        var plan = Plan(spec);
        var names = plan.Workers.Select(worker => worker.Name).ToList();
        var claims = Enumerable.Range(0, replicas).Select(index => $"data-{index}").ToList();
        var pods = claims.Select((claim, index) =>
            Pod($"{{volumes: [{{name: data, persistentVolumeClaim: {{claimName: {claim}}}}}]}}", names[index % 3], "StatefulSet")).ToList();
        var status = $"{{expectedPods: {replicas}, currentHealthy: {replicas}, disruptionsAllowed: 1}}";
        var budget = Parse($"{{metadata: {{name: web, namespace: shop}}, spec: {{maxUnavailable: 1, selector: {{}}}}, status: {status}}}");
        var present = new PresentCluster([.. names.Select(Node)], pods)
        {
            Volumes = claims.ConvertAll(claim => Parse($"spec: {{csi: {{driver: disks}}, claimRef: {{namespace: shop, name: {claim}}}}}")),
            VolumeLimits = new(names.ConvertAll(name =>
                Parse($"{{metadata: {{name: {name}}}, spec: {{drivers: [{{name: disks, allocatable: {{count: {limit}}}}}]}}}}"))),
        };

        var spares = SparePlan.Of(plan, names, [], 9).Workers;
        var forecast = DrainForecast.OfUpgrade(plan, present, Workload.Of(pods, [], [budget], [], []), spares, cutOff: []).ShouldHaveSingleItem();

        forecast.Outcome.ShouldBe(outcome);
        forecast.ToString().Contains("no node can attach more volumes").ShouldBe(outcome == "blocks");
    }

    [Theory]
    [InlineData("{}", true)]
    [InlineData("{nodeName: demo-worker-2}", true)]
    [InlineData("{nodeSelector: {pool: none}}", false)]
    public void A_workload_that_starts_during_the_run_may_be_drained_later(string spec, bool isListed)
    {
        var plan = Plan("{}");
        var (pod, failed) = (Pod(spec, "", "ReplicaSet"), Node("demo-worker-2"));
        (pod.Spec.NodeName, pod.Status, failed.Status.Conditions) = ((string?)Parse(spec)["nodeName"], new() { Phase = "Pending" }, []);
        var present = new PresentCluster([Node("demo-worker-1"), failed, Node("demo-worker-3")], [pod]);
        var workloads = Workload.Of([pod], [Parse("{metadata: {name: web, namespace: shop}, spec: {}}")], [], [], []);

        var forecast = DrainForecast.Of(present, workloads, [new("demo-worker-1", new(plan))], new(plan), atOnce: 1);

        forecast.Select(one => one.Outcome).ShouldBe(isListed ? [WorkloadForecast.Interrupted] : []);
    }

    private static ClusterPlan Plan(string spec) => new(ResolvedSpec.OfNewCluster(spec, "demo").Spec);

    private static string Forecast(
        string spec = "{}", int workers = 2, string deployment = "{}", string pod = "{}", string hosts = "1", string budget = "", string owner = "ReplicaSet",
        string[]? cutOff = null)
    {
        var plan = Plan(spec);
        var names = plan.Workers.Take(workers).Select(worker => worker.Name).ToList();
        var pods = hosts.Split(' ').Select(number => Pod(pod, $"demo-worker-{number}", owner)).ToList();
        var described = Parse($"{{metadata: {{name: web, namespace: shop}}, spec: {deployment}}}");
        described["spec"]!["replicas"] = pods.Count;
        var status = $"{{expectedPods: {pods.Count}, currentHealthy: {pods.Count}}}";
        JsonObject[] budgets = budget.Length == 0 ? [] : [Parse($"{{metadata: {{name: web, namespace: shop}}, spec: {{{budget}, selector: {{}}}}, status: {status}}}")];
        var workloads = Workload.Of(pods, [described], budgets, [], [Claim("disk", "ReadWriteOnce"), Claim("share", "ReadWriteMany")]);
        var spares = SparePlan.Of(plan, names, [], 9).Workers;
        var forecast = DrainForecast.OfUpgrade(plan, new([.. names.Select(Node)], pods), workloads, spares, cutOff ?? []);
        return forecast.ShouldHaveSingleItem().ToString().Split("'shop/web' ")[1];
    }

    private static V1Node Node(string name)
    {
        var node = FakeKubernetes.NewNode(name);
        node.Metadata.Labels = new Dictionary<string, string> { ["kubernetes.io/hostname"] = name };
        node.Status.Allocatable = new Dictionary<string, ResourceQuantity> { ["cpu"] = new("1") };
        return node;
    }

    private static V1Pod Pod(string spec, string node, string owner)
    {
        var controller = $"{{kind: {owner}, name: {(owner == "ReplicaSet" ? "web-abc" : "web")}, controller: true}}";
        var metadata = $"{{name: web-abc-1, namespace: shop, labels: {{pod-template-hash: abc}}, ownerReferences: [{controller}]}}";
        var pod = Parse($"{{metadata: {metadata}, spec: {spec}, status: {{conditions: [{{type: Ready, status: 'True'}}]}}}}");
        pod["spec"]!["nodeName"] = node;
        return KubernetesJson.Deserialize<V1Pod>(pod.ToJsonString());
    }

    private static JsonObject Claim(string name, string mode) => Parse($"{{metadata: {{name: {name}, namespace: shop}}, spec: {{accessModes: [{mode}]}}}}");

    private static JsonObject Parse(string yaml) => JsonNode.Parse(YamlObjects.Parse(yaml)[0]!.ToJsonString())!.AsObject();
}
