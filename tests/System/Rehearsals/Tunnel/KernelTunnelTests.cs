using System.Text;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.WireGuard;

namespace Masterplan.Rehearsals.Tunnel;

/// <summary>The nodes' tunnel script on a kernel that has WireGuard. network.sh describes the machines.</summary>
[Trait("Length", "long")]
public sealed class KernelTunnelTests(KernelGuest guest) : IClassFixture<KernelGuest>, IAsyncLifetime
{
    /// <summary>ping repeats up to 16 bytes in its packets.</summary>
    private const string Secret = "secret-of-a-pod!";

    private const string Apply = $"{TunnelFiles.Program} apply";

    private static readonly NetworkSpec Network = new() { PodCidr = "10.244.0.0/16", VxlanPort = 8472 };
    private static readonly string Ping = $"ping -n -c 1 -p {Convert.ToHexString(Encoding.ASCII.GetBytes(Secret))}";
    private static readonly int[] Nodes = [1, 2];

    /// <summary>The tests share the guest, and their assembly runs the tests of a class side by side.</summary>
    private static readonly SemaphoreSlim Turn = new(1);

    private readonly Dictionary<int, TunnelReport> _reports = [];

    public async ValueTask InitializeAsync() => await Turn.WaitAsync(TestContext.Current.CancellationToken);

