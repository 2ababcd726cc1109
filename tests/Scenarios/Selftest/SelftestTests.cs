using System.Text.Json.Nodes;
using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Exoscale;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Selftest;

public sealed class SelftestTests
{
    public static TheoryData<string> FaultsThatNeedNoAction =>
    [
        FaultNames.Api5xx, FaultNames.Api429, FaultNames.LostResponse, FaultNames.OperationFailure,
        FaultNames.ConnectionReset, FaultNames.SlowBoot, FaultNames.DeadNode, FaultNames.SlowApiServer,
        FaultNames.EtcdPortBusy, FaultNames.PdbBlocks, FaultNames.SnapshotsCascade, FaultNames.SnapshotsSurvive,
        FaultNames.LostLabels, FaultNames.LateKey, FaultNames.OtherFingerprint, FaultNames.BusyElasticIp,
        FaultNames.NoPrivateGroups,
    ];

    [Fact]
    [Trait("Needs", "time")]
    public async Task Killed_selftest_continues_and_passes_every_stage()
    {
        await using var stage = new Stage();
        var file = stage.Write("");
        using var first = stage.Start("selftest", "--report", file, "--bucket", "locked-backups");
        var cluster = (await first.NextAsync())!["cluster"];
        await first.NextAsync(line => line["stage"] == Stages.WorkerAdd);
        await first.KillAsync();

        var ended = (await stage.RunAsync("selftest", "--report", file)).ShouldSucceed();

        (ended.Lines[0].Event, ended.Summary["cluster"]).ShouldBe(("run-resumed", cluster));
        var report = Read(file);
        StatusesOf(report).ShouldBe(Stages.All.Select(name => $"{name} passed"));
        report["questions"]!.AsArray().Where(one => !(bool)one!["isSettled"]!).ShouldBeEmpty();
        AnswerOf(report, "bucket-versions").ShouldStartWith("Yes");
        AnswerOf(report, "bucket-lock").ShouldStartWith("Yes");
        AnswerOf(report, "volume-first").ShouldContain("Volume has snapshots");
        $"{report["unexpectedAnswers"]}".ShouldContain("Volume has snapshots");
        File.ReadAllText(file).ShouldNotContain(stage.Rehearsal.ApiSecret);
        (await AccountAsync(stage)).ShouldBeEmpty();
    }

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(FaultsThatNeedNoAction))]
    public async Task Selftest_passes_in_spite_of(string fault)
    {
        await using var stage = new Stage();
        var file = stage.Write("");

        (await stage.RunAsync("selftest", "--report", file, "--faults", fault)).ShouldSucceed();

        StatusesOf(Read(file)).ShouldBe(Stages.All.Select(name => $"{name} passed"));
        await stage.InjectAsync();
        (await AccountAsync(stage)).ShouldBeEmpty();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("wireguard")]
    [InlineData("none")]
    public async Task Pod_traffic_passes_the_tunnel_and_the_kept_cluster_is_as_its_spec_says(string encryption)
    {
        await using var stage = new Stage();
        var (file, spec) = (stage.Write(""), stage.Write($"network: {{encryption: {encryption}}}\naddOns: {{volumes: false}}"));

        (await stage.RunAsync("selftest", "--report", file, "--spec", spec, "--keep")).ShouldSucceed();

        AnswerOf(Read(file), "wireguard").ShouldStartWith("Yes. Pods");
        var isEncrypted = encryption == "wireguard";
        foreach (var tunnel in (await stage.MachinesAsync()).Select(machine => machine.Network.WireGuard))
            (tunnel.OwnKeys.Any(), tunnel.DropsPlainText).ShouldBe((isEncrypted, isEncrypted));
    }

    [Theory]
    [InlineData(FaultNames.LegacyBoot, Stages.Build, "bootMode")]
    [InlineData(FaultNames.NarrowPolicy, Stages.Account, "create-instance")]
    [InlineData(FaultNames.Quota, Stages.Account, "The quota of 'elastic-ip'")]
    public async Task Failure_names_its_cause_and_leaves_nothing(string fault, string failed, string cause)
    {
        await using var stage = new Stage();
        var file = stage.Write("");

        var ended = (await stage.RunAsync("selftest", "--report", file, "--faults", fault)).ShouldExitWith(15);

        ended.Summary["error"].ShouldContain(cause);
        var later = Stages.Tests.SkipWhile(name => name != failed).Skip(1).Select(name => $"{name} skipped");
        later.Append($"{failed} failed").Append("leftovers passed").ShouldBeSubsetOf(StatusesOf(Read(file)));
        (await stage.RunAsync("runs", "show", ended.Run)).Summary.Json.GetProperty("run").GetProperty("status").GetString().ShouldBe("failed");
        (await AccountAsync(stage)).ShouldBeEmpty();
    }

    [Fact]
    public async Task Interrupted_selftest_tears_down_and_spares_the_template_of_another_host()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 1, workers: 0);
        await using (var records = stage.Records)
        {
            var template = (await records.Ledger.ListAsync("demo")).Single(entry => entry.Kind == "template");
            await records.Ledger.RemoveAsync("demo", template.Kind, template.Name);
        }

        await stage.UntilAsync(async () => (await AccountAsync(stage)).Count(name => name.Contains("-records-")) == 2);
        var (before, file) = (await AccountAsync(stage), stage.Write(""));
        using var running = stage.Start("selftest", "--report", file);
        await stage.UntilAsync(async () => (await AccountAsync(stage)).Exists(name => name.EndsWith("-worker-1", StringComparison.Ordinal)));
        running.Stop();

        (await running.EndAsync()).ShouldExitWith(14);
        ((string[])["build failed", "ingress skipped", "teardown passed", "leftovers passed"]).ShouldBeSubsetOf(StatusesOf(Read(file)));
        (await AccountAsync(stage)).ShouldBe(before);
    }

    /// <summary>The first cancel comes while the template is being registered.</summary>
    [Theory]
    [Trait("Length", "long")]
    [InlineData(Stages.Account)]
    [InlineData(Stages.WorkerAdd)]
    [InlineData(Stages.Volume)]
    [InlineData(Stages.Upgrade)]
    [InlineData(Stages.ThreeMasters)]
    [InlineData(Stages.MasterReplace)]
    [InlineData(Stages.Restore)]
    public async Task Cancel_of_the_run_tears_down_and_the_command_then_writes_the_report(string after)
    {
        await using var stage = new Stage();
        var file = stage.Write("");
        using var running = stage.Start("selftest", "--report", file);
        var run = (await running.NextAsync())!["run"];
        await running.NextAsync(line => line["stage"] == after);
        await Task.Delay(TimeSpan.FromSeconds(5), stage.Clock);
        await running.KillAsync();

        (await stage.RunAsync("runs", "cancel", run)).ShouldSucceed();

        await Task.Delay(TimeSpan.FromMinutes(20), stage.Clock);
        (await AccountAsync(stage)).ShouldBeEmpty();
        (await stage.RunAsync("selftest", "--report", file)).ShouldExitWith(14).Run.ShouldBe(run);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Kept_cluster_stays_after_a_failure_and_the_next_selftest_is_another()
    {
        await using var stage = new Stage();
        var file = stage.Write("");

        var kept = (await stage.RunAsync("selftest", "--keep", "--report", file, "--faults", FaultNames.LegacyBoot)).ShouldExitWith(15);

        var cluster = kept.Summary["cluster"];
        kept.Summary["next"].ShouldContain($"teardown {cluster} --delete-volumes");
        (await stage.RunAsync("selftest", "--report", file)).ShouldExitWith(15).Summary["cluster"].ShouldNotBe(cluster);
        (await AccountAsync(stage)).ShouldContain($"{cluster}-master-1");
        (await stage.RunAsync("teardown", cluster, "--delete-volumes")).ShouldSucceed();
        (await AccountAsync(stage)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("--report /nowhere/report.json", "The report cannot be written")]
    [InlineData("--report /dev/full", "The report cannot be written")]
    [InlineData("--cloud exoscale", "EXOSCALE_API_KEY")]
    public async Task Refusal_comes_before_any_order(string options, string cause)
    {
        await using var stage = new Stage();

        var ended = await stage.RunAsync(["selftest", .. options.Split(' ')]);

        ended.ShouldExitWith(2).Errors.ShouldContain(cause);
        (await stage.MutationsAsync()).Count.ShouldBe(0);
    }

    private static JsonNode Read(string file) => JsonNode.Parse(File.ReadAllText(file))!;

    private static List<string> StatusesOf(JsonNode report) =>
        [.. report["stages"]!.AsArray().Select(one => $"{one!["stage"]} {one["status"]}")];

    private static string AnswerOf(JsonNode report, string id) =>
        $"{report["questions"]!.AsArray().Single(one => $"{one!["id"]}" == id)!["answer"]}";

    private static async Task<List<string>> AccountAsync(Stage stage)
    {
        using var cloud = stage.Cloud();
        return
        [
            .. (await cloud.Instances.ListAsync()).Select(one => one.Name),
            .. (await cloud.ElasticIps.ListAsync()).Select(one => $"{one.Description}"),
            .. (await cloud.Templates.ListAsync(Visibility.Private)).Select(one => one.Name),
            .. (await cloud.BlockStorage.ListAsync()).Select(one => one.Name),
            .. (await cloud.BlockStorage.ListSnapshotsAsync()).Select(one => one.Name),
            .. (await cloud.SecurityGroups.ListAsync()).Select(one => one.Name).Except(["default"]),
            .. (await cloud.AntiAffinityGroups.ListAsync()).Select(one => one.Name),
        ];
    }
}
