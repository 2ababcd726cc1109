using System.Diagnostics;
using System.Globalization;

namespace Masterplan.Lab.Linux;

/// <summary>
/// The control groups that a lab's processes are in: what ends a node, or a lab that was killed, with everything that it runs.
/// </summary>
internal static class Cgroup
{
    /// <summary>Whether this machine has version 2 alone.</summary>
    public static readonly bool IsUnified = File.Exists("/sys/fs/cgroup/cgroup.controllers");

    /// <summary>The hierarchies: one, or version 1's of each kind.</summary>
    public static readonly IReadOnlyList<string> Roots = IsUnified
        ? ["/sys/fs/cgroup"]
        : [.. Directory.GetDirectories("/sys/fs/cgroup").Order(StringComparer.Ordinal)];

    /// <summary>
    /// In version 2, a group has only the controllers that each group above it passes on. Nodes pass them on to their pods.
    /// </summary>
    private const string PassOn =
        "for c in $(cat ../cgroup.controllers 2>/dev/null); do for f in .. .; do echo +$c > $f/cgroup.subtree_control; done; done; true";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Starts a program in a group of a lab, in every hierarchy.</summary>
    public static Process Start(
        string lab, string group, IEnumerable<string> argv, IReadOnlyDictionary<string, string>? environment = null, bool pipes = true)
    {
        // In version 1's cpuset, a group takes no process before it has processors and memory.
        var enter = string.Concat(Roots.Select(root =>
            $"(cd {root} && mkdir -p {lab}/{group} && (cd {lab} && {PassOn}) "
                + "&& { [ ! -e cpuset.mems ] || for f in cpuset.cpus cpuset.mems; "
                + $"do cat $f > {lab}/$f; cat $f > {lab}/{group}/$f; done; }} "
                + $"&& echo $$ > {lab}/{group}/cgroup.procs) && "));
        // Once inside, it is ended with the lab; if the lab was killed meanwhile, nobody would find it there.
        return Tool.Start("/bin/sh", ["-c", $"{enter}kill -0 {Environment.ProcessId} && exec \"$@\"", "sh", .. argv], environment, pipes);
    }

    /// <summary>A prefix of the command that a group starts with. /proc/meminfo still shows the whole machine.</summary>
    public static string[] LimitingMemory(string lab, string group, long bytes)
    {
        var file = IsUnified ? $"{lab}/{group}/memory.max" : $"memory/{lab}/{group}/memory.limit_in_bytes";
        return ["/bin/sh", "-c", $"echo {bytes} > /sys/fs/cgroup/{file}; exec \"$@\"", "sh"];
    }

    public static Task PauseAsync(string lab, string group, bool isPaused) => IsUnified
        ? File.WriteAllTextAsync($"/sys/fs/cgroup/{lab}/{group}/cgroup.freeze", isPaused ? "1" : "0")
        : File.WriteAllTextAsync($"/sys/fs/cgroup/freezer/{lab}/{group}/freezer.state", isPaused ? "FROZEN" : "THAWED");

    /// <summary>Kills everything in a lab's groups, or in one of them, and removes them.</summary>
    /// <exception cref="LabException">Something in them could not be killed.</exception>
    public static async Task EndAsync(string lab, string group = "")
    {
        foreach (var top in Roots.Select(root => Path.Combine(root, lab, group)))
        {
            // A process that is on its way out is listed no more, and keeps its group a little longer.
            var started = TimeProvider.System.GetTimestamp();
            while (Directory.Exists(top) && !await TryEndAsync(top))
            {
                Thaw(Path.Combine("/sys/fs/cgroup/freezer", lab, group));
                if (TimeProvider.System.GetElapsedTime(started) > Patience)
                    throw new LabException(
                        $"The control group '{top}' could not be removed; look for processes in its cgroup.procs that cannot be killed.");
                await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System);
            }
        }
    }

    /// <summary>With version 1 of control groups, runc briefly freezes a new container, and a frozen process cannot die.</summary>
    private static void Thaw(string top)
    {
        try
        {
            foreach (var state in Directory.GetFiles(top, "freezer.state", SearchOption.AllDirectories))
                File.WriteAllText(state, "THAWED");
        }
        catch (IOException)
        {
            // There is no such freezer, or the group has just gone.
        }
    }

    private static async Task<bool> TryEndAsync(string top)
    {
        try
        {
            if (Processes(top).ToList() is { Count: > 0 } left)
            {
                await Tool.TryAsync("kill", ["-9", .. left]);
                return false;
            }

            var deepestFirst = Directory.GetDirectories(top, "*", SearchOption.AllDirectories).OrderByDescending(path => path.Length);
            foreach (var folder in deepestFirst.Append(top))
                Directory.Delete(folder);
            return true;
        }
        catch (IOException)
        {
            // Not empty yet, or gone at the same moment.
            return false;
        }
    }

    /// <summary>The memory of a node's processes in bytes, each page shared out among those that map it.</summary>
    public static long Memory(string lab, string node) =>
        ProcessesOf(lab, node)
            .Select(pid => Lines($"/proc/{pid}/smaps_rollup").FirstOrDefault(line => line.StartsWith("Pss:", StringComparison.Ordinal)))
            .OfType<string>()
            .Sum(line => long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) * 1024);

    /// <summary>Empty while the node is off. A listing starts again if one of the node's groups goes meanwhile.</summary>
    public static IReadOnlyList<int> ProcessesOf(string lab, string node)
    {
        var top = Path.Combine(Roots[0], lab, node);
        while (Directory.Exists(top))
        {
            try
            {
                return [.. Processes(top).Select(int.Parse)];
            }
            catch (IOException)
            {
            }
        }

        return [];
    }

    private static IEnumerable<string> Processes(string top) =>
        Directory.GetFiles(top, "cgroup.procs", SearchOption.AllDirectories).SelectMany(Lines);

    private static string[] Lines(string file)
    {
        try
        {
            return File.ReadAllLines(file);
        }
        catch (IOException)
        {
            // The group went at the same moment.
            return [];
        }
    }
}
