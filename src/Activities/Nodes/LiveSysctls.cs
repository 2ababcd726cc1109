using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes;

internal sealed record SysctlDrift(string Key, string Wanted, string Actual);

/// <summary>The values in a node's running kernel, which can change while all files stay the same.</summary>
internal static class LiveSysctls
{
    private const string Root = "/proc/sys/";
    private const string Forwarding = "net.ipv4.ip_forward";
    private const string Interfaces = "net.ipv4.conf";

    /// <summary>In a key, a slash replaces the dot of an interface's name.</summary>
    private static readonly string[] PodForwarding =
        [$"{Interfaces}.cni0.forwarding", $"{Interfaces}.flannel/1.forwarding"];

    /// <summary>Compares with the files that the node has, even if they are not those of the spec. Null if nothing was read.</summary>
    public static async Task<IReadOnlyList<SysctlDrift>?> DriftAsync(
        INode node, CancellationToken cancellationToken)
    {
        var files = await node.RunAsync(
            new("cat", SettingsFiles.BaseSysctls, SettingsFiles.Sysctls), cancellationToken);
        var wanted = Parse(files.Output);
        var live = await ReadAsync(node, wanted.Keys.Union(PodForwarding), cancellationToken);
        var isRead = wanted.Count > 0 && live.Count > 0;
        var drift = Compare(wanted, live);
        return isRead || drift.Count > 0 ? drift : null;
    }

    /// <summary>Sets the values that differ, which needs no restart.</summary>
    public static async Task RestoreAsync(
        ClusterScope scope, INode node, NodeConfiguration desired, NodeChanges changes)
    {
        var own = desired.Settings.Sysctls;
        var wanted = Parse(SettingsFiles.BaseSysctlsText).Concat(own).ToDictionary();
        var drift = Compare(wanted, await ReadAsync(node, wanted.Keys.Union(PodForwarding), scope.CancellationToken));

        // A changed unit sets the user's values itself, after the inventory has recorded the earlier ones.
        var isUnitChanging = changes.Units.Any(unit => unit.Name == SettingsFiles.Unit);
        foreach (var (key, value, actual) in drift.Where(one => !isUnitChanging || !own.ContainsKey(one.Key)))
        {
            var change =
                Change.Of(Verbs.Write, Subjects.Sysctl, key, node.Name, cause: actual, detail: value);
            await scope.ChangeAsync([change], async () =>
            {
                await SetAsync(scope, node, key, value);
                if (key != Forwarding || isUnitChanging)
                    return;

                // A change of ip_forward resets values of the interfaces.
                foreach (var reset in own.Where(one => IsOfInterface(one.Key)))
                    await SetAsync(scope, node, reset.Key, reset.Value);
            });
        }
    }

    public static async Task SetAsync(ClusterScope scope, INode node, string key, string value)
    {
        var result = await node.RunAsync(
            new("sysctl", "-q", "-w", $"{key}={value}"), scope.CancellationToken);
        if (!result.Succeeded)
            scope.Warn(
                $"The sysctl {key} of node '{node.Name}' keeps its value until a reboot: "
                + $"{result.Error.Trim()}");
    }

    public static bool IsForwardingOfInterface(string key) =>
        IsOfInterface(key) && key.EndsWith(".forwarding", StringComparison.Ordinal);

    /// <summary>
    /// An interface copies the default when it is created, and keeps that value when the default changes
    /// back.
    /// </summary>
    public static async Task ResumeForwardingAsync(ClusterScope scope, INode node, NodeSettings settings)
    {
        var live = await ReadAsync(node, [Interfaces], scope.CancellationToken);
        var unset = live.Keys.Where(IsForwardingOfInterface).Except(settings.Sysctls.Keys);
        foreach (var key in unset.Where(key => live[key] == "0"))
            await SetAsync(scope, node, key, "1");
    }

    /// <summary>
    /// The kernel separates numbers with tabs, and keeps the last ones of a vector if only the first are set.
    /// </summary>
    internal static bool IsSame(string wanted, string actual)
    {
        var words = Words(wanted).ToList();
        return words.SequenceEqual(Words(actual).Take(words.Count));

        static IEnumerable<string> Words(string value) =>
            value.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries).Select(Canonical);
    }

    /// <summary>
    /// The kernel prints numbers as decimals, and sorts and joins the ranges of a list of ports.
    /// </summary>
    private static string Canonical(string word)
    {
        try
        {
            return word switch
            {
                ['0', 'x' or 'X', _, ..] => $"{Convert.ToUInt64(word, 16)}",
                ['0', _, ..] => $"{Convert.ToUInt64(word, 8)}",
                _ when word.AsSpan().IndexOfAny(',', '-') > 0 =>
                    string.Join(',', word.Split(',').SelectMany(Ports).Distinct().Order()),
                _ => word,
            };
        }
        catch (Exception exception)
            when (exception is FormatException or OverflowException or ArgumentException)
        {
            return word;
        }

        static IEnumerable<int> Ports(string range)
        {
            var ends = Array.ConvertAll(
                range.Split('-'), end => ushort.Parse(end, CultureInfo.InvariantCulture));
            return Enumerable.Range(ends[0], ends[^1] - ends[0] + 1);
        }
    }

    private static List<SysctlDrift> Compare(Dictionary<string, string> wanted, Dictionary<string, string> live)
    {
        // ip_forward sets the forwarding of every interface, but each can be switched off afterwards.
        if (live.GetValueOrDefault(Forwarding) == "1"
            && !wanted.ContainsKey($"{Interfaces}.default.forwarding"))
        {
            foreach (var key in PodForwarding)
                wanted.TryAdd(key, "1");
        }

        return
        [
            .. from one in wanted
               where live.ContainsKey(one.Key) && !IsSame(one.Value, live[one.Key])
               select new SysctlDrift(one.Key, one.Value, live[one.Key].Replace('\t', ' ')),
        ];
    }

    /// <summary>Leaves out keys that do not exist, and those that a node in a container cannot set.</summary>
    private static async Task<Dictionary<string, string>> ReadAsync(
        INode node, IEnumerable<string> keys, CancellationToken cancellationToken)
    {
        var paths = keys.Select(key => Root + SwapSeparators(key));
        var command = new NodeCommand(
            ["find", .. paths, "-type", "f", "-writable", "-exec", "grep", "-H", "^", "{}", "+"]);
        var found = await node.RunAsync(command, cancellationToken);

        var values = new Dictionary<string, string>();
        foreach (var line in found.Output.Split('\n'))
        {
            if (line.Split(':', 2) is [var path, var value] && path.StartsWith(Root, StringComparison.Ordinal))
                values.TryAdd(SwapSeparators(path[Root.Length..]), value);
        }

        return values;
    }

    private static Dictionary<string, string> Parse(string text)
    {
        var values = new Dictionary<string, string>();
        foreach (var line in text.Split('\n'))
        {
            if (line.Split('=', 2, StringSplitOptions.TrimEntries) is [var key, var value]
                && SettingsRules.IsSysctl(key, value))
                values[key] = value;
        }

        return values;
    }

    private static bool IsOfInterface(string key) =>
        key.StartsWith($"{Interfaces}.", StringComparison.Ordinal);

    private static string SwapSeparators(string name) =>
        string.Join('/', name.Split('.').Select(part => part.Replace('/', '.')));
}
