using System.Text;
using System.Text.Json.Nodes;
using Masterplan.Lab.Tests;
using Masterplan.Real.Harness;
using Masterplan.Real.Watching;

namespace Masterplan.Real;

/// <summary>Pod traffic is encrypted under a user's requests, while a capture reads the wire between the nodes.</summary>
[Trait("Length", "long")]
public sealed class WireGuardTests(RealCluster cluster) : RealTests(cluster)
{
    private const string Worker = $"{Name}-worker-1";
    private const string InPod = "nsenter --net --target $(pgrep -fx 'sleep 86399')";

    [RealFact(minutes: 60)]
    public async Task Encryption_is_switched_without_a_lost_request_and_lets_no_plain_text_out()
    {
        await Cluster.BuildOnceAsync();
        await Lab.RunAsync("bootstrap", Name, "--spec", await SpecWithAsync("none"));
        using var wire = new Wiretap();
        await ShouldShowMarkerAsync(wire);
        await TransferAsync("plain text");

        await SwitchWithKillsAsync("wireguard", "accepts the tunnel", "sends through the tunnel", "drops plain text");
        await Cluster.ShouldHaveServedAsync();
        wire.Reset();
        await TransferAsync("wireguard-go");
        await ShouldHideMarkerAsync(wire);

        await Lab.Cloud.Node(Worker).RunAsync("touch", "/run/reboot-required");
        await Lab.RunAsync("maintenance", Name, "--now");
        await Lab.RunAsync("worker-add", Name, "--workers", "3");
        await Cluster.ShouldHaveServedAsync();
        await ShouldHideMarkerAsync(wire);

        var plan = await Cluster.PlanAsync("master-replace", Name, $"{Name}-master-2");
        var replacement = await Lab.RunAsync("master-replace", Name, $"{Name}-master-2", "--yes");
        await Cluster.ShouldHaveServedAsync(Announcements.OfMasterDeletion(plan, replacement));
        await ShouldHideMarkerAsync(wire);

        await StopTunnelAsync(wire);
        await ShouldHideMarkerAsync(wire);

        await SwitchWithKillsAsync("none", "accepts plain text", "sends plain text", "removes the tunnel");
        await Cluster.ShouldHaveServedAsync();
        await ShouldShowMarkerAsync(wire);
        (await Lab.Cloud.Node(Worker).RunAsync("sh", "-c", "ip link; ip rule; iptables-save; ls /etc/wireguard")).ShouldNotMatch("wg-|51871");
    }

    [RealFact(minutes: 60)]
    public async Task Rotation_replaces_the_keys_without_a_lost_request()
    {
        await Cluster.BuildOnceAsync();
        await Lab.RunAsync("bootstrap", Name, "--spec", await SpecWithAsync("wireguard"));
        await Cluster.RunPageOnTwoWorkersAsync();
        using var wire = new Wiretap();
        var before = await KeysAsync();

        await Lab.RunAsync("rotate", Name, "--yes");

        (await KeysAsync()).Intersect(before).ShouldBeEmpty();
        await Cluster.ShouldHaveServedAsync();
        await ShouldHideMarkerAsync(wire);
        await Lab.RunAsync("bootstrap", Name, "--spec", await SpecWithAsync("none"));
    }

    private async Task SwitchWithKillsAsync(string encryption, params string[] rounds)
    {
        string[] bootstrap = ["bootstrap", Name, "--spec", await SpecWithAsync(encryption)];
        foreach (var round in rounds)
        {
            using var run = Lab.Start(bootstrap);
            await run.UntilAsync(line => line.Says($"Every node {round}"));
            Lab.Timeline.Note("kill -9");
            await run.KillAsync();
        }

        await Lab.RunAsync(bootstrap);

        // On a busy machine, a reading may leave a path untested.
        await Wait.UntilAsync(IsHealthyAsync, () => "The cluster is not healthy. The timeline has its status.");
    }

    private async Task<bool> IsHealthyAsync()
    {
        var status = await Lab.PrintAsync("status", Name);
        Lab.Timeline.Note(status);
        return status.Contains("is healthy");
    }

