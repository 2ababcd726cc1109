using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Masters;

public sealed class MasterRemoveTests
{
    private const string ConfigMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: greeting, namespace: default}\ndata: {text: hello}\n";

    [Fact]
    [Trait("Length", "long")]
    public async Task Five_masters_with_a_lost_one_become_three_then_one_and_grow_again()
    {
        await using var stage = await ClusterAsync(masters: 5);
        foreach (var wrong in new[] { "0", "2", "4", "5", "7" })
            (await stage.RunAsync("master-remove", "demo", "--masters", wrong)).ShouldExitWith(2).Errors.ShouldContain("masters");
        using (var cloud = stage.Cloud())
            await cloud.Instances.DeleteAsync((await cloud.Instances.ListAsync()).Single(one => one.Name == "demo-master-5").Id);

        (await stage.RunAsync("master-remove", "demo", "--masters", "3")).ShouldSucceed();
        await ShouldBeWholeAsync(stage, masters: 3);

        (await stage.RunAsync("master-remove", "demo", "--masters", "1")).ShouldSucceed();
        await ShouldBeWholeAsync(stage, masters: 1);

        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(3, 1))).ShouldSucceed();
        await ShouldBeWholeAsync(stage, masters: 3);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_removal_continues_after_a_kill_at_each_checkpoint()
    {
        await using var stage = await ClusterAsync(masters: 3);
        var interruptions = new Interruptions(stage);

        (await interruptions.AtEachCheckpointAsync("master-remove", "demo", "--masters", "1")).ShouldSucceed();

        interruptions.Kills.ShouldBeGreaterThan(20);
        await ShouldBeWholeAsync(stage, masters: 1);
    }

    [Fact]
    [Trait("Needs", "system")]
    public async Task New_masters_with_the_names_of_founders_join_even_if_the_records_do_not_say_so()
    {
        await using var stage = await ClusterAsync(masters: 3);
        (await stage.RunAsync("master-remove", "demo", "--masters", "1")).ShouldSucceed();
        await using (var records = stage.Records)
            await records.Clusters.BeginEtcdAnewAsync("demo");

        (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(3, 1))).ShouldSucceed();

        await ShouldBeWholeAsync(stage, masters: 3);
    }

    private static async Task<Stage> ClusterAsync(int masters)
    {
        var stage = new Stage();
        await stage.BootstrapAsync(masters, workers: 1);
        (await stage.KubectlAsync("apply", "-f", stage.Write(ConfigMap))).ShouldSucceed();
        return stage;
    }

    private static async Task ShouldBeWholeAsync(Stage stage, int masters)
    {
        var nodes = (await stage.KubectlAsync("get", "nodes", "-o", "name")).ShouldSucceed().Output;
        nodes.Split('\n').Count(line => line.Contains("-master-", StringComparison.Ordinal)).ShouldBe(masters);
        await stage.ShouldHaveAllMembersAsync();
        await stage.ShouldBeAsPlannedAsync();
        (await stage.KubectlAsync("get", "configmap", "greeting", "-o", "jsonpath={.data.text}")).ShouldSucceed().Output.ShouldBe("hello");
        (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed().Summary["changes"].ShouldBe("0");
    }
}
