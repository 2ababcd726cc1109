using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.Upgrades;

/// <summary>Upgrades with etcd, in stages, and with the soak of a spec.</summary>
public sealed class CarefulUpgradeTests
{
    [Theory]
    [Trait("Length", "long")]
    [InlineData(1, "v1.36.8")]
    [InlineData(3, "v1.37.1")]
    public async Task Upgrade_raises_etcd_in_the_same_run_and_leaves_nothing_for_a_bootstrap(int masters, string version)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters);
        var command = $"upgrade demo --to {version} --etcd v3.6.19";

        var plan = await stage.SucceedAsync($"{command} --dry-run");
        var changes = await stage.ChangesAsync((await stage.SucceedAsync(command)).Run);

        changes.Where(OfEtcd).ShouldBe(plan.Steps().Where(OfEtcd), ignoreOrder: true);
        (await stage.RunPlainAsync("spec", "demo", "--diff", "1")).Output.ShouldContain("v3.6.19");
        (await stage.RunPlainAsync("plan", "demo", "--exit-code")).ShouldSucceed();

        static bool OfEtcd(string change) => change.Contains("etcd");
    }

    [Theory]
    [InlineData("upgrade demo --to v1.37.1 --etcd latest", "'latest' is not a version")]
    [InlineData("upgrade demo --to v1.37.1 --etcd v3.6.1", "only rises")]
    [InlineData("upgrade demo --to v1.37.1 --etcd v3.6.99", "does not exist")]
    [InlineData("staged-upgrade demo demo --to v1.37.1", "two different clusters")]
    [InlineData("staged-upgrade demo prod --to v1.37.1", "Cluster 'prod'")]
    [InlineData("staged-upgrade demo prod --to v1.39.0", "skips a minor version")]
    [InlineData("staged-upgrade demo prod --to v1.37.1 --watch soon", "'soon' is not a duration")]
    public async Task Wrong_version_or_cluster_starts_nothing(string command, string message)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var runs = (await stage.SucceedAsync("runs")).Lines.Count;

        (await stage.RunAsync(command.Split(' '))).ShouldExitWith(2).Errors.ShouldContain(message);

        (await stage.SucceedAsync("runs")).Lines.Count.ShouldBe(runs);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("approve", 0, "v1.36.9")]
    [InlineData("reject", 14, "v1.36.8")]
    public async Task Staged_upgrade_reaches_production_only_after_an_approval(string decision, int exitCode, string version)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await stage.SucceedAsync($"bootstrap prod --spec {stage.Spec()}");
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken);
        string[] command = ["staged-upgrade", "demo", "prod", "--to", "v1.36.9", "--watch", "1m"];
        (await remote.RunAsync([.. command, "--dry-run"])).ShouldSucceed().Output.ShouldContain("prod-master-1");

        using var running = remote.Start(command);
        await stage.SucceedAsync($"approvals {decision} {await QuestionAsync(stage)}");

        (await running.EndAsync()).ShouldExitWith(exitCode);
        (await stage.SucceedAsync("status prod")).Summary["version"].ShouldBe(version);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Apply_soaks_and_waits_for_an_approval_if_the_spec_asks()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken);
        var spec = stage.Write($"{File.ReadAllText(stage.Spec())}\nkubernetes: {{version: v1.37.1, upgradeSoak: 10m, upgradeApproval: true}}");

        using var running = remote.Start("apply", "demo", "--spec", spec);
        var question = await QuestionAsync(stage);
        (await stage.SucceedAsync("status demo")).Summary["version"].ShouldBe("v1.36.8");
        await stage.SucceedAsync($"approvals approve {question}");

        (await running.EndAsync()).ShouldSucceed();
        (await stage.SucceedAsync("status demo")).Summary["version"].ShouldBe("v1.37.1");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("apply", "v1.37.1")]
    [InlineData("rollback", "v1.36.8")]
    public async Task Soak_of_an_apply_ends_with_the_repeated_command_or_a_rollback(string command, string version)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var spec = stage.Write($"{File.ReadAllText(stage.Spec())}\nkubernetes: {{version: v1.37.1, upgradeSoak: 1h}}");
        var first = stage.Start("apply", "demo", "--spec", spec);
        await first.NextAsync(line => line is { Event: "Completed" } && line["activity"].Contains("LetSoak"));
        await first.KillAsync();

        await stage.SucceedAsync(command == "apply" ? $"apply demo --spec {spec}" : "rollback demo --yes");

        (await stage.SucceedAsync("status demo")).Summary["version"].ShouldBe(version);
        var applies = (await stage.SucceedAsync("runs")).Lines.Where(line => line["definition"] == "cluster-apply");
        applies.Select(apply => apply["status"]).Distinct().ShouldBe([command == "apply" ? "succeeded" : "cancelled"]);
    }

    private static async Task<string> QuestionAsync(Stage stage)
    {
        Ended open = null!;
        await stage.UntilAsync(async () => (open = await stage.RunAsync("approvals")).Lines.Count > 0);
        return open.Summary["id"];
    }
}
