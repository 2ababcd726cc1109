using System.Collections.Concurrent;
using System.Diagnostics;
[assembly: AssemblyFixture(typeof(Masterplan.Rehearsals.Harness.PreparedClusters))]

namespace Masterplan.Rehearsals.Harness;

/// <summary>
/// A finished cluster that tests use one after the other, each from the same beginning.
/// It stays in its folder, because a rehearsal owns its addresses for as long as that exists.
/// </summary>
internal sealed class PreparedCluster
{
    private static readonly ConcurrentDictionary<(int Masters, int Workers), ConcurrentBag<PreparedCluster>> Free = new();
    private readonly (int Masters, int Workers) size;
    private readonly string root = Directory.CreateTempSubdirectory("masterplan-prepared-").FullName;

    private PreparedCluster((int Masters, int Workers) size)
    {
        this.size = size;
        PreparedClusters.Folders.Add(root);
    }

    /// <summary>Where a test works on it.</summary>
    public string Folder => Path.Combine(root, "live");

    public bool IsBuilt { get; private set; }

    private string Saved => Path.Combine(root, "saved");

    /// <summary>One that no other test uses now; where there is none, an empty folder to build it in.</summary>
    public static PreparedCluster Take(int masters, int workers)
    {
        if (Free.GetOrAdd((masters, workers), _ => []).TryTake(out var free))
            return free;
        var taken = new PreparedCluster((masters, workers));
        Directory.CreateDirectory(taken.Folder);
        return taken;
    }

    /// <summary>Keeps the folder's present state as the one that tests begin with.</summary>
    public void Save()
    {
        Copy(Folder, Saved);
        IsBuilt = true;
    }

    public void Return()
    {
        Delete(Folder);
        if (!IsBuilt)
            return;
        Copy(Saved, Folder);
        Free[size].Add(this);
    }

    private static void Delete(string folder)
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
    }

    private static void Copy(string from, string to)
    {
        using var copy = Process.Start("cp", ["-a", from, to]);
        copy.WaitForExit();
        copy.ExitCode.ShouldBe(0);
    }
}

/// <summary>Deletes their folders after the last test; the test runner ends a process that still deletes after ten seconds.</summary>
public sealed class PreparedClusters : IDisposable
{
    internal static readonly ConcurrentBag<string> Folders = [];

    public void Dispose()
    {
        foreach (var folder in Folders)
            Directory.Delete(folder, recursive: true);
    }
}
