using System.IO.Compression;
using System.Text.Json.Nodes;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.FirstCluster;

public sealed class FirstContactTests
{
    [Theory]
    [InlineData("narrow-policy", "policy", "create-instance")]
    [InlineData("quota", "quota", "'instance' is 4")]
    [InlineData("clock-skew", "clock", "20 min")]
    public async Task Doctor_names_a_fault_of_the_account_and_changes_nothing(string fault, string check, string cause)
    {
        await using var stage = new Stage();

        var ended = (await stage.RunAsync("doctor", "--faults", fault)).ShouldExitWith(15);

        var first = ended.Lines.First(line => line["status"] == "failed");
        first["check"].ShouldBe(check);
        first["message"].ShouldContain(cause);
        ended.Lines.ShouldAllBe(line => line["status"] == "ok" || line["remedy"].Length > 0);
        (await stage.MutationsAsync()).Count.ShouldBe(0);
        await stage.SucceedAsync("doctor --faults none");
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("legacy-boot", "operatingSystem.bootMode", "operatorCidrs", "operatingSystem: {bootMode: legacy}")]
    [InlineData("wrong-address", "access.operatorCidrs", "bootMode", "access: {operatorCidrs: [192.0.2.77/32]}")]
    public async Task A_silent_first_master_is_kept_alone_and_its_remedy_works(string fault, string cause, string other, string fix)
    {
        await using var stage = new Stage();

        var suspended = (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(3, 1), "--faults", fault)).ShouldExitWith(3);

        var incident = suspended.Incidents.ShouldHaveSingleItem();
        incident.ShouldMatch($"is running. Port 22 times out.*{cause}.*ssh demo demo-master-1 --console");
        incident.ShouldNotContain(other);
        (await stage.MutationsAsync()).ByKind["instance"].ShouldBe(1);
        (await stage.RunAsync("doctor", "demo")).ShouldExitWith(15).Output.ShouldContain(cause);
        (await stage.SucceedAsync("ssh demo demo-master-1 --console")).Summary["url"].ShouldStartWith("https://portal.exoscale.com/vnc?");

