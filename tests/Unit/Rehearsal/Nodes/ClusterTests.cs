namespace Masterplan.Rehearsal.Tests.Nodes;

public sealed class ClusterTests
{
    private const string Database = """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: database }
        spec:
          serviceName: database
          selector: { matchLabels: { app: database } }
          template:
            metadata: { labels: { app: database } }
            spec:
              containers: [{ name: database, image: "postgres:17", volumeMounts: [{ name: data, mountPath: /data }] }]
          volumeClaimTemplates:
            - metadata: { name: data }
              spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
        """;

    private const string App = """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, namespace: default}
        spec:
          replicas: 2
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers:
              - {name: web, image: "nginx:1.29", ports: [{containerPort: 80}]}
        ---
        apiVersion: policy/v1
        kind: PodDisruptionBudget
        metadata: {name: web, namespace: default}
        spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}
        """;

    private const string Content = "jsonpath={.metadata.labels}{.spec}{.data}{.rules}{.subjects}{.roleRef}{.value}";

    [Fact]
    [Trait("Needs", "system")]
    public async Task Cluster_comes_up_and_kubectl_sees_ready_nodes()
    {
        await using var cluster = new TestCluster(masters: 3, workers: 2);
        var kubectl = await Ready(cluster);
        (await kubectl.Run("version")).ShouldContain("v1.36.8");
        (await kubectl.Run("describe", "node", "demo-worker-1")).ShouldContain("KubeletReady");
        (await kubectl.Run("get", "pods", "-A")).ShouldContain("kube-apiserver-demo-master-1");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Kubelet_gets_only_tokens_bound_to_its_pods_and_creates_only_mirror_pods_that_its_node_owns()
    {
        await using var cluster = new TestCluster(masters: 1, workers: 0);
        var node = await (await Ready(cluster)).Run("get", "node", "demo-master-1", "-o", "jsonpath={.metadata.uid}");
        var kubelet = new Kubectl(cluster.Folder, cluster.KubernetesCa.Kubeconfig($"https://{cluster.Masters[0].Address}:6443", "system:node:demo-master-1", "system:nodes"));

        (await Mirror("")).ShouldContain("owner reference");
        (await Mirror(Reference("Node", "demo-master-1", "other"))).ShouldContain("owner reference");
        (await Mirror(Reference("Node", "demo-master-1", node))).ShouldBeEmpty();
        var pod = await kubelet.Run("get", "pod", "mirror", "-o", "jsonpath={.metadata.uid}");
        (await Token("null")).ShouldContain("not bound to a pod");
        (await Token(Reference("Pod", "mirror", "other"))).ShouldContain("not bound to a pod");
        (await Token(Reference("Pod", "mirror", pod))).ShouldBeEmpty();

        static string Reference(string kind, string name, string uid) => $"{{apiVersion: v1, kind: {kind}, name: {name}, uid: '{uid}', controller: true}}";

        Task<string> Token(string bound) => Create("serviceaccounts/default/token", $"spec: {{boundObjectRef: {bound}}}");

        Task<string> Mirror(string owners) => Create("pods", $$"""
            metadata: {name: mirror, annotations: {kubernetes.io/config.mirror: hash}, finalizers: [test/keep], ownerReferences: [{{owners}}]}
            spec: {nodeName: demo-master-1, containers: [{name: web, image: nginx}]}
            """);

        async Task<string> Create(string path, string body)
        {
            var file = Path.Combine(cluster.Folder, "body.yaml");
            await File.WriteAllTextAsync(file, body);
            return (await kubelet.Try("create", "--raw", $"/api/v1/namespaces/default/{path}", "-f", file)).Error;
        }
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task What_kubectl_creates_by_protobuf_equals_what_it_creates_by_json()
    {
        await using var cluster = new TestCluster(masters: 1, workers: 1);
        var kubectl = await Ready(cluster);
        string[] commands =
        [
            "deployment none --image=nginx --replicas=0 --port=80",
            "cronjob nightly --image=busybox --schedule=@daily",
            "secret generic word --from-literal=a=ü --from-literal=empty=",
            "configmap plain --from-literal=a=b",
            "role reader --verb=get,list --resource=pods",
            "rolebinding readers --role=reader --serviceaccount=default:default",
            "quota small --hard=cpu=1500m,pods=20",
            "pdb half --selector=app=web --min-available=50%",
            "pdb all --selector=app=web --max-unavailable=0",
            "priorityclass low --value=-10",
            "ingress web --rule=example.org/*=web:80,tls=word",
        ];
        var file = Path.Combine(cluster.Folder, "object.json");
        foreach (var words in commands.Select(command => $"create {command} -o json".Split(' ')))
        {
            await File.WriteAllTextAsync(file, await kubectl.Run([.. words, "--dry-run=client"]), TestContext.Current.CancellationToken);
            await kubectl.Run(words);
            var stored = await kubectl.Run("get", "-f", file, "-o", Content);
            await kubectl.Run("delete", "-f", file);
            stored.ShouldBe((await kubectl.Run("create", "-f", file, "-o", Content)).Replace("\"creationTimestamp\":null,", "").Replace("\"creationTimestamp\":null", ""));
        }

        await kubectl.Run("create", "namespace", "shop");
        await kubectl.Run("create", "deployment", "web", "--image=nginx", "-n", "shop");
        await kubectl.Run("rollout", "status", "deployment/web", "-n", "shop", "--timeout=3m");
        await kubectl.Run("create", "service", "clusterip", "web", "--tcp=80:http", "-n", "shop");
        (await kubectl.Run("auth", "can-i", "get", "pods")).ShouldBe("yes\n");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Kubectl_top_works_once_the_metrics_api_is_registered()
    {
        await using var cluster = new TestCluster(masters: 1, workers: 0);
        var kubectl = await Ready(cluster);
        (await kubectl.Try("top", "nodes")).Error.ShouldContain("Metrics API not available");
        await Apply(cluster, kubectl, """
            apiVersion: apiregistration.k8s.io/v1
            kind: APIService
            metadata: { name: v1beta1.metrics.k8s.io }
            spec: { group: metrics.k8s.io, version: v1beta1 }
            """);
        string[] cache = ["--cache-dir", Path.Combine(cluster.Folder, "later")];
        (await kubectl.Run([.. cache, "top", "nodes"])).ShouldMatch(@"demo-master-1 +\d+m +\d+% +\d+Mi +\d+%");
        (await kubectl.Run([.. cache, "top", "pods", "-A"])).ShouldMatch(@"kube-system +kube-apiserver-demo-master-1 +\d+m +\d+Mi");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Drain_respects_a_budget_and_evicts_once_it_allows()
    {
        await using var cluster = new TestCluster(masters: 1, workers: 2);
        var kubectl = await Ready(cluster);
        await Apply(cluster, kubectl, App);
        await kubectl.Run("rollout", "status", "deployment/web", "--timeout=3m");
        var node = (await kubectl.Run("get", "pods", "-l", "app=web", "-o", "jsonpath={.items[0].spec.nodeName}")).Trim();
        (await kubectl.Try("drain", node, "--ignore-daemonsets", "--dry-run=server", "--timeout=4s")).Error.ShouldContain("would violate the pod's disruption budget");
        await kubectl.Run("patch", "pdb", "web", "--type=merge", "-p", """{"spec":{"minAvailable":1}}""");
        await kubectl.Run("drain", node, "--ignore-daemonsets", "--timeout=3m");
        (await kubectl.Run("get", "node", node)).ShouldContain("SchedulingDisabled");
        await kubectl.Run("uncordon", node);
        (await kubectl.Run("get", "node", node)).ShouldNotContain("SchedulingDisabled");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Pods_whose_volume_claims_nobody_can_meet_stay_pending_and_say_why()
    {
        await using var cluster = new TestCluster(masters: 1, workers: 1);
        var kubectl = await Ready(cluster);
        await Apply(cluster, kubectl, Database);
        await kubectl.Run("wait", "pod/database-0", "--for=jsonpath={.status.conditions[0].reason}=Unschedulable", "--timeout=3m");
        (await kubectl.Run("get", "pod", "database-0", "-o", "jsonpath={.status.phase} {.status.conditions[0].message}")).ShouldBe("Pending 0/2 nodes are available: pod has unbound immediate PersistentVolumeClaims.");
        (await kubectl.Run("get", "pvc", "data-database-0", "-o", "jsonpath={.status.phase}")).ShouldBe("Pending");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Server_side_apply_refuses_a_field_that_another_manager_owns()
    {
        await using var cluster = new TestCluster(masters: 1, workers: 0);
        var kubectl = await Ready(cluster);
        var file = Path.Combine(cluster.Folder, "app.yaml");
        await File.WriteAllTextAsync(file, App, TestContext.Current.CancellationToken);
        await kubectl.Run("apply", "--server-side", "-f", file);
        await kubectl.Run("apply", "--server-side", "-f", file);
        await File.WriteAllTextAsync(file, App.Replace("1.29", "1.30", StringComparison.Ordinal), TestContext.Current.CancellationToken);
        var refused = await kubectl.Try("apply", "--server-side", "--field-manager=other", "-f", file);
        refused.Error.ShouldContain("conflict with \"kubectl\": .spec.template.spec.containers[name=\"web\"].image");
        await kubectl.Run("apply", "--server-side", "--field-manager=other", "--force-conflicts", "-f", file);
        (await kubectl.Run("get", "deployment", "web", "-o", "jsonpath={.spec.template.spec.containers[0].image}")).ShouldBe("nginx:1.30");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Rehearsal_that_was_killed_goes_on_without_a_new_boot()
    {
        await using var cluster = new TestCluster(masters: 3, workers: 1);
        var kubectl = await Ready(cluster);
        await kubectl.Run("label", "node", "demo-worker-1", "kept=yes");
        var boot = (await cluster.Run(cluster.Masters[0], "cat", "/proc/sys/kernel/random/boot_id")).Output;
        await cluster.Restart();
        await kubectl.Until(["get", "nodes", "-l", "kept=yes"], o => o.Contains(" Ready ", StringComparison.Ordinal), cluster);
        (await cluster.Run(cluster.Masters[0], "cat", "/proc/sys/kernel/random/boot_id")).Output.ShouldBe(boot);
        await kubectl.Until(["get", "pods", "-n", "kube-system"], o => o.Split('\n').Count(l => l.Contains("1/1", StringComparison.Ordinal)) == 17, cluster);
    }

    [Fact]
    public async Task Restart_of_a_unit_that_a_kill_cut_off_between_stop_and_start_is_finished_afterwards()
    {
        await using var cluster = new TestCluster(masters: 1, workers: 0, speed: 30);
        await cluster.StartAsync();
        await cluster.Node(cluster.Masters[0]).Units.Get("kubelet").Stop(isRestarting: true);
        await cluster.Restart();
        await cluster.Until(() => cluster.Node(cluster.Masters[0]).Units.Get("kubelet").ActiveState == "active", "the kubelet runs again");
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task Stopped_worker_turns_not_ready_and_comes_back_after_a_start()
    {
        await using var cluster = new TestCluster(masters: 1, workers: 1);
        var kubectl = await Ready(cluster);
        await cluster.Nodes.StopAsync(cluster.Workers[0].Id, TestContext.Current.CancellationToken);
        await kubectl.Until(["get", "node", "demo-worker-1"], o => o.Contains("NotReady", StringComparison.Ordinal), cluster);
        await cluster.Nodes.StartAsync(cluster.Workers[0], TestContext.Current.CancellationToken);
        await kubectl.Until(["get", "node", "demo-worker-1"], o => o.Contains(" Ready ", StringComparison.Ordinal), cluster);
    }

    private static async Task Apply(TestCluster cluster, Kubectl kubectl, string manifest)
    {
        var file = Path.Combine(cluster.Folder, "manifest.yaml");
        await File.WriteAllTextAsync(file, manifest, TestContext.Current.CancellationToken);
        await kubectl.Run("apply", "-f", file);
    }

    private static async Task<Kubectl> Ready(TestCluster cluster)
    {
        await cluster.StartAsync();
        var kubectl = new Kubectl(cluster.Folder, cluster.AdminConfig);
        var all = cluster.All.Count();
        await kubectl.Until(["get", "nodes"], o => o.Split('\n').Count(l => l.Contains(" Ready ", StringComparison.Ordinal)) == all, cluster);
        return kubectl;
    }
}
