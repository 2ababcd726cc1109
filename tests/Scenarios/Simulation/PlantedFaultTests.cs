using System.Text.Json.Nodes;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Simulator;
using Masterplan.Simulator.Checks;

namespace Masterplan.Scenarios.Simulation;

/// <summary>The simulator can fail: it notices each of these edits of a workflow.</summary>
public sealed partial class PlantedFaultTests
{
    /// <summary>This trait names the promise that the test expects to break.</summary>
    private const string Breaks = nameof(Breaks);

    private static readonly ClusterSpec Spec = SimulatedSpecs.Read("""
        addOns: {metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
        backup: {bucket: backups}
        """);

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "nodes")]
    public async Task Masters_that_are_all_cordoned_are_found_and_the_story_shrinks_to_the_upgrade()
    {
        var upgrade = Simulating.Shipped("cluster-upgrade");
        upgrade.Step("UpgradeMasters")["body"] = JsonNode.Parse("""
            {
              "id": "Cordon", "type": "Masterplan.CordonNode",
              "node": { "typeName": "String", "expression": { "type": "JavaScript", "value": "getVariable('CurrentValue')" } }
            }
            """);
        var history = Histories(days: 4).First(one => one.Episodes is [{ Lead.Kind.Name: "backup" }, { Lead.Kind.Name: "upgrade" }]);
        history = history.Keeping(history.Episodes.Select(episode => episode.Lead!).ToHashSet());

        var outcome = await Simulating.PlayAsync(history, upgrade);
        var shrunk = await Task.Run(() => Shrinker.ShrinkAsync(outcome, Simulating.Setup(upgrade), mostTrials: 6));

        outcome.Violation.ShouldNotBeNull(outcome.Told()).Promise.ShouldBe(Promise.Nodes, outcome.Told());
        shrunk.Violation.ShouldNotBeNull().Promise.ShouldBe(outcome.Violation.Promise);
        outcome.Played.Count.ShouldBeGreaterThan(2);
        shrunk.Played.Select(played => played.Kind.Name).ShouldBe(["bootstrap", "upgrade"], shrunk.Told());
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Nodes_that_a_workflow_would_upgrade_side_by_side_stay_within_the_limit()
    {
        var workers = Simulating.Shipped("upgrade-workers");
        workers.Step("UpgradeWorkers")["maxConcurrency"]!["expression"] = Literal(100);
        var upgrade = Simulating.Shipped("cluster-upgrade");
        upgrade.Step("UpgradeMasters")["type"] = "Elsa.ParallelForEach";

        var outcome = await Simulating.PlayAsync(Only("upgrade"), upgrade, workers);

        outcome.Violation.ShouldBeNull(outcome.Told());
        outcome.Story.ShouldContain(line => line.Text == "The run of cluster-upgrade has succeeded.");
    }

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "recovery")]
    public Task Upgrade_that_leaves_out_the_workers_is_found() => ShouldBreakAsync(
        "instead of v1.36.8, and 'demo-master-2' has the kubelet", Only("upgrade"),
        Simulating.Shipped("cluster-upgrade").Without("Workers"));

    [Fact]
    [Trait("Needs", "time")]
    [Trait(Breaks, "takeover")]
    public Task Backup_that_takes_no_snapshot_is_found() => ShouldBreakAsync(
        "`masterplan backup demo` did not succeed", Quiet(days: 1),
        Simulating.Shipped("cluster-backup").Without("BackUp"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "recovery")]
    public Task Reboot_that_leaves_its_cordon_is_found() => ShouldBreakAsync(
        "suspended again and again", Only("os-update"),
        Simulating.Shipped("node-reboot").Without("Turn.Uncordon"));

    [Fact]
    [Trait("Needs", "time")]
    [Trait(Breaks, "calendar")]
    public Task Reboots_that_ignore_the_windows_are_found() =>
        ShouldBreakAsync("outside the workers' window", Only("os-update"), RebootsWithoutWindows());

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "updates")]
    public async Task Patch_that_is_postponed_without_an_obstacle_is_found()
    {
        var history = Script.Of(masters: 1, "patch-appears", "kubernetes: {autoUpgrade: patch}");
        var patch = Simulating.Shipped("cluster-patch");
        patch.Step("ConfirmAgain")["problem"]!["expression"] = Literal("It is Monday.");

        var outcome = await Simulating.PlayAsync(history, patch);

        outcome.Told().ShouldContain("is postponed");
        ShouldBeBroken(outcome, "Nothing speaks against");
    }

    [Fact]
    [Trait("Needs", "time")]
    [Trait(Breaks, "leader")]
    public Task Leader_that_is_powered_off_without_a_handover_is_found()
    {
        var backup = Simulating.Shipped("cluster-backup");
        backup.Step("BackUp").ReplaceWith(JsonNode.Parse("""
            {
              "id": "BackUp", "type": "Masterplan.FenceMaster",
              "node": { "typeName": "String", "expression": { "type": "Literal", "value": "demo-master-1" } }
            }
            """));

        return ShouldBreakAsync("while it was the leader", Only("backup"), backup);
    }

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "backups")]
    public Task Backups_that_never_reach_the_bucket_are_found() => ShouldBreakAsync(
        "the newest backup in the bucket is", Quiet(days: 3),
        Simulating.Shipped("etcd-backup").Without("CopyToBucket"),
        Simulating.Shipped("cluster-backup").Without("CopyToBucket"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "certificates")]
    public Task Renewal_that_forgets_the_nodes_is_found_when_their_certificates_expire() => ShouldBreakAsync(
        "expired on 2028-01-04", Quiet(days: 400),
        Simulating.Shipped("certificate-renewal").Without("RenewNodes"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "billing")]
    public Task Teardown_that_leaves_the_elastic_ip_is_found() =>
        ShouldBreakAsync("elastic IP", Quiet(days: 1),
        Simulating.Shipped("cluster-teardown").Without("Verify"),
        Simulating.Shipped("teardown-cloud-resources").Without("DeleteElasticIps"));

    [Fact]
    [Trait("Length", "long")]
    [Trait(Breaks, "success")]
    public Task Upgrade_that_gathers_the_DNS_servers_on_one_worker_is_found()
    {
        var history = Script.Of(masters: 1, "upgrade");
        var twoWorkers = history.Spec with { Workers = history.Spec.Workers with { Count = 2 } };
        var upgrade = Simulating.Shipped("cluster-upgrade");
        var lateDrains =
            from node in (string[])["master-1", "worker-2"]
            from activity in (string[])["DrainNode", "UncordonNode"]
            select new JsonObject
            {
                ["id"] = $"{activity}-{node}",
                ["type"] = $"Masterplan.{activity}",
                ["node"] = new JsonObject { ["typeName"] = "String", ["expression"] = Literal($"demo-{node}") },
            };
        upgrade.Without("Operation.Spread").Step("End").ReplaceWith(
            new JsonObject { ["id"] = "End", ["type"] = "Elsa.Sequence", ["activities"] = new JsonArray([.. lateDrains]) });

        return ShouldBreakAsync("all pods of CoreDNS", history with { Spec = twoWorkers }, upgrade);
    }

    private static JsonNode RebootsWithoutWindows()
    {
        var maintenance = Simulating.Shipped("os-maintenance");
        maintenance.Step("Next")["ignoreWindows"]!["expression"] = Literal(true);
        return maintenance;
    }

    private static JsonObject Literal(JsonNode value) => new() { ["type"] = "Literal", ["value"] = value };

    private static IEnumerable<History> Histories(int days) =>
        Enumerable.Range(1, 100_000).Select(seed => History.Of(seed, days, Spec));

    private static History Quiet(int days) => Histories(days).First().Keeping(new HashSet<PlannedEvent>());

    /// <summary>Other events would only make the history longer.</summary>
    private static History Only(string kind)
    {
        var history = Histories(days: 2).First(one => one.Episodes[0].Lead!.Kind.Name == kind);
        return history.Keeping(new HashSet<PlannedEvent> { history.Episodes[0].Lead! });
    }

    private static async Task ShouldBreakAsync(string how, History history, params JsonNode[] workflows) =>
        ShouldBeBroken(await Simulating.PlayAsync(history, workflows), how);

    private static void ShouldBeBroken(Outcome outcome, string how)
    {
        var promise = TestContext.Current.Test!.Traits[Breaks].Single();

        outcome.Violation.ShouldNotBeNull(outcome.Told()).Promise.Id.ShouldBe(promise, outcome.Told());
        outcome.Violation.How.ShouldContain(how, Case.Sensitive, outcome.Told());
    }
}
