using System.Text.RegularExpressions;

namespace Masterplan.Activities.Nodes;

internal sealed record ListeningPort(int Port, string Holder)
{
    private static readonly Regex FirstUser = new("""^users:\(\("(?<name>.*?)",pid=(?<pid>\d+)""");

    /// <summary>The holder for people, as in "socat (pid 4711)".</summary>
    internal string Process => FirstUser.Match(Holder) is { Success: true, Groups: var user }
        ? $"{ErrorLines.Clean(user["name"].Value)} (pid {user["pid"].Value})"
        : Holder;

    /// <summary>Reads the output of `ss -Hltnp`.</summary>
    public static ListeningPort? Find(string ssOutput, IReadOnlyList<int> ports) => FindAll(ssOutput, ports).FirstOrDefault();

    internal static IEnumerable<ListeningPort> FindAll(string ssOutput, IReadOnlyList<int> ports)
    {
        foreach (var line in ssOutput.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            // The name of a process may contain spaces.
            var columns = line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (columns.Length >= 4 && int.TryParse(columns[3][(columns[3].LastIndexOf(':') + 1)..], out var port) && ports.Contains(port))
                yield return new(port, columns.Length > 5 ? columns[5] : "a process that ss does not name");
        }
    }
}
