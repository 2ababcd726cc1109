using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Masterplan.Bench.Bootstrap;
using Masterplan.Bench.Reports;

namespace Masterplan.Bench.Drills;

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
    private static readonly Option<string> Lab = new("--lab") { Description = "The program that drives labs.", Required = true };
    private static readonly Option<int> Rounds = new("--rounds") { Description = "How often to measure both.", DefaultValueFactory = _ => 3 };

    public static Command Create()
    {
        var command = new Command("drill", "A drill beside a bare restore and start of an API server, and the host's memory.") { Name, Lab, Rounds, Report.Json };
        command.SetAction(async parsed =>
            Report.Write(await MeasureAsync(parsed.GetValue(Lab)!, parsed.GetValue(Name)!, parsed.GetValue(Rounds)), parsed.GetValue(Report.Json)));
        return command;
    }

    private static async Task<List<Dictionary<string, object>>> MeasureAsync(string lab, string name, int rounds)
    {
        await RunAsync(lab, "run", name, "backup", name);
        var backup = JsonNode.Parse((await RunAsync(lab, "run", name, "backup", name, "--list", "--json")).Lines[0])!;
        var range = (await RunAsync(lab, "kubectl", name, "get", "servicecidr", "kubernetes", "-o", "jsonpath={.spec.cidrs[0]}")).Lines[0];
        var (bare, drills, peak) = (new List<double>(), new List<double>(), 0.0);
        for (var round = 0; round < rounds; round++)
        {
            var (printed, _) = await RunAsync(lab, "ssh", $"{name}-master-1", "unshare", "--net", "sh", "-c", Bare, "sh", range);
            bare.Add(double.Parse(printed[^1], CultureInfo.InvariantCulture) / 1000);
            var (lines, memory) = await RunAsync(lab, "run", name, "backup", name, "--verify", "--json");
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

    /// <summary>The peak is that of the Masterplan that the lab starts, in MiB.</summary>
    private static async Task<(string[] Lines, double Peak)> RunAsync(string lab, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(lab, arguments) { RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEndAsync();
        var peak = 0.0;
        while (!output.IsCompleted)
        {
            peak = Math.Max(peak, PeakBelow(process.Id));
            await Task.WhenAny(output, Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System));
        }

        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? ((await output).Split('\n', StringSplitOptions.RemoveEmptyEntries), peak)
            : throw new InvalidOperationException($"'lab {string.Join(' ', arguments.Take(4))}' ended with {process.ExitCode}: {await output}");
    }

    private static double PeakBelow(int id)
    {
        try
        {
            if (File.ReadAllText($"/proc/{id}/comm").Trim() == "masterplan")
                return ProcessFacts.PeakMemory(id);
            var children = Directory.GetDirectories($"/proc/{id}/task")
                .SelectMany(task => File.ReadAllText($"{task}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries));
            return children.Select(child => PeakBelow(int.Parse(child, CultureInfo.InvariantCulture))).DefaultIfEmpty().Max();
        }
        catch (Exception exception) when (exception is IOException or InvalidOperationException)
        {
            // The process has just ended.
            return 0;
        }
    }
}
