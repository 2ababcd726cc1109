using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;

namespace Masterplan.Scenarios.WorstDay;

[Trait("Length", "long")]
public sealed class TornDownTests
{
    private const string Bucket = "https://sos-ch-gva-2.exo.io/copies/rehearsal";

    private const string Large = """
        addOns: {ingressElasticIp: true}
        network: {private: backend}
        workerPools: [{name: inner, count: 1, publicAddress: false}]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("restore", 3, Large)]
    [InlineData("recover", 1, "")]
    public async Task A_cluster_returns_with_its_resources_and_volumes(string command, int masters, string more)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(masters, 1, $"backup: {{bucket: copies}}\n{more}"));
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write(Workloads.Database)}");
        await stage.KubectlSucceedsAsync("rollout status statefulset database");
        await stage.SucceedAsync("backup demo");
        await stage.SucceedAsync("teardown demo");
        await stage.SucceedAsync($"backup demo --fetch {Bucket}");

        var plan = await stage.RunAsync(command, "demo", "--dry-run");
        var run = await stage.SucceedAsync($"{command} demo");

        plan.Texts("obstacles").ShouldBeEmpty();
        plan.Steps().ShouldContain(step => step.Contains("security group"));
        run.Summary["warnings"].ShouldContain("the API gets a new address");
        run.Summary["warnings"].ShouldNotContain("Not done after");
        using var cloud = stage.Cloud();
        await stage.UntilAsync(async () => await cloud.BlockStorage.ListAsync(Token) is [{ Instance: not null }]);
        await stage.KubectlSucceedsAsync("rollout status statefulset database");
        await stage.ShouldHaveNothingToDoAsync();
        (await stage.StatusAsync())["health"].ShouldBe("healthy");
        await stage.SucceedAsync("teardown demo --delete-volumes");
        await stage.ShouldBeEmptyAsync();
    }

    [Fact]
    public async Task A_restore_creates_only_the_resources_that_are_gone()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 1, workers: 2);
        await stage.SucceedAsync("backup demo");
        using var portal = new Portal(stage);
        var (cloud, survivor) = (portal.Cloud, await portal.InstanceAsync("demo-worker-1"));
        var master = await portal.InstanceAsync("demo-master-1");
        await portal.DeleteAsync("demo-master-1", "demo-worker-2");
        await portal.FinishAsync(await cloud.ElasticIps.DeleteAsync(master.ElasticIps[0].Id, Token));
        foreach (var key in await cloud.SshKeys.ListAsync(Token))
            await portal.FinishAsync(await cloud.SshKeys.DeleteAsync(key.Name, Token));

        await stage.SucceedAsync("restore demo");

        (await portal.InstanceAsync("demo-worker-1")).Id.ShouldBe(survivor.Id);
        await stage.ShouldHaveNothingToDoAsync();
    }
}
