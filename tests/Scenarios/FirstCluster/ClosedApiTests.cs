using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.FirstCluster;

public sealed class ClosedApiTests
{
    private const string Closed = "access: {apiElasticIp: false, apiCidrs: [127.0.0.1/32]}\n";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "system")]
    public async Task A_cluster_gives_up_its_elastic_IP_and_gets_one_again()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.KubectlSucceedsAsync("create configmap seen");
        using var cloud = stage.Cloud();
        var address = (await cloud.ElasticIps.ListAsync(Token)).Single().Ip!;

        var plan = await stage.SucceedAsPlannedAsync(Bootstrap(stage, 1, Closed));

        plan.Losses.ShouldHaveSingleItem().ShouldContain(address);
        plan.Warnings.ShouldHaveSingleItem().ShouldContain("The kubeconfig of '");
        (await cloud.ElasticIps.ListAsync(Token)).ShouldBeEmpty();
        await stage.ShouldBeAsPlannedAsync();
        await stage.ShouldHaveNothingToDoAsync();
        (await KubeconfigAsync(stage)).ShouldMatch("current-context: .*@demo-master-1-rehearsal");

        await stage.SucceedAsPlannedAsync(Bootstrap(stage, 1, ""));

        (await KubeconfigAsync(stage)).ShouldContain((await cloud.ElasticIps.ListAsync(Token)).Single().Ip!);
    }

    [Fact]
    public async Task The_elastic_IP_stays_unless_the_new_way_works()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        await stage.HangAsync("demo-master-3");
        var fields = Closed.Replace("0.1/", "0.9/") + "kubernetes: {endpointName: api.example.org}";

        var refusal = await stage.RefuseAsync(Bootstrap(stage, 3, fields));

        refusal.ShouldMatch("(?s)would shut out.*'demo-master-3' is not ready.*no certificate for api.example.org");
        using var cloud = stage.Cloud();
        (await cloud.ElasticIps.ListAsync(Token)).ShouldHaveSingleItem();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_new_closed_cluster_depends_on_no_single_master()
    {
        await using var stage = new Stage();
        await stage.SucceedAsPlannedAsync(Bootstrap(stage, 3, Closed));
        using var portal = new Portal(stage);
        await portal.DeleteAsync("demo-master-1");

        (await KubeconfigAsync(stage)).ShouldMatch("(?s)@demo-master-3.*current-context: .*@demo-master-2");
        await stage.KubectlSucceedsAsync("get nodes");

        (await stage.SucceedAsync("recover demo")).Summary["warnings"].ShouldContain("Create kubeconfigs again");
        await stage.SucceedAsync("teardown demo");
        await stage.ShouldBeEmptyAsync();
    }

    [Theory]
    [InlineData("192.0.2.2 192.0.2.1", true)]
    [InlineData("192.0.2.1", false)]
    [InlineData("192.0.2.1 192.0.2.2 192.0.2.99", false)]
    public void The_name_must_lead_to_all_masters_and_nowhere_else(string records, bool isRight)
    {
        LedgerEntry first = new("instance", "master", "1", "192.0.2.1", "");

        var problem = DirectApi.ProblemOfRecords(
            "api.example.org", [.. records.Split(' ')], [first, first with { Address = "192.0.2.2" }]);

        (problem is null).ShouldBe(isRight, problem);
    }

    private static string Bootstrap(Stage stage, int masters, string fields) =>
        $"bootstrap demo --spec {stage.Spec(masters, 1, ApplyTests.Bare + fields)}";

    private static async Task<string> KubeconfigAsync(Stage stage) =>
        (await stage.RunPlainAsync("kubeconfig", "demo")).ShouldSucceed().Output;
}
