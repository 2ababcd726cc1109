using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.Rules;
using Masterplan.Scenarios.Runbooks;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Kit;

/// <summary>The cluster changes in the middle of a template.</summary>
[Trait("Length", "long")]
public sealed class DisturbedTemplateTests
{
    private const string Version = "v1.37.1";

    public static MatrixTheoryData<string, string> StepsAndMasters =>
        new(["PushEtcd", "Quorum", "UpgradeMaster"], ["demo-master-1", "demo-master-3"]);

    [Theory]
    [MemberData(nameof(StepsAndMasters))]
    public async Task A_master_that_dies_is_replaced_beside_the_suspended_upgrade(string step, string master)
    {
        await using var stage = await WithTemplatesAsync(masters: 3);
        using var upgrade = stage.Start(KitTemplateTests.Upgrade(Version));
        (await upgrade.NextAsync(line => line["activity"] == step)).ShouldNotBeNull();
        using var portal = new Portal(stage);
        await portal.PowerOffAsync(master);
        var suspended = (await upgrade.EndAsync()).ShouldExitWith(3);

        var replacement = await stage.SucceedAsync($"master-replace demo {master}");

        replacement.Output.ShouldNotContain("holds the disruption lock");
        (await stage.StatusOfAsync(suspended.Run)).ShouldBe("suspended");
    }

    [Theory]
    [InlineData("demo-master-1", "succeeded")]
    [InlineData("demo-worker-1", "failed")]
    public async Task The_upgrade_succeeds_only_if_it_has_reached_a_worker_that_is_added_beside_it(string node, string result)
    {
        await using var stage = await WithTemplatesAsync(masters: 1);
        var remote = await stage.ServeAsync(Desk.Token, role: "admin");
        using var upgrade = remote.Start(KitTemplateTests.Upgrade(Version));
        var turn = (await upgrade.NextAsync(line => line["node"] == node)).ShouldNotBeNull();
        (await remote.RunAsync("runs", "pause", turn["run"])).ShouldExitWith(3);

        (await remote.RunAsync("worker-add", "demo", "--workers", "2")).ShouldSucceed();
        await remote.RunAsync("runs", "resume", turn["run"]);

        await stage.UntilAsync(async () => await stage.StatusOfAsync(turn["run"]) is "succeeded" or "failed");
        (await stage.StatusOfAsync(turn["run"])).ShouldBe(result);
        (await stage.StatusAsync())["version"].Equals(Version, StringComparison.Ordinal).ShouldBe(result == "succeeded");
    }

    [Fact]
    public async Task A_workflow_that_records_a_version_which_a_node_lacks_fails()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await Runbook.PublishAsync(stage, Runbook.Step("FinishUpgrade", new { targetVersion = Version }));

        var run = await stage.RunAsync(Runbook.Run);

        (await stage.StatusOfAsync(run.Run)).ShouldBe("failed");
        run.Output.ShouldContain("these nodes lack it: demo-master-1, demo-worker-1");
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(3, 5)]
    public async Task Masters_that_have_not_joined_do_not_count_for_the_quorum(int masters, int wanted)
    {
        await using var stage = await WithTemplatesAsync(masters);
        await stage.RunAsync(KitTemplateTests.Build($"{{masters: {{count: {wanted}}}, workers: {{count: 1}}, {Desk.Bare}}}"));
        if (masters > 1)
            await stage.HangAsync("demo-master-2");

        var status = await stage.StatusAsync();

        status.Text.ShouldNotContain("no quorum");
        status.Json.GetProperty("etcd").EnumerateArray().ShouldAllBe(etcd => etcd.GetProperty("hasQuorum").GetBoolean());
        status["health"].ShouldNotBe("healthy");
    }

    private static async Task<Stage> WithTemplatesAsync(int masters)
    {
        var stage = new Stage();
        await stage.BootstrapAsync(masters);
        await KitTemplateTests.PublishAsync(stage);
        return stage;
    }
}
