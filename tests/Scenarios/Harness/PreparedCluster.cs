using System.Collections.Concurrent;
using Masterplan.Rehearsals.Harness;

[assembly: AssemblyFixture(typeof(PreparedClusters))]

namespace Masterplan.Rehearsals.Harness;

/// <summary>The folders of a stage after a bootstrap, the time that it took, and the last seed that it used for ids.</summary>
internal sealed record PreparedCluster(string Folder, TimeSpan Age, int LastSeed)
{
    public static void Copy(string from, string to)
    {
        foreach (var entry in new DirectoryInfo(from).EnumerateFileSystemInfos())
        {
            var target = Path.Combine(to, entry.Name);
            if (entry.LinkTarget is { } link)
                File.CreateSymbolicLink(target, link);
            else if (entry is FileInfo file)
                file.CopyTo(target);
            else
                Copy(entry.FullName, Directory.CreateDirectory(target, entry.UnixFileMode).FullName);
        }
    }

    public void CopyTo(string folder) => Copy(Folder, folder);
}

/// <summary>Builds each spec once for all tests of this process, and deletes the folders after the last test.</summary>
public sealed class PreparedClusters : IDisposable
{
    private static readonly Lazy<DirectoryInfo> Root = new(() => Directory.CreateTempSubdirectory("masterplan-prepared-"));
    private static readonly ConcurrentDictionary<string, Lazy<Task<PreparedCluster>>> BySpec = new();

    public void Dispose()
    {
        if (Root.IsValueCreated)
            Root.Value.Delete(recursive: true);
    }

    internal static Task<PreparedCluster> FindAsync(string spec, Func<string, Task<PreparedCluster>> prepare) =>
        BySpec.GetOrAdd(spec, _ => new(() => prepare(NewFolder()))).Value;

    private static string NewFolder() => Root.Value.CreateSubdirectory(Path.GetRandomFileName()).FullName;
}
