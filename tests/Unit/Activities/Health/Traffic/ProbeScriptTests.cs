using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Tests.Nodes.Programs;

namespace Masterplan.Activities.Tests.Health.Traffic;

/// <summary>Runs the real probe.sh among programs that only print what the real ones do, so nothing is sent.</summary>
public sealed class ProbeScriptTests : IDisposable
{
    private const string Refused = "echo 'socat[7] E connect(5, AF=2 10.0.0.2:9, 16): Connection refused' >&2; exit 1";

    /// <summary>For each program, its answer to the control, and to any test on a sound network.</summary>
    private static readonly Dictionary<string, (string Control, string Test)> Sound = new()
    {
        ["socat"] = (Refused, "exit 0"),
        ["ping"] = ("echo '1 packets transmitted, 1 received'", "exit 0"),
        ["curl"] = ("echo 'curl: (7) Failed to connect to 127.0.0.1 port 9' >&2; exit 7", "exit 0"),
        ["dig"] = ("echo ';; no servers could be reached'; exit 9", "echo 'status: NOERROR ANSWER SECTION'"),
    };

    private static readonly string[] Kinds =
    [
        PathKinds.Node, PathKinds.Pod, PathKinds.FullSize, PathKinds.Webhook, PathKinds.Service, PathKinds.NewEndpoint,
        PathKinds.Dns, PathKinds.DnsServer, PathKinds.Ingress,
    ];

    private readonly FakePrograms _node = new("timeout", "grep", "awk", "sed");