        await stage.SucceedAsync($"runs cancel {suspended.Run}");
        (await stage.RefuseAsync($"apply demo --yes --spec {stage.Spec(1, 0, "kubernetes: {version: v1.37.1}")}")).ShouldContain("teardown");
        await stage.SucceedAsync($"apply demo --yes --spec {stage.Spec(3, 1, ApplyTests.Bare + fix)}");
        var advice = (await stage.SucceedAsync("doctor demo")).Lines.Where(line => line["status"] != "ok").Select(line => line["check"]);
        advice.ShouldBe(["key", "bucket", "backup", "notifications", "schedules"]);
    }

    [Fact]
    public async Task A_missing_program_is_named_before_a_second_machine_is_ordered_also_by_a_second_run()
    {
        await using var stage = new Stage();
        string[] bootstrap = ["bootstrap", "demo", "--spec", stage.Spec(3, 1), "--faults", "missing-program"];

        var first = (await stage.RunAsync(bootstrap)).ShouldExitWith(3);
        await stage.SucceedAsync($"runs cancel {first.Run}");
        var second = (await stage.RunAsync(bootstrap)).ShouldExitWith(3);

        const string Cause = "The program socat is missing on 'demo-master-1'. Without it, TCP connections cannot be tested.";
        first.Incidents.Concat(second.Incidents).ShouldAllBe(incident => incident.Contains(Cause));
        (await stage.MutationsAsync()).ByKind["instance"].ShouldBe(1);
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData("wg", "wireguard", 3)]
    [InlineData("wg-quick", "wireguard", 3)]
    [InlineData("iptables-restore", "wireguard", 3)]
    [InlineData("wg", "none", 0)]
    public async Task The_programs_of_the_tunnel_are_vital_if_the_spec_encrypts(string program, string encryption, int exitCode)
    {
        await using var stage = new Stage();
        using var bootstrap = stage.Start("bootstrap", "demo", "--spec", stage.Spec(1, 1, $"network: {{encryption: {encryption}}}"));
        await bootstrap.NextAsync(line => line.Text.Contains("Creating instance"));
        await stage.UntilAsync(async () => (await stage.MachinesAsync()).Count > 0);
        (await stage.MachineAsync("demo-master-1")).Programs.Remove(program);

        var ended = (await bootstrap.EndAsync()).ShouldExitWith(exitCode);

        ended.Output.ShouldMatch($"The program {program} is missing on .{{1,6}}demo-master-1");
        ended.Incidents.ShouldAllBe(incident => incident.Contains("no other machine is ordered"));
    }

    /// <summary>The simulated cloud lists Madrid only for a signed request.</summary>
    [Theory]
    [InlineData("doctor demo --spec SPEC")]
    [InlineData("bootstrap demo --spec SPEC --dry-run")]
    public async Task A_zone_that_only_some_organisations_have_is_accepted(string command)
    {
        await using var stage = new Stage();

        await stage.SucceedAsync(command.Replace("SPEC", stage.Spec(1, 1, "zone: es-mad-1")));
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Another_version_replaces_the_first_master_of_an_unfit_image()
    {
        await using var stage = new Stage();
        var suspended = (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 1), "--faults", "missing-program")).ShouldExitWith(3);

        await stage.SucceedAsync($"runs cancel {suspended.Run}");

        var other = stage.Spec(1, 1, ApplyTests.Bare + "operatingSystem: {version: 4800.2.0}");
        await stage.SucceedAsync($"apply demo --yes --spec {other} --faults none");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_skipped_first_contact_builds_the_cluster_up_to_its_last_gate()
    {
        await using var stage = new Stage();
        var suspended = (await stage.RunAsync("bootstrap", "demo", "--spec", stage.Spec(1, 1), "--faults", "missing-program")).ShouldExitWith(3);

        var atGate = (await stage.RunAsync("runs", "skip", suspended.Run)).ShouldExitWith(3);

        atGate.Incidents.ShouldHaveSingleItem().ShouldMatch("did not pass the gate.*socat is missing");
        await stage.SucceedAsync($"runs skip {suspended.Run}");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task A_new_image_of_an_existing_cluster_gets_one_instance_until_that_answers()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var portal = new Portal(stage);
        var file = stage.Spec(1, 4, ApplyTests.Bare + "operatingSystem: {version: 4800.2.0}");

        var suspended = (await stage.RunAsync("bootstrap", "demo", "--spec", file, "--faults", "legacy-boot")).ShouldExitWith(3);

        var order = (await stage.ChangesAsync(suspended.Run)).Where(change => change.Contains("ing instance")).ShouldHaveSingleItem();
        await stage.InjectAsync();
        await portal.DeleteAsync(order.Split('\'')[1]);
        await stage.SucceedAsync($"runs retry {suspended.Run}");
    }

    [Fact]
    public async Task The_bundle_marks_the_refused_call_and_has_no_secret()
    {
        await using var stage = new Stage();
        var suspended = (await stage.RunAsync("bootstrap", "demo", "--faults", "narrow-policy")).ShouldExitWith(3);
        suspended.Incidents.ShouldHaveSingleItem().ShouldContain("role policy");
        var file = stage.Write("") + ".zip";

        await stage.SucceedAsync($"support-bundle demo --output {file}");

        await using var zip = await ZipFile.OpenReadAsync(file);
        var calls = (await JsonNode.ParseAsync(await zip.GetEntry("exoscale-calls.json")!.OpenAsync()))!.AsArray();
        calls.Where(call => call!["unexpected"] is not null).Select(call => $"{call!["call"]}").ShouldBe(["POST instance"]);
        var stored = await File.ReadAllLinesAsync(Path.Combine(stage.Data, "exoscale-calls.log"));
        $"{JsonNode.Parse(stored.Single(line => line.Contains("POST api-key")))!["answer"]}".ShouldContain("\"secret\":\"[redacted]\"");
    }

    [Fact]
    public async Task Logs_need_no_api_and_only_an_admin_logs_in()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        await stage.HangAsync("demo-master-2");
        await stage.HangAsync("demo-master-3");
        var log = (await stage.MachineAsync("demo-master-1")).Units.Get("kubelet").Log;
        var remote = await stage.ServeAsync(TestContext.Current.CancellationToken);
        log.Add("older");
        stage.Pass(TimeSpan.FromMinutes(10));
        log.Add("newer password=sesame");

        var recent = (await remote.RunAsync("logs", "demo", "master-1", "kubelet", "--since", "5m")).ShouldSucceed();

        recent.Output.ShouldContain("newer password=[redacted]");
        recent.Output.ShouldNotContain("older");
        recent.Errors.ShouldContain("rehearsal");
        (await stage.SucceedAsync("logs demo master-1 kubernetes-etcd")).Lines.ShouldNotBeEmpty();
        (await stage.RefuseAsync("logs demo master-1 etcd")).ShouldContain("kubernetes-etcd");
        (await stage.RefuseAsync("logs demo master-1 --since soon")).ShouldContain("1h");
        (await stage.RefuseAsync("logs demo master-9")).ShouldContain("does not exist");

        using var following = stage.Start("logs", "demo", "master-1", "kubelet", "--follow");
        await following.NextAsync(line => line.Text.Contains("newer"));
        log.Add("newest");
        (await following.NextAsync(line => line.Text.Contains("newe")))!.Text.ShouldContain("newest");

        (await remote.RunAsync("ssh", "demo", "worker-1", "hostname")).ShouldExitWith(16);
        (await stage.SucceedAsync("ssh demo worker-1 hostname")).Output.ShouldBe("demo-worker-1");
        (await stage.RefuseAsync("ssh demo worker-1")).ShouldContain("no shell");
        (await stage.SucceedAsync("audit")).Output.ShouldContain("Run over SSH on demo-worker-1: hostname");
    }
}