    public ValueTask DisposeAsync()
    {
        Turn.Release();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Without_the_tunnel_the_capture_shows_the_pods_data()
    {
        await guest.RunAsync("new_network; capture wire switch ip");

        await PodsShouldReachEachOtherAsync();

        (await IsSecretCapturedAsync()).ShouldBeTrue();
    }

    [Fact]
    public async Task Pods_exchange_small_and_large_packets_and_the_wire_carries_only_WireGuard()
    {
        await EncryptAsync();

        await PodsShouldReachEachOtherAsync();
        await guest.RunAsync($"""
            on pod1 {Ping} -W 60 -s 1422 -M do 10.244.2.2
            on node1 {Ping} -W 60 10.244.2.2
            printf '{Secret}%s\n' $(seq 20000) >/tmp/sent
            on pod2 socat -u TCP4-LISTEN:80 CREATE:/tmp/received &
            on pod1 socat -u /tmp/sent TCP4:10.244.2.2:80,retry=600,interval=0.1
            wait $!
            [[ $(sha256sum </tmp/sent) == $(sha256sum </tmp/received) ]]
            """);

        (await IsSecretCapturedAsync()).ShouldBeFalse();
        (await CapturedAsync("udp port 51871 and greater 1400")).Length.ShouldBeGreaterThan(300);
        (await CapturedAsync("not udp port 51871 and not host 192.0.2.3")).ShouldBeEmpty();
        (await guest.RunAsync("ip -n node1 -o link show type wireguard")).ShouldContain(TunnelFiles.DeviceOf(1));
        var report = await ReportAsync(1);
        (report.Sending, report.IsRequired, report.HasHandshake(1, _reports[2].Keys[1])).ShouldBe((1, true, true));
    }

    [Theory]
    [InlineData("ip link delete wg-pods1")]
    [InlineData("ip link set wg-pods1 down")]
    [InlineData("ip rule delete priority 100")]
    [InlineData("ip route flush table 51871")]
    [InlineData("wg set wg-pods1 peer $(wg show wg-pods1 peers) remove")]
    [InlineData("ip route delete 10.244.2.0/24")]
    public async Task A_damaged_node_sends_no_plain_text_and_the_script_repairs_it(string damage)
    {
        await EncryptAsync();
        await PodsShouldReachEachOtherAsync();

        await guest.RunAsync($"on node1 bash -c '{damage}'");

        await NothingShouldLeaveAsync();
        await guest.RunAsync($"reach 1 2; on node1 {Apply}");
        await PodsShouldReachEachOtherAsync();
    }

    [Theory]
    [InlineData("wg")]
    [InlineData("wg-quick")]
    public async Task A_tunnel_that_cannot_start_lets_no_plain_text_out(string broken)
    {
        await guest.RunAsync("new_network; capture wire switch ip");
        await WriteSettingsAsync(1, TunnelState.On);

        var start = await guest.TryAsync($"on node1 bash -c 'mount --bind /usr/bin/false /usr/bin/{broken} && {Apply}'");

        start.Succeeded.ShouldBeFalse(start.Output);
        (await ReportAsync(1)).IsRequired.ShouldBeTrue();
        await NothingShouldLeaveAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Plain_vxlan_reaches_a_pod_only_until_the_tunnel_is_required(bool isRequired)
    {
        await guest.RunAsync("new_network; reach 3 2; capture pod2 eth0 icmp");
        await SwitchAsync(TunnelState.On with { IsRequired = isRequired });

        await guest.TryAsync($"on node3 {Ping} -W 2 10.244.2.2");

        // The second packet takes the longer way, so the first one has arrived or was dropped.
        await guest.RunAsync("on pod1 ping -n -c 1 -W 60 -p 6c617374 10.244.2.2; until grep -q lastlast /tmp/capture; do sleep 0.1; done");
        (await guest.TryAsync($"grep -q '{Secret}' /tmp/capture")).Succeeded.ShouldBe(!isRequired);
    }

    [Fact]
    public async Task The_tunnel_carries_nothing_but_vxlan()
    {
        await EncryptAsync();
        await guest.RunAsync($"on node1 {Ping} -W 60 192.0.2.2; ip -n node1 route add 192.0.2.2 dev wg-pods1 src 192.0.2.1");
        await guest.RunAsync("ip -n node1 rule add priority 50 ipproto udp dport 51871 lookup 50; ip -n node1 route add 192.0.2.2 dev eth0 table 50");

        (await guest.TryAsync($"on node1 {Ping} -W 2 192.0.2.2")).Succeeded.ShouldBeFalse();

        (await guest.RunAsync("on node2 iptables -t mangle -v -S masterplan-wg-INPUT")).ShouldContain("-i wg-pods+ -c 1 84 -j DROP");
    }

    [Fact]
    public async Task Nodes_in_neighbouring_rounds_reach_each_other_while_it_is_switched_on_rotated_and_switched_off()
    {
        await guest.RunAsync("new_network");
        var state = TunnelState.Off;
        (bool IsWanted, DateTimeOffset? Rotation)[] goals = [(true, null), (true, DateTimeOffset.UnixEpoch), (false, null)];

        foreach (var (isWanted, rotation) in goals)
        {
            while (state.Next(isWanted, rotation) is { } next)
            {
                await ApplyAsync(1, next);
                await PodsShouldReachEachOtherAsync();
                await SwitchAsync(next);
                await PodsShouldReachEachOtherAsync();
                state = next;
            }
        }

        var left = await guest.RunAsync("on node1 bash -c 'ip link; ip rule; iptables -t mangle -S; ls /etc/wireguard'");
        left.ShouldNotMatch("wg-pods|51871|masterplan-wg");
    }

    private async Task EncryptAsync()
    {
        await guest.RunAsync("new_network; capture wire switch ip");
        await SwitchAsync(TunnelState.On);
    }

    /// <summary>A new key changes the settings of both nodes.</summary>
    private async Task SwitchAsync(TunnelState state)
    {
        while (Array.FindIndex(Nodes, IsBehind) is >= 0 and var index)
            await ApplyAsync(Nodes[index], state);

        bool IsBehind(int node) => _reports.GetValueOrDefault(node)?.Applied != SettingsOf(state).Fact.Sha256;
    }

    private async Task ApplyAsync(int node, TunnelState state)
    {
        var digest = SettingsOf(state).Fact.Sha256;
        await WriteSettingsAsync(node, state);
        await guest.RunAsync($"on node{node} {Apply}");
        _reports[node] = await ReportAsync(node);
        _reports[node].Applied.ShouldBe(digest);
    }

    private Task<string> WriteSettingsAsync(int node, TunnelState state) =>
        guest.RunAsync(KernelGuest.Writing(SettingsOf(state).Content, $"/machines/node{node}/etc/{Path.GetFileName(TunnelFiles.SettingsPath)}"));

    private Activities.Nodes.Connections.NodeFile SettingsOf(TunnelState state) => TunnelFiles.Settings(Network, state,
        from report in _reports
        let address = $"192.0.2.{report.Key}"
        select new MeshNode(new("instance", $"node{report.Key}", "", address, ""), address, true, new("", report.Value.Keys, "")));

    private async Task<TunnelReport> ReportAsync(int node) =>
        TunnelReport.Parse(await guest.RunAsync($"on node{node} {TunnelFiles.Program} report")).ShouldNotBeNull();

    /// <summary>Each pod sends one packet, which must not be lost.</summary>
    private Task<string> PodsShouldReachEachOtherAsync() =>
        guest.RunAsync($"on pod1 {Ping} -W 60 10.244.2.2; on pod2 {Ping} -W 60 10.244.1.2");

    private async Task NothingShouldLeaveAsync()
    {
        (await guest.TryAsync($"on pod1 {Ping} -W 2 10.244.2.2")).Succeeded.ShouldBeFalse();
        (await guest.TryAsync($"on node1 {Ping} -W 2 10.244.2.2")).Succeeded.ShouldBeFalse();
        (await IsSecretCapturedAsync()).ShouldBeFalse();
    }

    private async Task<bool> IsSecretCapturedAsync() =>
        await guest.RunAsync($"finish_capture; grep -c '{Secret}' /tmp/capture || [[ $? == 1 ]]") != "0\n";

    private async Task<string[]> CapturedAsync(string filter) =>
        (await guest.RunAsync($"tcpdump -Z root -n -q -r /tmp/capture '{filter}' 2>/dev/null")).Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
