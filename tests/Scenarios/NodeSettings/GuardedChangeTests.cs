using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;

namespace Masterplan.Scenarios.NodeSettings;

/// <summary>Changes that need a check, a backup or another change first.</summary>
public sealed class GuardedChangeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Length", "long")]
    public async Task Etcd_rises_after_a_backup_and_only_from_a_version_that_allows_it()
    {
        await using var stage = new Stage();
        (await ApplyAsync("v3.6.10")).ShouldSucceed();
        (await ApplyAsync("v3.7.0")).ShouldExitWith(2).Errors.ShouldContain("'demo-master-1' runs v3.6.10");

        foreach (var version in new[] { "v3.6.18", "v3.7.0" })
        {
            var run = (await ApplyAsync(version)).ShouldSucceed().Run;
            (await stage.RunAsync("backup", "demo", "--list")).Output.ShouldContain($"-{run[..4]}");
        }

        Task<Ended> ApplyAsync(string etcd) => stage.ApplyAsync(1, $"kubernetes: {{version: v1.37.1}}\netcd: {{version: {etcd}}}");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Outgoing_traffic_is_open_before_the_first_egress_rule_and_until_after_the_last()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        var added = await ChangesAsync("access: {firewallRules: [{egress: true, ports: [587], cidrs: [203.0.113.25]}]}");
        await stage.ShouldHaveNothingToDoAsync();
        var removed = await ChangesAsync("");

        added.Select(change => change.Contains("587 to")).ShouldBe([false, false, false, true]);
        removed.Select(change => change.Contains("587 to")).ShouldBe([true, false, false, false]);

        async Task<IReadOnlyList<string>> ChangesAsync(string spec) =>
            (await stage.ChangesAsync((await stage.ApplyAsync(1, spec)).ShouldSucceed().Run)).WithoutRecords();
    }

    [Fact]
    public async Task Staged_upgrade_names_all_bad_inputs_before_it_upgrades_staging()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var remote = await stage.ServeAsync(Token);
        remote.Host.Use(remote.Key!);
        var http = remote.Host.Http;
        var order = new { staging = "demo", production = "pord", version = Meeting.Patch, watch = "30" };

        using var started = await http.PostAsJsonAsync("workflows/staged-upgrade", order, Token);

        var run = (await started.Content.ReadFromJsonAsync<JsonNode>(Token))!["workflowInstanceId"];
        var summary = await http.GetStringAsync($"api/runs/{run}/summary", Token);
        summary.ShouldContain("No cluster is called 'pord'");
        summary.ShouldContain("'30' is not a duration");
    }
}
