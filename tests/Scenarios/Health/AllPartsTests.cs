using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Health;

/// <summary>One cluster with all optional parts of the spec, whose workflows are killed at random instants.</summary>
public sealed class AllPartsTests(ITestOutputHelper output) : IAsyncDisposable
{
    private const string Nothing = "addOns: { coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false, loadBalancers: false, trafficProbe: false }";
    private readonly Stage _stage = new();

    [Fact]
    [Trait("Length", "long")]
    public async Task A_cluster_with_all_parts_is_built_upgraded_changed_restored_and_torn_down_through_kills()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("MASTERPLAN_SEED"), out var asked) ? asked : Random.Shared.Next(10_000);
        output.WriteLine($"MASTERPLAN_SEED={seed}");
        var random = new Random(seed);
        var server = new BucketServer(_stage);
        (_stage.Environment["MASTERPLAN_BUCKET_KEY"], _stage.Environment["MASTERPLAN_BUCKET_SECRET"]) = (BucketServer.Key, BucketServer.Secret);

        (await _stage.PipeAsync("c0rrect-horse", "secrets", "set", "demo", "password")).ShouldSucceed();
        await KillAsync(random, "bootstrap", "demo", "--spec", Parts("standard.medium", server));
        (await _stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
        (await _stage.KubectlAsync("apply", "-f", _stage.Write(Workloads.Database))).ShouldSucceed();
        await WaitForDatabaseAsync();
        (await _stage.RunAsync("backup", "demo")).ShouldSucceed();
        await KillAsync(random, "upgrade", "demo", "--to", "v1.37.1");
        await KillAsync(random, "bootstrap", "demo", "--spec", Parts("standard.large", server));
        (await _stage.RunAsync("backup", "demo")).ShouldSucceed();
        await KillAsync(random, "restore", "demo");
        await WaitForDatabaseAsync();
        (await _stage.KubectlAsync("get", "clusterissuer", "own")).ShouldSucceed();
        (await _stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");

        // All parts are switched off, and on again.
        (await _stage.KubectlAsync("delete", "statefulset", "database")).ShouldSucceed();
        (await _stage.KubectlAsync("delete", "persistentvolumeclaim", "data-database-0")).ShouldSucceed();
        (await _stage.KubectlAsync("wait", "--for=delete", "persistentvolume", "--all", "--timeout=120s")).ShouldSucceed();
        (await _stage.RunAsync("worker-remove", "demo", "--pool", "gpu", "--workers", "0")).ShouldSucceed();
        await KillAsync(random, "bootstrap", "demo", "--spec", _stage.Spec(3, 2, Nothing));
        (await _stage.KubectlAsync("get", "deployments,daemonsets", "-A", "-o", "name")).ShouldSucceed().Output.ShouldNotContain("/");
        await KillAsync(random, "bootstrap", "demo", "--spec", Parts("standard.large", server));
        (await new Interruptions(_stage).AtInstantsAsync(["teardown", "demo", "--delete-volumes"], random, kills: 1)).ShouldSucceed();
        await _stage.ShouldBeEmptyAsync();
    }

    public ValueTask DisposeAsync() => _stage.DisposeAsync();

    private string Parts(string gpuType, BucketServer server) => _stage.Spec(3, 2, $$"""
        workerPools:
          - name: gpu
            instanceType: {{gpuType}}
            diskGib: 50
            labels: {disk: fast}
            taints: ['gpu=true:NoSchedule']
            kubelet: {maxPods: 200}
            sysctls: {vm.max_map_count: 262144}
            kernelModules: [iscsi_tcp]
            files: [{path: /etc/motd.d/team.conf, content: Nodes of the shop}]
        kubernetes:
          apiServer: { flags: {event-ttl: 2h} }
          podSecurity: {exemptNamespaces: [monitoring]}
        access:
          oidc: {issuer: 'https://id.example.org', clientId: kubectl}
          firewallRules: [{ports: [30000-32767], cidrs: [203.0.113.0/24]}]
        maintenance: {workers: {days: [Sat]}, freezes: [2026-12-24]}
        repair: {afterMinutes: 10}
        charts:
          - name: cert-manager
            namespace: cert-manager
            repository: oci://quay.io/jetstack/charts
            version: 1.19.1
            values: {token: '${secret:password}'}
        manifests:
          - name: issuer
            after: cert-manager
            content: '{apiVersion: cert-manager.io/v1, kind: ClusterIssuer, metadata: {name: own}, spec: {selfSigned: {} } }'
        artifacts: { registries: {registry.k8s.io: 'https://mirror.example.org/v2/k8s'} }
        backup: {bucket: {{BucketServer.Bucket}}, endpoint: '{{server.Address}}', volumes: []}
        """);

    private async Task WaitForDatabaseAsync() =>
        (await _stage.KubectlAsync("rollout", "status", "statefulset", "database", "--timeout=120s")).ShouldSucceed();

    private async Task KillAsync(Random random, params string[] command)
    {
        var interruptions = new Interruptions(_stage);
        var ended = (await interruptions.AtInstantsAsync(command, random, kills: 3)).ShouldSucceed();
        await _stage.ShouldHaveRunEachStepOnceAsync(ended.Run, interruptions.Told);
        await _stage.ShouldBeAsPlannedAsync();
    }
}
