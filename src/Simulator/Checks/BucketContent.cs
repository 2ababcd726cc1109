using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Events;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// The host may be lost at any instant. So the bucket always has the masters' keys, and its newest backup.
/// </summary>
internal sealed partial class BucketContent(Scene scene)
{
    private const string Manifest = "/manifest";

    private static readonly string[] KeyFiles =
    [
        ControlPlaneFiles.Encryption,
        $"{NodePaths.KubernetesPki}/sa.key",
        $"{NodePaths.KubernetesPki}/ca.crt",
    ];

    /// <summary>By the encrypted content, which the bucket replaces with each write.</summary>
    private Dictionary<byte[], Opened> _opened = [];
    private HashSet<string> _proven = [];
    private DateTimeOffset? _newestBackup;

    private Copies Copies => scene.Internet.Copies;

    public void Check(IReadOnlyList<NodeState> nodes)
    {
        if (!scene.Internet.HasCurrentBucket || !scene.Host.IsRunning || scene.IsEnding)
            return;

        var objects =
            Copies.Bucket.Objects.Where(one => IsDocument(one.Key) && !Copies.IsForeign(one.Key)).ToList();
        if (objects.Count != _opened.Count || !objects.TrueForAll(one => _opened.ContainsKey(one.Value)))
        {
            _opened = objects.ToDictionary(
                one => one.Value, one => _opened.GetValueOrDefault(one.Value) ?? Open(one.Key, one.Value));
            _proven = [];
        }

        if (!Copies.Bucket.KeepsVersions)
            CheckBackup();

        foreach (var master in nodes.Where(one => one.ApiServer is not null && !KeyEvents.HasWrongKey(one)))
            CheckKeys(master);
    }

    private static bool IsDocument(string path) =>
        path.EndsWith(Manifest, StringComparison.Ordinal)
        || path.Contains("/records/", StringComparison.Ordinal);

    /// <summary>An encryption key, or a line of a PEM file.</summary>
    [GeneratedRegex("[A-Za-z0-9+/]{43,}")]
    private static partial Regex KeyText();

    private void CheckKeys(NodeState master)
    {
        foreach (var path in KeyFiles)
        {
            if (master.Machine.Disk.ReadText(path) is not { } text || !_proven.Add(text))
                continue;

            var parts = KeyText().Matches(text);
            if (!_opened.Values.Any(one => parts.All(part => one.Secrets.Contains(part.Value))))
                scene.Break(Promise.Records, $"The bucket lacks the keys in {path} of '{master.Name}'.");
        }
    }

    private void CheckBackup()
    {
        var whole = _opened.Values.Where(one => one.Parts.TrueForAll(Copies.Bucket.Objects.ContainsKey));
        var newest = whole.Max(one => one.TakenAt);
        if (_newestBackup is { } known && (newest is null || newest < known))
            scene.Break(Promise.Records, $"The bucket has lost its newest backup, of {known:MM-dd HH:mm}.");

        _newestBackup = newest;
    }

    private Opened Open(string path, byte[] content)
    {
        var start = path.IndexOf($"clusters/{scene.Name}/", StringComparison.Ordinal);
        var protector =
            scene.Host.Services.GetRequiredService<IDataProtector>().CreateProtector(path[start..]);
        var document = JsonNode.Parse(protector.Unprotect(content))!;
        var secrets = document["Records"]!["Secrets"].Deserialize<Dictionary<string, byte[]>>()!;
        var text = string.Concat(secrets.Values.Select(Encoding.UTF8.GetString)).Replace(@"\u002B", "+");
        var parts = document["Parts"].Deserialize<List<string>>() ?? [];
        var backup = document["Backup"].Deserialize<BackupRow>();
        var takenAt = backup is { IsBeforeRestore: false } ? backup.TakenAt : (DateTimeOffset?)null;
        if (KeyRingEvents.HasReplacedKey(scene, content, takenAt))
            scene.Break(Promise.Records, $"The replaced key ring opens the later backup '{path[start..]}'.");

        return new(text, takenAt, parts.ConvertAll(part => path[..start] + part));
    }

    private sealed record Opened(string Secrets, DateTimeOffset? TakenAt, List<string> Parts);
}