    /// <summary>Requests through this worker fail until the remedy has run.</summary>
    private async Task StopTunnelAsync(Wiretap wire)
    {
        await Lab.Cloud.Node(Worker).RunAsync("sh", "-c", "ip link delete $(wg show interfaces)");

        (await PingAsync()).ShouldBeFalse();
        using (var status = Lab.Start("status", Name))
            $"{(await status.EndAsync()).Summary}".ShouldMatch($"WireGuard on .{{1,6}}{Worker}.{{1,6}} lacks the device");
        wire.Seen.Plain.ShouldBe(0);

        await Lab.RunAsync("bootstrap", Name);
        await Cluster.Witness.TakeRequestsAsync();
    }

    private async Task ShouldShowMarkerAsync(Wiretap wire)
    {
        wire.Reset();
        (await PingAsync()).ShouldBeTrue();
        await Wait.UntilAsync(() => Task.FromResult(wire.Seen.Marked > 0), () => $"The capture lacks the marker: {wire.Seen}");
    }

    /// <summary>Covers all frames since the capture's last reset.</summary>
    private async Task ShouldHideMarkerAsync(Wiretap wire)
    {
        var before = wire.Seen.Encrypted;
        (await PingAsync()).ShouldBeTrue();
        await Wait.UntilAsync(() => Task.FromResult(wire.Seen.Encrypted > before), () => "The capture has no frame of WireGuard.");
        Lab.Timeline.Note($"{wire.Seen}");
        (wire.Seen.Marked, wire.Seen.Plain).ShouldBe((0, 0));
    }

    /// <summary>From a pod on the first worker to one on the last, with packets of the full size that must not be fragmented.</summary>
    private async Task<bool> PingAsync()
    {
        var address = await Cluster.KubectlAsync(
            "get", "pods", "-n", "witness", "--sort-by=.spec.nodeName", "-o", "jsonpath={.items[-1].status.podIP}");
        var pattern = Convert.ToHexString(Encoding.ASCII.GetBytes(Wiretap.Marker));
        var ping = await Lab.Cloud.Node(Worker).TryAsync("sh", "-c", $"{InPod} ping -c 3 -i 0.2 -w 5 -M do -s 1422 -p {pattern} {address}");
        return ping.Code == 0;
    }

    /// <summary>Sends a large file over TCP between the pods of two workers, and reports the rate.</summary>
    private async Task TransferAsync(string way)
    {
        const int Megabytes = 200;
        var address = await Cluster.KubectlAsync(
            "get", "pods", "-n", "witness", $"--field-selector=spec.nodeName={Worker}", "-o", "jsonpath={.items[0].status.podIP}");
        var receiving = Lab.Cloud.Node(Worker).RunAsync("sh", "-c", $"timeout 120 {InPod} socat -u TCP-LISTEN:7000,reuseaddr - | wc -c");
        var began = Now;

        await Lab.Cloud.Node($"{Name}-worker-2").RunAsync(
            "sh", "-c", $"head -c {Megabytes}MB /dev/zero | {InPod} socat -u - TCP:{address}:7000,retry=100,interval=0.1");

        (await receiving).Trim().ShouldBe($"{Megabytes}000000");
        TestContext.Current.TestOutputHelper?.WriteLine($"With {way}: {8 * Megabytes / (Now - began).TotalSeconds:0} Mbit/s.");
    }

    private Task<string[]> KeysAsync() => Task.WhenAll(Lab.Cloud.Nodes.Select(async node =>
        (await node.RunAsync("wg", "show", "all", "public-key")).Split('\t')[1]));

    private async Task<string> SpecWithAsync(string encryption)
    {
        var spec = JsonNode.Parse(await File.ReadAllTextAsync(Lab.Spec))!;
        spec["network"]!["encryption"] = encryption;
        spec["workers"]!["count"] = Lab.Cloud.Nodes.Count(node => node.Machine.Name.Contains("-worker-"));
        var file = Path.Combine(Lab.Cloud.Folder, $"{encryption}.json");
        await File.WriteAllTextAsync(file, $"{spec}");
        return file;
    }
}
