using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud;

/// <summary>The folders that must outlive a container. A cluster whose keys are discarded still runs, but nobody can manage it.</summary>
internal sealed partial record RequiredVolumes(IReadOnlyList<string> Folders)
{
    private const string MountTable = "/proc/self/mountinfo";

    public void RefuseIfMissing(IClouds clouds, string cluster)
    {
        if (Folders.Count == 0 || clouds.IsRehearsal)
            return;

        var faults = FaultsIn(File.ReadAllLines(MountTable));
        if (faults.Count > 0)
            throw new ConfigurationException($"The container that would build cluster '{cluster}'", faults);
    }

    public List<ConfigurationFault> FaultsIn(IEnumerable<string> mountTable)
    {
        var mounts = mountTable.Select(Mount.Parse).ToList();
        List<ConfigurationFault> faults = [];
        foreach (var folder in Folders)
        {
            // A later mount covers an earlier one.
            var mount = mounts.Where(one => one.Contains(folder)).OrderBy(one => one.Point.Length).LastOrDefault();
            var reason = WhyNotPersistent(mount);
            if (reason is not null)
                faults.Add(new(folder, $"{reason}, so the cluster's keys would be lost with the container. Mount a named volume there."));
        }

        return faults;
    }

    private static string? WhyNotPersistent(Mount? mount)
    {
        if (mount is null || mount.Point == "/")
            return "It is not on a volume";
        // Kubernetes and Docker mount their secrets in this way.
        if (mount.IsReadOnly)
            return null;
        if (mount.FileSystem is "tmpfs" or "ramfs")
            return "It is in memory";
        if (mount.Source.Contains("/kubernetes.io~empty-dir/", StringComparison.Ordinal))
            return "It is an emptyDir volume";

        return AnonymousVolume().IsMatch(mount.Source) ? "It is an anonymous volume" : null;
    }

    [GeneratedRegex("/[0-9a-f]{64}/_data$", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex AnonymousVolume();

    private sealed record Mount(string Source, string Point, bool IsReadOnly, string FileSystem)
    {
        /// <summary>The format is that of proc_pid_mountinfo(5).</summary>
        public static Mount Parse(string line)
        {
            var fields = line.Split(' ');
            var point = fields[4].Replace(@"\040", " ", StringComparison.Ordinal);
            var fileSystem = fields[Array.IndexOf(fields, "-") + 1];
            return new(fields[3], point, fields[5].Split(',')[0] == "ro", fileSystem);
        }

        public bool Contains(string folder) => $"{folder}/".StartsWith($"{Point.TrimEnd('/')}/", StringComparison.Ordinal);
    }
}
