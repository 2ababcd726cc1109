using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Masterplan.Rehearsals.Harness;
using Masterplan.Simulator;

[assembly: AssemblyFixture(typeof(PreparedClusters))]

namespace Masterplan.Rehearsals.Harness;

/// <summary>The folders of a stage after a bootstrap, the time that it took, and the last seed that it used for ids.</summary>
internal sealed record PreparedCluster(string Folder, TimeSpan Age, int LastSeed)
{
    public void CopyTo(string folder) => ScratchFolder.Copy(Folder, folder);
}

/// <summary>
/// Builds each spec once for all processes that have the same folder in TEST_PREPARED.
/// Without that variable, the folder belongs to this process, and is deleted after the last test.
/// </summary>
public sealed class PreparedClusters : IDisposable
{
    private static readonly Lazy<DirectoryInfo> Own = new(() => Directory.CreateTempSubdirectory("masterplan-prepared-"));
    private static readonly ConcurrentDictionary<string, Lazy<Task<PreparedCluster>>> BySpec = new();

    private static string Root => Environment.GetEnvironmentVariable("TEST_PREPARED") ?? Own.Value.FullName;

    public void Dispose()
    {
        if (Own.IsValueCreated)
            Own.Value.Delete(recursive: true);
    }

    internal static Task<PreparedCluster> FindAsync(string spec, Func<string, Task<PreparedCluster>> prepare) =>
        BySpec.GetOrAdd(spec, _ => new(() => FindInAsync(Root, spec, prepare))).Value;

    /// <summary>A description appears only when its folder is complete. Processes that miss it each build their own folder.</summary>
    internal static async Task<PreparedCluster> FindInAsync(string root, string spec, Func<string, Task<PreparedCluster>> prepare)
    {
        var description = Path.Combine(root, $"{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(spec)))}.json");
        if (File.Exists(description))
            return JsonSerializer.Deserialize<PreparedCluster>(File.ReadAllText(description))!;

        var prepared = await prepare(Directory.CreateDirectory(Path.Combine(root, Path.GetRandomFileName())).FullName);
        var draft = $"{prepared.Folder}.draft";
        File.WriteAllText(draft, JsonSerializer.Serialize(prepared));
        File.Move(draft, description, overwrite: true);
        return prepared;
    }
}
