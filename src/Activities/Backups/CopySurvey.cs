using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

internal enum CopyState
{
    /// <summary>Its upload or its deletion was interrupted, or has not begun.</summary>
    Incomplete,
    Whole,

    /// <summary>
    /// Damaged, foreign or newer. It counts for nothing, and is neither replaced nor deleted.
    /// </summary>
    Untouchable,
}

/// <summary>
/// The live objects among a cluster's copies, and whether they are provably that cluster's.
/// </summary>
internal sealed partial class CopySurvey(EncryptedBucket bucket, ClusterRow cluster, CancellationToken token)
{
    public const string Manifest = "manifest";

    /// <summary>Marks a copy whose backup has passed a drill.</summary>
    public const string Proof = "proven";

    /// <summary>A key that may not delete leaves too many copies to list all their parts.</summary>
    private const int MostListed = 200;

    private readonly Dictionary<string, CopyState> _states = new(StringComparer.Ordinal);
    private readonly string _folder = EtcdBackups.FolderOf(cluster.Name, "");
    private ILookup<string, string>? _names;

    public List<string> Ids { get; } = [];

    public static string NameOf(string cluster, string id, string file) =>
        $"{EtcdBackups.FolderOf(cluster, id)}/{file}";

    public async Task<CopySurvey> ReadAsync()
    {
        foreach (var child in await bucket.Plain.ChildrenAsync(_folder, withDeleted: false, token))
        {
            if (BackupIds.TimeOf(child) is null)
                NoteStray(_folder + child);
            else
                Ids.Add(child);
        }

        if (Ids.Count <= MostListed)
        {
            var names = await bucket.Plain.ListAsync(_folder, token);
            _names = names.ToLookup(name => name[_folder.Length..].Split('/')[0], StringComparer.Ordinal);
        }

        return this;
    }

    /// <summary>Only the names that Masterplan gives.</summary>
    public async Task<List<string>> NamesAsync(string id)
    {
        var all = _names?[id] ?? await bucket.Plain.ListAsync($"{_folder}{id}/", token);
        var byKind = all.ToLookup(name => OwnName().IsMatch(name[_folder.Length..]));
        foreach (var stray in byKind[false].Where(name => !name.EndsWith('/')))
            NoteStray(stray);

        return [.. byKind[true]];
    }

    public async Task<bool> HasAsync(string id, string file) =>
        (await NamesAsync(id)).Contains(NameOf(cluster.Name, id, file));

    /// <summary>Reads only the manifest.</summary>
    public async Task<CopyState> StateAsync(string id)
    {
        if (!_states.TryGetValue(id, out var state))
            _states[id] = state = await JudgeAsync(id);

        return state;
    }

    /// <summary>Downloads each object of the copy.</summary>
    public async Task<bool> DecryptsAsync(string id)
    {
        try
        {
            foreach (var name in await NamesAsync(id))
                await bucket.FindLiveAsync(name, token);

            return true;
        }
        catch (SecretException fault)
        {
            _states[id] = Leave(fault.Message);
            return false;
        }
    }

    /// <summary>False if the bucket refuses. The manifest goes first.</summary>
    public async Task<bool> TryDeleteAsync(string id)
    {
        var manifest = NameOf(cluster.Name, id, Manifest);
        foreach (var name in (await NamesAsync(id)).OrderBy(name => name != manifest))
        {
            if (!await bucket.Plain.TryDeleteAsync(name, token))
                return false;
        }

        return true;
    }

    [GeneratedRegex(@"\A[^/]+/(" + Manifest + "|" + Proof + @"|(infra|kubernetes)/[0-9]{6})\z")]
    private static partial Regex OwnName();

    private async Task<CopyState> JudgeAsync(string id)
    {
        var subject = $"Backup '{id}' in bucket '{bucket}'";
        var ofOther = $"{subject} belongs to another cluster of this name.";
        try
        {
            if (await bucket.FindLiveAsync(NameOf(cluster.Name, id, Manifest), token) is not { } content)
            {
                var isEarlier = BackupIds.TimeOf(id) < cluster.CreatedAt.AddSeconds(-1);
                return isEarlier ? Leave(ofOther) : CopyState.Incomplete;
            }

            var manifest = BackupManifest.Read(content, subject);
            if (!manifest.IsOf(cluster))
                return Leave(ofOther);
            if (manifest.Parts.Except(await NamesAsync(id)).FirstOrDefault() is { } missing)
                return Leave($"{subject} is damaged: '{missing}' is missing.");

            return CopyState.Whole;
        }
        catch (MasterplanException fault) when (fault is SecretException or NewerCopyException)
        {
            return Leave(
                fault is SecretException ? fault.Message : $"{subject} was written by a newer Masterplan.");
        }
    }

    private void NoteStray(string name) => Leave($"'{name}' in bucket '{bucket}' is not part of a backup.");

    private CopyState Leave(string reason)
    {
        bucket.Note($"{reason} It stays until you delete it.");
        return CopyState.Untouchable;
    }
}
