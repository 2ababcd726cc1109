using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Labs;

/// <summary><c>drill</c>: a drill on a running lab with real Kubernetes, in turns with the bare programs on its first master.</summary>
internal static class DrillBench
{
    /// <summary>Prints the milliseconds from the start of etcdutl until the API server is ready.</summary>
    private const string Bare = """
        set -e
        pki=/etc/kubernetes/pki
        api=/proc/$(pgrep -o -x kube-apiserver)/exe
        cd "$(mktemp -d /var/tmp/bare.XXXXXX)"
        trap 'kill -9 $started; wait; rm -rf "$PWD"' EXIT
        nsenter -t 1 -n /opt/bin/etcdctl --endpoints=https://127.0.0.1:12379 --cacert=$pki/etcd/ca.crt \
            --cert=$pki/etcd/healthcheck-client.crt --key=$pki/etcd/healthcheck-client.key snapshot save snapshot >log 2>&1
        ip link set lo up
        began=$(date +%s%N)
        /opt/bin/etcdutl snapshot restore snapshot --data-dir=data >log 2>&1
        /opt/bin/etcd --data-dir=data >log 2>&1 &
        started=$!
        $api --etcd-servers=http://127.0.0.1:2379 --advertise-address=192.0.2.1 --service-cluster-ip-range="$1" --authorization-mode=Node,RBAC \
            --tls-cert-file=$pki/apiserver.crt --tls-private-key-file=$pki/apiserver.key --service-account-issuer=https://bare \
            --service-account-key-file=$pki/sa.pub --service-account-signing-key-file=$pki/sa.key \
            --encryption-provider-config=/etc/kubernetes/encryption.yaml \
            --disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook >log 2>&1 &
        started="$started $!"
        until curl -fsk -o /dev/null https://127.0.0.1:6443/readyz; do kill -0 $!; sleep 0.25; done
        echo $((($(date +%s%N) - began) / 1000000))
        """;

    private static readonly Argument<string> Name = new("lab") { Description = "The name of a running lab." };
    private static readonly Option<int> Rounds = new("--rounds") { Description = "How often to measure both.", DefaultValueFactory = _ => 3 };

    public static Command Create()
    {
        var command = new Command("drill", "A drill beside a bare restore and start of an API server, and the host's memory.") { Name, LabProgram.Option, Rounds, Report.Json };
        command.SetAction(async parsed =>
            Report.Write(await MeasureAsync(new(parsed.GetValue(LabProgram.Option)!), parsed.GetValue(Name)!, parsed.GetValue(Rounds)), parsed.GetValue(Report.Json)));
        return command;
    }

    private static async Task<List<Dictionary<string, object>>> MeasureAsync(LabProgram lab, string name, int rounds)
    {
        await lab.RunAsync("run", name, "backup", name);
        var backup = JsonNode.Parse((await lab.RunAsync("run", name, "backup", name, "--list", "--json")).Lines[0])!;
        var range = (await lab.RunAsync("kubectl", name, "get", "servicecidr", "kubernetes", "-o", "jsonpath={.spec.cidrs[0]}")).Lines[0];
        var (bare, drills, peak) = (new List<double>(), new List<double>(), 0.0);
        for (var round = 0; round < rounds; round++)
        {
            var (printed, _) = await lab.RunAsync("ssh", $"{name}-master-1", "unshare", "--net", "sh", "-c", Bare, "sh", range);
            bare.Add(double.Parse(printed[^1], CultureInfo.InvariantCulture) / 1000);
            var (lines, memory) = await lab.RunAsync("run", name, "backup", name, "--verify", "--json");
            drills.Add((double)JsonNode.Parse(lines[^1])!["report"]!["seconds"]!);
            peak = Math.Max(peak, memory);
        }

        return
        [
            Report.Figure("backup", backup["snapshots"]!.AsArray().Sum(snapshot => (long)snapshot!["size"]!) / 1e6, "MB"),
            Report.Figure("bare restore and start, median", Median(bare), "s"),
            Report.Figure("drill, median", Median(drills), "s"),
            Report.Figure("drill over bare", Median(drills) / Median(bare), "times"),
            Report.Figure("host's peak memory", peak, "MiB"),
        ];
    }

    private static double Median(List<double> figures) => figures.Order().ElementAt(figures.Count / 2);
}
