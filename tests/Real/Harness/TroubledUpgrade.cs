using Masterplan.Lab.Linux;
using Masterplan.Lab.Tests;

namespace Masterplan.Real.Harness;

/// <summary>An upgrade that finds a port of etcd busy on the second master, and whose host is killed at the first worker.</summary>
internal static class TroubledUpgrade
{
    private const string Master = $"{RealLab.Cluster}-master-2";
    private const string EtcdPeerPort = "12380";
    private const string Holder = "port-holder.service";

    /// <summary>The kill comes when the step with this id starts on the worker.</summary>
    public static async Task RunAsync(RealLab lab, string step, params string[] upgrade)
    {
        var master = lab.Cloud.Node(Master);
        await TakeEtcdPortAtNextRestartAsync(master);

        string run;
        using (var first = lab.Start(upgrade))
        {
            var retry = await first.UntilAsync(line => line.Says($"{EtcdPeerPort} of node '{Master}'") && line.Says("socat"));
            var status = await lab.PrintAsync("status", RealLab.Cluster);
            lab.Timeline.Note(status);
            status.Split('\n').ShouldContain(line => line.Contains(EtcdPeerPort) && line.Contains("socat"), status);

            await master.RunAsync("systemctl", "stop", Holder);
            await first.UntilAsync(line => line.Is("Started", step, $"{RealLab.Cluster}-worker-1"));
            lab.Timeline.Note("kill -9");
            await first.KillAsync();
            run = retry.GetProperty("run").GetString()!;
        }

        (await lab.RunAsync(upgrade)).Run.ShouldBe(run);
    }

    /// <summary>A comment in etcd's manifest restarts nothing, but the upgrade then replaces that pod.</summary>
    private static async Task TakeEtcdPortAtNextRestartAsync(LinuxNode master)
    {
        const string Manifest = "/etc/kubernetes/manifests/kubernetes-etcd.yaml";
        var listen = $"socat TCP-LISTEN:{EtcdPeerPort},bind={master.Machine.Address},reuseaddr,fork,retry=100000,interval=0.02 /dev/null";
        await master.RunAsync("sh", "-c", $"echo '# edited' >>{Manifest}");
        await master.RunAsync("systemd-run", "--quiet", "--collect", $"--unit={Holder}", "sh", "-c", $"exec {listen} 2>/dev/null");
    }
}
