using System.Globalization;
using Masterplan.Lab.Linux;

namespace Masterplan.Real.Watching;

/// <summary>etcd drops the writes that reach it while its leader hands over. No order of steps avoids that.</summary>
public static class Handovers
{
    /// <summary>Each lasts from `etcdctl move-leader` until the next command on that node, and excuses only etcd's own errors.</summary>
    public static IEnumerable<Gap> In(string sudoJournal)
    {
        var commands = sudoJournal.Split('\n').Where(line => line.Contains("COMMAND=", StringComparison.Ordinal)).ToList();
        return
            from pair in commands.Zip(commands.Skip(1))
            where pair.First.Contains(" move-leader ", StringComparison.Ordinal)
            select new Gap(TimeOf(pair.First), TimeOf(pair.Second), Route.Api) { Causes = ["etcdserver: ", "raft proposal dropped"] };
    }

    internal static async Task<Gap[]> ReadAsync(IEnumerable<LinuxNode> nodes)
    {
        var journals = await Task.WhenAll(nodes.Select(node => Tool.TryAsync(
            "journalctl", $"--directory={node.Root}/var/log/journal", "--identifier=sudo", "--output=short-iso-precise")));
        return [.. journals.SelectMany(journal => In(journal.Output))];
    }

    private static DateTimeOffset TimeOf(string line) => DateTimeOffset.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture);
}
