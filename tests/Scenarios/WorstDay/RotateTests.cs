using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using static Masterplan.Rehearsals.Harness.Applications;

namespace Masterplan.Scenarios.WorstDay;

public sealed class RotateTests
{
    private const string Pki = "/etc/kubernetes/pki";

    [Fact]
    [Trait("Needs", "system")]
    public async Task Old_credentials_work_between_the_phases_and_no_restore_brings_them_back()
    {
        await using var stage = new Stage();
        await stage.SucceedAsync($"bootstrap demo --spec {stage.Spec(3, 1, "")}");
        await stage.KubectlSucceedsAsync($"apply -f {stage.Write("apiVersion: v1\nkind: Secret\nmetadata: {name: ci}\ntype: kubernetes.io/service-account-token\ndata: {token: YS5iLmM=}")}");
        await stage.SucceedAsync("backup demo");
        var old = stage.Write((await stage.RunPlainAsync("kubeconfig", "demo", "--for", "ci")).Output);
        var master = await stage.MachineAsync("demo-master-1");
        var (frontProxy, before) = (master.Disk.ReadText($"{Pki}/front-proxy-ca.crt")!.Trim(), await KeysAsync(stage));
        var oldSsh = master.Disk.ReadText("/home/core/.ssh/authorized_keys.d/ignition")!;
        (await stage.RefuseAsync("rotate demo --complete")).ShouldContain("no rotation to complete");

        await stage.SucceedAsPlannedAsync("rotate demo");

        await stage.KubectlSucceedsAsync($"--kubeconfig {old} get nodes");
        (await stage.StatusAsync())["rotation"].ShouldMatch("ci.* used an old certificate.*Secret default/ci has an old token");
        (await stage.SucceedAsync("rotate demo")).Summary["changes"].ShouldBe("0");
        master.Authorizes(oldSsh).ShouldBeTrue();

        var plan = await stage.SucceedAsPlannedAsync("rotate demo --complete");

        string.Join(' ', plan.Losses).ShouldMatch("'ci' used an old certificate.*Secret default/ci");
        (await stage.KubectlAsync("--kubeconfig", old, "get", "nodes")).ExitCode.ShouldNotBe(0);
        (await KeysAsync(stage)).Intersect(before).Select(secret => secret.Key).ShouldBe(["clusters/demo/ingress-token"]);
        await stage.ShouldHaveNothingToDoAsync();
        foreach (var command in new[] { "backup demo --verify", "restore demo" })
        {
            await stage.SucceedAsync(command);
            master.Authorizes(oldSsh).ShouldBeFalse();
            (await ReadAsync(stage, "secret ci", "data.token")).ShouldNotBe("YS5iLmM=");
            var trusted = await ReadAsync(stage, "configmap extension-apiserver-authentication -n kube-system", "data.requestheader-client-ca-file");
            (await ReadAsync(stage, "deployment coredns -n kube-system", "spec.template.metadata.annotations")).ShouldContain("rotated-at");
            trusted.ShouldContain("CERTIFICATE");
            trusted.ShouldNotContain(frontProxy);
        }
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Leak_during_a_rotation_drops_its_new_keys_too_although_the_host_is_killed()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RefuseAsync("rotate demo --leak demo-master-1")).ShouldContain("the only master");
        (await stage.RefuseAsync("rotate demo --leak nobody --complete")).ShouldMatch("(?s)complete:.*leak:");
        await stage.SucceedAsync("rotate demo");
        var stolen = (await stage.MachineAsync("demo-worker-1")).Disk.ReadText($"{Pki}/ca.crt")!;

        var run = (await new Interruptions(stage).AtCheckpointsAsync(["rotate", "demo", "--leak", "demo-worker-1"], _ => 17)).ShouldSucceed();

        var changes = (await stage.ChangesAsync(run.Run)).ToList();
        changes.IndexOf("api: Deleting instance 'demo-worker-1'").ShouldBeInRange(0, changes.FindIndex(change => change.Contains(Pki)));
        stolen.ShouldNotContain((await stage.MachineAsync("demo-master-1")).Disk.ReadText($"{Pki}/ca.crt")!);
        await stage.SucceedAsync("teardown demo");
        await stage.ShouldBeEmptyAsync();
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Node_that_was_skipped_stops_the_next_stage_and_a_new_run_catches_it_up()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var worker = await stage.MachineAsync("demo-worker-1");
        worker.IsDiskFull = true;
        var run = (await stage.RunAsync("rotate", "demo")).ShouldExitWith(3).Run;
        worker.IsDiskFull = false;

        (await stage.RunAsync("runs", "skip", run)).ShouldExitWith(3);
        (await stage.RunAsync("runs", "skip", run)).ShouldExitWith(3).Incidents.ShouldHaveSingleItem().ShouldContain("lacks the files");

        await stage.SucceedAsync($"runs cancel {run}");
        await stage.SucceedAsync("rotate demo");
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    public async Task Authority_in_its_last_year_is_a_finding()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        stage.Pass(TimeSpan.FromDays(3280));
        (await stage.StatusAsync())["findings"].ShouldNotContain("masterplan rotate demo");
        stage.Pass(TimeSpan.FromDays(10));
        (await stage.StatusAsync())["findings"].ShouldContain("masterplan rotate demo");
    }

    private static async Task<List<KeyValuePair<string, string>>> KeysAsync(Stage stage)
    {
        await using var records = stage.Records;
        return [.. records.Secrets().Where(secret => secret.Key.StartsWith("clusters/", StringComparison.Ordinal) && !secret.Key.Contains("/backups/"))];
    }
}
