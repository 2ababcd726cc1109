using Grpc.Core;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Clusters.Autoscaling.Protocol;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Losses;
using Masterplan.Services;

using State = Masterplan.Operations.Clusters.Autoscaling.Protocol.InstanceStatus.Types.InstanceState;

namespace Masterplan.Scenarios.Workers;

public sealed class AutoscalerTests
{
    private const string AddOns = "coreDns: false, metricsServer: false, ingress: none, volumes: true, networkPolicies: false";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_pool_grows_from_zero_loses_a_certain_worker_and_stays_within_its_limits()
    {
        await using var stage = new Stage();
        var spec = await BootstrapAsync(stage, out var port);
        using var server = await ServingHost.StartAsync(stage, Stage.Speed, Token, null, "--autoscaler-port", port);
        using var autoscaler = await AutoscalerClient.ConnectAsync(stage);
        (await LimitsAsync(autoscaler)).ShouldBe([("gpu", 0, 2), ("cpu", 0, 1)]);
        await ShouldDescribeNextNodeAsync(autoscaler);

        await GrowAsync(autoscaler, "gpu", 2);
        (await TargetAsync(autoscaler)).ShouldBe(2);
        (await LimitsAsync(autoscaler)).ShouldBe([("gpu", 2, 2), ("cpu", 0, 0)]);
        await ShouldRefuseAsync(StatusCode.Unavailable, () => GrowAsync(autoscaler, "cpu", 1));
        await ShouldRefuseAsync(StatusCode.FailedPrecondition, () => GrowAsync(autoscaler, "gpu", 1));
        (await stage.RunAsync("worker-add", "demo", "--pool", "gpu", "--workers", "2")).ShouldSucceed();
        (await InstancesAsync(autoscaler)).ShouldBe([State.InstanceRunning, State.InstanceRunning]);
        await ShouldRefuseAsync(StatusCode.FailedPrecondition, () => autoscaler.AskAsync<NodeGroupDecreaseTargetSizeResponse>("NodeGroupDecreaseTargetSize", new NodeGroupDecreaseTargetSizeRequest { Id = "gpu", Delta = -1 }));

        var node = new ExternalGrpcNode { ProviderID = await ProviderIdAsync(stage, "demo-gpu-1") };
        await GroupShouldBeAsync(autoscaler, node.ProviderID, "gpu");
        await GroupShouldBeAsync(autoscaler, await ProviderIdAsync(stage, "demo-worker-1"), "");
        await DeleteAsync(autoscaler, node);
        await DeleteAsync(autoscaler, node);
        (await TargetAsync(autoscaler)).ShouldBe(1);
        (await stage.RunAsync("worker-remove", "demo", "--node", "demo-gpu-1")).ShouldSucceed();
        (await NodesAsync(stage)).ShouldBe(["demo-gpu-2", "demo-master-1", "demo-worker-1"]);

        (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldSucceed().Summary["changes"].ShouldBe("0");
        await GrowAsync(autoscaler, "gpu", 1);
        (await stage.RunAsync("worker-add", "demo", "--pool", "gpu", "--workers", "2")).ShouldSucceed();
        (await NodesAsync(stage)).ShouldBe(["demo-gpu-1", "demo-gpu-2", "demo-master-1", "demo-worker-1"]);
        (await stage.RunAsync("audit", "--cluster", "demo")).ShouldSucceed().Lines.Count(line => line["who"] == "cluster-autoscaler of demo" && line["run"].Length > 0).ShouldBe(3);
        await stage.ShouldBeAsPlannedAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task The_removal_of_a_worker_with_a_local_volume_waits_for_an_approval()
    {
        await using var stage = new Stage();
        await BootstrapAsync(stage, out var port);
        (await stage.RunAsync("worker-add", "demo", "--pool", "gpu", "--workers", "1")).ShouldSucceed();
        await LossCase.AddLocalVolumeAsync(stage, "demo-gpu-1");
        using var server = await ServingHost.StartAsync(stage, Stage.Speed, Token, null, "--autoscaler-port", port);
        using var autoscaler = await AutoscalerClient.ConnectAsync(stage);

        await DeleteAsync(autoscaler, new() { ProviderID = await ProviderIdAsync(stage, "demo-gpu-1") });

        await stage.UntilAsync(async () => (await stage.RunAsync("approvals")).Lines.Any(line => line["plan"].Contains("PersistentVolume 'orders'")));
        (await NodesAsync(stage)).ShouldContain("demo-gpu-1");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_pool_grows_and_shrinks_during_a_soak_with_the_old_version()
    {
        await using var stage = new Stage();
        await BootstrapAsync(stage, out var port);
        await stage.SoakAsync("v1.37.1", "--soak", "2d");
        using var server = await ServingHost.StartAsync(stage, Stage.Speed, Token, null, "--autoscaler-port", port);
        using var autoscaler = await AutoscalerClient.ConnectAsync(stage);

        await GrowAsync(autoscaler, "gpu", 1);
        (await stage.RunAsync("worker-add", "demo", "--pool", "gpu", "--workers", "1")).ShouldSucceed();
        (await NodesAsync(stage)).ShouldContain("demo-gpu-1");
        await stage.ShouldHaveVersionsAsync("v1.37.1 as 1.36", "v1.36.8");
        await DeleteAsync(autoscaler, new() { ProviderID = await ProviderIdAsync(stage, "demo-gpu-1") });
        (await stage.RunAsync("worker-remove", "demo", "--node", "demo-gpu-1")).ShouldSucceed();

        (await NodesAsync(stage)).ShouldBe(["demo-master-1", "demo-worker-1"]);
        (await stage.UpgradeStatusAsync())["phase"].ShouldBe("soaking");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_spare_worker_belongs_to_no_group()
    {
        await using var stage = new Stage();
        var port = $"{ServerProcess.FreePort()}";
        await BootstrapAsync(stage, $$"""
            addOns: { {{AddOns}}, autoscaler: 'localhost:{{port}}' }
            maintenance: { maxSurge: 1 }
            workerPools: [{ name: gpu, count: 1, autoscale: { min: 0, max: 2 } }]
            """);
        await DrainTests.BlockDrainAsync(stage, "demo-gpu-1");
        using var server = await ServingHost.StartAsync(stage, Stage.Speed, Token, null, "--autoscaler-port", port);
        using var autoscaler = await AutoscalerClient.ConnectAsync(stage);
        using var upgrade = stage.Start("upgrade", "demo", "--to", "v1.37.1");
        (await upgrade.NextAsync(line => line["message"].Contains("may not leave", StringComparison.Ordinal))).ShouldNotBeNull();

        await GroupShouldBeAsync(autoscaler, await ProviderIdAsync(stage, "demo-gpu-spare1"), "");
        (await TargetAsync(autoscaler)).ShouldBe(1);
        (await InstancesAsync(autoscaler)).ShouldBe([State.InstanceRunning]);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_worker_that_never_got_an_instance_is_given_up_even_below_the_minimum()
    {
        await using var stage = new Stage();
        await BootstrapAsync(stage, out var port);
        await using (var records = stage.Records)
            await records.Clusters.AcceptAsync("demo", SpecEditor.WithWorkers((await records.Clusters.FindAsync("demo", Token))!.SpecYaml.Replace("min: 0, max: 2", "min: 1, max: 2", StringComparison.Ordinal), 1, "gpu"), Token);
        using var server = await ServingHost.StartAsync(stage, Stage.Speed, Token, null, "--autoscaler-port", port);
        using var autoscaler = await AutoscalerClient.ConnectAsync(stage);
        (await TargetAsync(autoscaler)).ShouldBe(1);
        await autoscaler.AskAsync<NodeGroupDecreaseTargetSizeResponse>("NodeGroupDecreaseTargetSize", new NodeGroupDecreaseTargetSizeRequest { Id = "gpu", Delta = -1 });
        (await TargetAsync(autoscaler)).ShouldBe(0);
        (await stage.RunAsync("worker-remove", "demo", "--node", "demo-gpu-1")).ShouldSucceed();
        (await NodesAsync(stage)).ShouldBe(["demo-master-1", "demo-worker-1"]);
        await stage.ShouldBeAsPlannedAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_certificate_that_is_not_the_autoscalers_own_is_refused()
    {
        await using var stage = new Stage();
        await BootstrapAsync(stage, out var port);
        using var server = await ServingHost.StartAsync(stage, Stage.Speed, Token, null, "--autoscaler-port", port);
        using (var own = await AutoscalerClient.ConnectAsync(stage))
            await own.AskAsync<NodeGroupsResponse>("NodeGroups", new NodeGroupsRequest());
        var factory = new CertificateFactory(stage.Clock);
        var name = CertificateProfile.ForClient("", CertificateAuthorityName.Kubernetes, CertificateProfiles.AutoscalerOf("demo"));
        IssuedCertificate administrator;
        await using (var records = stage.Records)
            administrator = new ClusterSecrets(records.OpenSecrets(), factory).Certificates("demo", CertificateHolders.People)[CertificateProfiles.SuperAdmin];
        foreach (var certificate in new[] { factory.CreateLeaf(name, factory.CreateAuthority("kubernetes")), administrator })
        {
            using var foreign = await AutoscalerClient.ConnectAsync(stage, certificate);
            (await Should.ThrowAsync<RpcException>(() => foreign.AskAsync<NodeGroupsResponse>("NodeGroups", new NodeGroupsRequest()))).StatusCode.ShouldBeOneOf(StatusCode.Unavailable, StatusCode.Internal);
        }

        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec())).ShouldSucceed();
        (await stage.KubectlAsync("get", "deployments,secrets,roles", "--namespace", "kube-system", "-o", "name")).ShouldSucceed().Output.ShouldNotContain("cluster-autoscaler");
        await using var after = stage.Records;
        new ClusterSecrets(after.OpenSecrets(), factory).Certificates("demo", CertificateHolders.People).Keys.ShouldNotContain(CertificateProfiles.ClusterAutoscaler);
    }

    private static Task<string> BootstrapAsync(Stage stage, out string port)
    {
        port = $"{ServerProcess.FreePort()}";
        const string Pool = "count: 0, instanceType: standard.medium, diskGib: 50";
        return BootstrapAsync(stage, $$"""
            addOns: { {{AddOns}}, autoscaler: 'localhost:{{port}}' }
            workerPools:
            - { name: gpu, {{Pool}}, labels: { disk: fast }, taints: ['gpu=true:NoSchedule'], autoscale: { min: 0, max: 2 } }
            - { name: cpu, {{Pool}}, autoscale: { min: 0, max: 1 } }
            """);
    }

    private static async Task<string> BootstrapAsync(Stage stage, string more)
    {
        await stage.BootstrapAsync();
        var spec = stage.Spec(more: more);
        (await stage.RunAsync("bootstrap", "demo", "--spec", spec)).ShouldSucceed();
        return spec;
    }

    private static async Task ShouldDescribeNextNodeAsync(AutoscalerClient autoscaler)
    {
        var node = Node.Parser.ParseFrom((await autoscaler.AskAsync<NodeGroupTemplateNodeInfoResponse>("NodeGroupTemplateNodeInfo", new NodeGroupTemplateNodeInfoRequest { Id = "gpu" })).NodeBytes);
        (node.Metadata.Labels["disk"], node.Metadata.Labels["masterplan/pool"], node.Spec.Taints.Single().Key, node.Status.Allocatable["cpu"].String).ShouldBe(("fast", "gpu", "gpu", "1600m"));
        node.Metadata.Labels["topology.csi.exoscale.com/zone"].ShouldBe("ch-gva-2");
        long.Parse(node.Status.Allocatable["memory"].String).ShouldBeInRange(3L << 30, 4L << 30);
    }

    private static Task<NodeGroupIncreaseSizeResponse> GrowAsync(AutoscalerClient autoscaler, string pool, int more) =>
        autoscaler.AskAsync<NodeGroupIncreaseSizeResponse>("NodeGroupIncreaseSize", new NodeGroupIncreaseSizeRequest { Id = pool, Delta = more });

    private static Task<NodeGroupDeleteNodesResponse> DeleteAsync(AutoscalerClient autoscaler, ExternalGrpcNode node) =>
        autoscaler.AskAsync<NodeGroupDeleteNodesResponse>("NodeGroupDeleteNodes", new NodeGroupDeleteNodesRequest { Id = "gpu", Nodes = { node } });

    private static async Task<IEnumerable<(string Pool, int Min, int Max)>> LimitsAsync(AutoscalerClient autoscaler) =>
        (await autoscaler.AskAsync<NodeGroupsResponse>("NodeGroups", new NodeGroupsRequest())).NodeGroups.Select(group => (group.Id, group.MinSize, group.MaxSize));

    private static async Task<int> TargetAsync(AutoscalerClient autoscaler) =>
        (await autoscaler.AskAsync<NodeGroupTargetSizeResponse>("NodeGroupTargetSize", new NodeGroupTargetSizeRequest { Id = "gpu" })).TargetSize;

    private static async Task<IEnumerable<State>> InstancesAsync(AutoscalerClient autoscaler) =>
        (await autoscaler.AskAsync<NodeGroupNodesResponse>("NodeGroupNodes", new NodeGroupNodesRequest { Id = "gpu" })).Instances.Select(instance => instance.Status.InstanceState);

    private static async Task GroupShouldBeAsync(AutoscalerClient autoscaler, string providerId, string group) =>
        (await autoscaler.AskAsync<NodeGroupForNodeResponse>("NodeGroupForNode", new NodeGroupForNodeRequest { Node = new() { ProviderID = providerId } })).NodeGroup.Id.ShouldBe(group);

    private static async Task ShouldRefuseAsync(StatusCode status, Func<Task> ask) => (await Should.ThrowAsync<RpcException>(ask)).StatusCode.ShouldBe(status);

    private static async Task<string> ProviderIdAsync(Stage stage, string node) => (await stage.KubectlAsync("get", "node", node, "-o", "jsonpath={.spec.providerID}")).ShouldSucceed().Output.Trim();

    private static async Task<string[]> NodesAsync(Stage stage) => (await stage.KubectlAsync("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}")).ShouldSucceed().Output.Split(' ');
}
