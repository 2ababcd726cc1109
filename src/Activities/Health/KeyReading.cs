using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

/// <summary>A master, with the files of keys in which it differs from Masterplan's state and the others.</summary>
internal sealed record KeyReading(string Master, Observed<IReadOnlyList<string>> Damaged)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(25);

    private static readonly string[] Paths =
        [.. SharedKeys.Paths, MachineFacts.ManifestOf(StaticPods.ApiServer)];

    /// <summary>Empty unless two masters can be compared.</summary>
    public static async Task<IReadOnlyList<KeyReading>> ReadAllAsync(
        ClusterScope scope, ClusterSnapshot snapshot)
    {
        var masters =
            snapshot.BuiltMasters.Where(name => snapshot.FactsOf(name) is { Unread.Count: 0 }).ToList();
        if (masters.Count < 2)
            return [];

        var files = await Task.WhenAll(masters.Select(master => InspectAsync(scope, master)));
        var seen = files.Select(one => one.Value).OfType<IReadOnlyDictionary<string, FileFact>>().ToList();
        var readings = new List<KeyReading>();
        foreach (var (master, found) in masters.Zip(files))
        {
            var damaged = found.Value is { } facts
                ? await ReadAsync(scope, master, own => CompareAsync(own, master, facts, seen))
                : new(null, found.Reason);
            readings.Add(new(master, damaged));
        }

        return readings;
    }

    private static Task<Observed<IReadOnlyDictionary<string, FileFact>>> InspectAsync(
        ClusterScope scope, string master) => ReadAsync(scope, master, async own =>
        {
            await using var node = await own.OpenAsync(master);
            return await node.InspectAsync(Paths, own.CancellationToken);
        });

    /// <summary>
    /// A master that has not had the recorded keys yet is waiting for its turn in a rotation.
    /// </summary>
    private static async Task<IReadOnlyList<string>> CompareAsync(
        ClusterScope scope,
        string master,
        IReadOnlyDictionary<string, FileFact> found,
        List<IReadOnlyDictionary<string, FileFact>> all)
    {
        // Rendering would create the secrets that are missing.
        if (SharedKeys.Paths.All(IsAgreed) || scope.Secrets.Missing(scope.Cluster).Count > 0)
            return [];

        var desired = await scope.ConfigurationAsync(master);
        if (!KeyRepair.HadRecordedKeys(desired, found))
            return [];

        return [.. SharedKeys.Differing(desired, found).Select(file => file.Path)];

        bool IsAgreed(string path) =>
            all.DistinctBy(other => other.GetValueOrDefault(path)?.Sha256).Count() == 1;
    }

    private static Task<Observed<T>> ReadAsync<T>(
        ClusterScope scope, string master, Func<ClusterScope, Task<T>> read)
        where T : class => Observed.ReadAsync(scope, $"The keys of '{master}'", Patience, read);
}
