using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Monitoring.Support;

namespace Masterplan.Operations.Monitoring.Nodes;

/// <summary><c>until</c> is the time of the last line. As <c>after</c> of the next request, it selects the newer lines.</summary>
internal sealed record LogPage(IReadOnlyList<LogLine> Lines, DateTimeOffset? Until, string? Notice);

internal sealed record LogLine(DateTimeOffset At, string Text);

/// <summary>Reads the journal or a static pod's log over SSH, so it needs no API server.</summary>
internal sealed partial class LogReader(ClusterScope scope, PlannedNode planned)
{
    private const int LastLines = 200;
    private const int MostLines = 10_000;

    private string[] Pods => planned.Role == NodeRole.Master
        ? [StaticPods.Etcd, StaticPods.ApiServer, StaticPods.ControllerManager, StaticPods.Scheduler, StaticPods.KubeProxy]
        : [StaticPods.Haproxy, StaticPods.KubeProxy];

    public IEnumerable<string> Choices =>
        NodeLogs.Units(scope.Plan, planned.Role).Select(unit => unit.Replace(".service", "", StringComparison.Ordinal)).Concat(Pods);

    /// <summary>Without a unit, it reads the whole journal.</summary>
    public async Task<LogPage> ReadAsync(string? unit, DateTimeOffset? after)
    {
        if (unit is not null && !UnitName().IsMatch(unit))
            throw Unknown(unit);

        var (since, count) = (after ?? DateTimeOffset.UnixEpoch, after is null ? LastLines : MostLines);
        await using var node = await scope.OpenAsync(planned.Name);
        var found = Pods.Contains(unit) ? await OfPodAsync(node, unit!, since, count) : await OfUnitAsync(node, unit, since, count);
        if (found.Count == 0 && unit is not null && !Choices.Contains(unit.Split('.')[0])
            && await OfUnitAsync(node, unit, DateTimeOffset.UnixEpoch, 1) is [])
            throw Unknown(unit);

        var redactor = new Lazy<Redactor>(() => new(scope.Service<KnownSecrets>().Of(scope.Cluster)));
        var lines = found.Where(line => line.At > since).OrderBy(line => line.At).TakeLast(count)
            .Select(line => line with { Text = redactor.Value.Clean(line.Text) })
            .ToList();
        return new(lines, lines.LastOrDefault()?.At ?? after, NoticeOf(found.Count, after));
    }

    /// <summary>A line without a time continues the one before it.</summary>
    internal static List<LogLine> Parse(string output)
    {
        var lines = new List<LogLine>();
        foreach (var text in output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var stamp = Stamp().Match(text).Value;
            if (DateTimeOffset.TryParse(stamp, CultureInfo.InvariantCulture, out var at))
                lines.Add(new(at, text[stamp.Length..]));
            else if (lines.Count > 0)
                lines[^1] = lines[^1] with { Text = $"{lines[^1].Text}\n{text}" };
        }

        return lines;
    }

    private string? NoticeOf(int count, DateTimeOffset? after)
    {
        if (scope.Service<IClouds>().IsRehearsal)
            return "This is a rehearsal. It logs the starts and faults of simulated programs, but not what real ones would print.";
        if (count == 0 && after is null)
            return "Nothing is logged yet. If a static pod does not start, the log of the kubelet says why.";
        return count >= MostLines ? $"One request reads at most {MostLines} lines, so some are left out." : null;
    }

    private async Task<List<LogLine>> OfUnitAsync(INode node, string? unit, DateTimeOffset since, int count)
    {
        string[] filter = unit is null ? [] : ["-u", unit];
        string[] start = since == DateTimeOffset.UnixEpoch ? [] : ["--since", $"@{since.ToUnixTimeSeconds()}"];
        string[] command = ["journalctl", "-q", "--utc", "-o", "short-iso-precise", "-n", $"{count}", .. start, .. filter];
        return Parse(await node.MustRunAsync(scope.CancellationToken, command)).FindAll(line => !OwnTrace().IsMatch(line.Text));
    }

    /// <summary>The kubelet's files include crashed containers, and need no containerd. A line is: time, stream, tag, text.</summary>
    private async Task<List<LogLine>> OfPodAsync(INode node, string pod, DateTimeOffset since, int count)
    {
        const string Script = """
            find /var/log/pods -type f -path "*/kube-system_$1_*" ! -name '*.gz' ! -name '*.tmp' \
              -exec awk -v since="$2" '$1 >= since' {} + | LC_ALL=C sort -s -k1,1 | tail -n "$3" | cut -d ' ' -f 1,4-
            """;
        string[] command = ["sh", "-c", Script, "pod-logs", $"{pod}-{node.Name}", $"{since.UtcDateTime:s}", $"{count}"];
        return Parse(await node.MustRunAsync(scope.CancellationToken, command));
    }

    private ConfigurationException Unknown(string unit) =>
        new($"The logs of node '{planned.Name}'", "unit", $"The node has no '{unit}'. Try one of: {string.Join(", ", Choices)}.");

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9@:._-]{0,200}\z")]
    private static partial Regex UnitName();

    /// <summary>Each reading leaves these lines.</summary>
    [GeneratedRegex(@"\A\S+ sudo\[[0-9]+\]: (pam_\w+\(sudo:session\)|.* journalctl -q --utc )")]
    private static partial Regex OwnTrace();

    [GeneratedRegex(@"\A[0-9]{4}-[0-9-]{5}T\S+ ?")]
    private static partial Regex Stamp();
}
