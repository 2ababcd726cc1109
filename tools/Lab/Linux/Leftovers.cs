namespace Masterplan.Lab.Linux;

/// <summary>Clears away what labs left whose process was killed.</summary>
internal static class Leftovers
{
    private static readonly string[] Programs = ["Masterplan.Lab", "Masterplan.Real"];

    public static async Task SweepAsync()
    {
        await using var fileLock = await FileLock.TakeAsync("/run/masterplan-lab.lock");
        foreach (var folder in LabFolder.Abandoned())
        {
            await Cgroup.EndAsync(folder.Name);
            await folder.DeleteAsync();
        }

        foreach (var (name, pid) in Cgroup.Roots.Append("/run/netns").SelectMany(Switch.In).ToList())
        {
            if (IsAlive(pid))
                continue;
            await Cgroup.EndAsync(name);
            await Tool.TryAsync("ip", "netns", "delete", name);
        }
    }

    /// <summary>Whether a lab's process runs, and not another one that has got its number.</summary>
    public static bool IsAlive(int pid)
    {
        try
        {
            if (File.ReadAllText($"/proc/{pid}/cmdline") is { Length: > 0 } command)
                return Programs.Any(program => command.Contains(program, StringComparison.Ordinal));

            // A lab has no command line during an exec. Zombies and the kernel's threads never have one.
            var status = File.ReadAllLines($"/proc/{pid}/status");
            return !status.Contains("State:\tZ (zombie)") && !status.Contains("PPid:\t2");
        }
        catch (IOException)
        {
            return false;
        }
    }
}