    public ProbeScriptTests()
    {
        _node.Write("ip", "echo '1: lo: <UP> mtu 1450 qdisc'");
        _node.Write("nsenter", "shift; exec \"$@\"");
        foreach (var (program, answers) in Sound)
            Answer(program, answers.Test);
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Every_path_of_a_sound_node_works() =>
        (await ProbeAsync(Kinds)).Paths.ShouldAllBe(one => one.Path.Result == TrafficPath.Works);

    [Theory]
    [InlineData("socat", null, "pod webhook service new-endpoint")]
    [InlineData("socat", "exit 0", "pod webhook service new-endpoint")]
    [InlineData("socat", "exit 1", "pod webhook service new-endpoint")]
    [InlineData("ping", null, "pod full-size")]
    [InlineData("ping", "echo 'ping: socket: Operation not permitted'; exit 2", "pod full-size")]
    [InlineData("curl", null, "node ingress")]
    [InlineData("curl", "echo 'curl: (1) Protocol https not supported'; exit 1", "node ingress")]
    [InlineData("dig", null, "dns dns-server")]
    [InlineData("dig", "exit 9", "dns dns-server")]
    [InlineData("ip", null, "full-size")]
    [InlineData("timeout", null, "node pod full-size webhook service new-endpoint dns dns-server ingress")]
    public async Task A_program_that_fails_its_control_is_named_and_accuses_nothing(string program, string? broken, string untested)
    {
        _node.Write(program, broken);

        var answer = await ProbeAsync(Kinds);

        var others = answer.Paths.Select(one => one.Path).Where(path => path.Result != TrafficPath.Works).ToList();
        string.Join(' ', others.Select(path => path.Kind)).ShouldBe(untested);
        others.ShouldAllBe(path => path.IsUntestable && path.Fault!.Program == program && path.Fault.Error == null == (broken == null));
        answer.Network.LacksKubeProxy.ShouldBe(program != "socat" && program != "timeout");
        answer.Network.Routes.ShouldBe(program is "ip" or "timeout" ? null : 1);
    }

    [Theory]
    [InlineData("nsenter")]
    [InlineData("grep")]
    [InlineData("ip")]
    public async Task A_pod_that_cannot_be_entered_is_not_replaced_by_the_node(string program)
    {
        _node.Write(program, "exit 1");

        var answer = await ProbeAsync([PathKinds.Pod, PathKinds.FullSize, PathKinds.Api, PathKinds.Dns], pod: "1234");

        answer.Paths.ShouldAllBe(one => one.Path.Fault!.Program == program);
    }

    [Theory]
    [InlineData("webhook", "socat", Refused, "works")]
    [InlineData("node-pod-udp", "socat", Refused, "works")]
    [InlineData("node-pod-udp", "socat", "exit 0", "fails no answer")]
    [InlineData("node-dns-tcp", "dig", "case \"$*\" in *+tcp*) exit 9 ;; esac; echo 'status: NOERROR ANSWER SECTION'", "fails no answer")]
    [InlineData("service", "socat", Refused, "fails Connection refused")]
    [InlineData("webhook", "socat", "echo 'E connecting to AF=2 10.0.0.2:9: Connection timed out'; exit 1", "fails Connection timed out")]
    [InlineData("webhook", "socat", "exit 124", "not tested")]
    [InlineData("webhook", "socat", "echo 'E connect(5): No route to host'; exit 1", "fails No route to host")]
    [InlineData("webhook", "socat", "echo 'E socket(2, 1, 6): Too many open files'; exit 1", "not tested")]
    [InlineData("webhook", "socat", "echo 'nsenter: reassociate: Operation not permitted'; exit 1", "not tested")]
    [InlineData("pod", "ping", "exit 1", "fails no answer")]
    [InlineData("pod", "ping", "echo 'ping: connect: Network is unreachable'; exit 2", "fails Network is unreachable")]
    [InlineData("pod", "ping", "kill -SEGV $$", "not tested")]
    [InlineData("node", "curl", "echo 'curl: (28) Connection timed out'; exit 28", "works")]
    [InlineData("real-pod", "ping", "exit 1", "fails no answer")]
    [InlineData("each-dns", "dig", "exit 9", "fails no answer")]
    [InlineData("node", "curl", "exit 35", "works")]
    [InlineData("ingress", "curl", "exit 52", "fails no answer")]
    [InlineData("ingress", "curl", "echo 'curl: (27) Out of memory'; exit 27", "not tested")]
    [InlineData("dns", "dig", "exit 9", "fails no answer")]
    [InlineData("dns", "dig", "echo 'status: NXDOMAIN'", "fails no address, status NXDOMAIN")]
    [InlineData("dns", "dig", "echo 'dig: internal error'; exit 10", "not tested")]
    [InlineData("dns", "dig", "exit 0", "not tested")]
    [InlineData("route", "curl", "echo 'OK 200'", "works")]
    [InlineData("route", "curl", "echo '404 page not found'; echo ' 404'", "fails status 404")]
    [InlineData("route", "curl", "echo 'Welcome 200'", "fails another page answers")]
    [InlineData("ingress-address", "curl", "exit 0", "works")]
    [InlineData("ingress-address", "curl", "echo 'tlsv1 unrecognized name'; exit 35", "works")]
    [InlineData("ingress-address", "curl", "echo 'unexpected eof'; exit 35", "fails no answer")]
    [InlineData("load-balancer", "socat", Refused, "fails Connection refused")]
    public async Task Only_an_error_of_the_network_is_a_failure(string kind, string program, string test, string result)
    {
        Answer(program, test);

        var path = (await ProbeAsync([kind])).Paths.ShouldHaveSingleItem().Path;

        (path.IsUntestable ? path.Result : $"{path.Result} {path.Detail}".TrimEnd()).ShouldBe(result);
        path.Fault.ShouldBeNull();
    }

    [Theory]
    [InlineData("nameserver 10.0.0.53", "NOERROR", "NOERROR", "works")]
    [InlineData("# a note\nsearch a\nnameserver 10.0.0.53\nnameserver 10.0.0.54", "NOERROR", "SERVFAIL", "fails")]
    [InlineData("nameserver 10.0.0.53", "NXDOMAIN", null, "fails")]
    [InlineData("nameserver 10.0.0.53", "NOERROR", "NXDOMAIN", "works")]
    [InlineData("nameserver 10.0.0.53", "NOERROR", "REFUSED", "works")]
    [InlineData("nameserver 10.0.0.53", null, null, "not tested")]
    [InlineData("nameserver 10.0.0.53", "SERVFAIL", "SERVFAIL", "not tested")]
    [InlineData("nameserver 10.0.0.53", "REFUSED", null, "not tested")]
    [InlineData("search a", "NOERROR", null, "not tested")]
    public async Task CoreDNS_must_resolve_outside_names_only_if_its_node_does(string file, string? ofNode, string? ofPod, string result)
    {
        Answer("dig", $"case \"$*\" in *@10.0.0.53*) {Reply(ofNode)} ;; *@10.0.0.2*) {Reply(ofPod)} ;; esac");
        var resolvers = Path.GetTempFileName();
        await File.WriteAllTextAsync(resolvers, $"{file}\n", TestContext.Current.CancellationToken);

        var answer = await ProbeAsync([UsageKinds.OutsideName], address: $"10.0.0.2:{resolvers}");
        File.Delete(resolvers);

        var path = answer.Paths.ShouldHaveSingleItem().Path;
        (path.Result, path.IsUnknown).ShouldBe((result, false));

        static string Reply(string? status) => status is null ? "exit 9" : $"echo 'status: {status}'";
    }

    [Theory]
    [InlineData("FAILED", "fails")]
    [InlineData("lladdr 02:00:00:00:00:01 PERMANENT", "fails")]
    [InlineData("lladdr 02:00:00:00:00:01 REACHABLE", "not tested")]
    [InlineData("", "not tested")]
    public async Task A_pod_that_answers_no_ping_is_cut_off_only_if_it_answers_no_ARP(string entry, string result)
    {
        Answer("ping", "exit 1");
        _node.Write("ip", $"case \"$*\" in *neighbour*) echo '10.0.0.2 dev cni0 {entry}' ;; *) echo '1: lo: <UP> mtu 1450 qdisc' ;; esac");

        var path = (await ProbeAsync([PathKinds.OwnPod])).Paths.ShouldHaveSingleItem().Path;

        (path.Result, path.IsUnknown).ShouldBe((result, false));
    }

    [Theory]
    [InlineData("", "works", "")]
    [InlineData("udp 17 29 src=10.0.0.3 dst=10.0.0.2 sport=10001 dport=9 [UNREPLIED] src=10.0.0.2 dst=10.0.0.1 sport=9 dport=10001",
        "fails", "the source becomes 10.0.0.1")]
    public async Task A_packet_between_pods_must_keep_its_source_address(string entry, string result, string detail)
    {
        _node.Write("conntrack", $"case $1 in -C) echo 12 ;; *) echo '{entry}'; echo 'flow entries have been shown.' >&2 ;; esac");
        _node.Write("grep", "case \"$*\" in *Na*) echo /proc/self/status ;; *cgroup*) echo /proc/1/cgroup ;; *) exec /bin/grep \"$@\" ;; esac");
        _node.Write("iptables-save", """
            echo '*nat'
            echo "[$$:0] -A POSTROUTING -o flannel.1 -j MASQUERADE"
            echo "[$$:0] -A POSTROUTING -s 10.0.0.0/16 ! -d 10.0.0.0/16 -j MASQUERADE --random-fully"
            echo "[$$:0] -A FLANNEL-POSTRTG -s 10.0.0.0/16 -j MASQUERADE"
            """);

        var answer = await ProbeAsync(["pod-source"], pod: "1234");

        var path = answer.Paths.ShouldHaveSingleItem().Path;
        (path.Result, path.Detail).ShouldBe((result, detail));
        answer.Network.DroppingRules.ShouldBe(result == "fails" ? ["nat POSTROUTING -o flannel.1 -j MASQUERADE"] : []);
    }

    [Fact]
    public async Task Routes_that_reject_a_failing_address_and_a_lack_of_source_ports_are_evidence()
    {
        Answer("socat", "echo 'E connect(5, AF=2 10.0.0.2:443, 16): Cannot assign requested address'; exit 1");
        _node.Write("ip", """
            case "$*" in
                *'match 10.0.0.2') echo 'default via 10.0.0.1'; echo 'blackhole 10.0.0.0/29 proto bird' ;;
                *) echo '1: lo: <UP> mtu 1450 qdisc' ;;
            esac
            """);

        var network = (await ProbeAsync([PathKinds.Service])).Network;

        network.RejectingRoutes.ShouldBe(["blackhole 10.0.0.0/29"]);
        network.LacksSourcePorts.ShouldBeTrue();
    }

    private void Answer(string program, string test) =>
        _node.Write(program, $"case \"$*\" in *127.0.0.1*) {Sound[program].Control} ;; *) {test} ;; esac");

    private async Task<ProbeAnswer> ProbeAsync(string[] kinds, string pod = "", string address = "10.0.0.2")
    {
        var tests = kinds.Select(kind => new TrafficTest("a", "b", kind, address)).ToList();
        string[] command = ["bash", "-s", "traffic-probe", "10.0.0.1", pod, "10.0.0.3", "name", .. tests.Select(test => test.Argument)];
        return new(tests, await _node.RunAsync(new(command, TrafficProbe.Script)));
    }
}
