using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// Foreign objects in the bucket stay, and so does the copy that has passed the last drill.
/// </summary>
internal sealed class Copies(Scene scene, MemoryBucket bucket)
{
    private const string Proof = "/proven";

    private readonly Dictionary<string, byte[]> _foreign = new(StringComparer.Ordinal);
    private string? _proven;

    public MemoryBucket Bucket => bucket;

    public string Folder => $"{scene.Internet.Bucket!.Name}/rehearsal/clusters/{scene.Name}/backups/";

    public List<string> OwnPaths =>
        [.. bucket.Objects.Keys.Where(path => path.StartsWith(Folder, StringComparison.Ordinal)).Except(_foreign.Keys)];

    public void NoteUpload(string path)
    {
        if (!path.EndsWith(Proof, StringComparison.Ordinal))
            return;

        // A drill also reads behind delete markers.
        var manifest = $"{path[..^Proof.Length]}/manifest";
        _proven = bucket.Objects.ContainsKey(manifest) ? manifest : null;
    }

    public bool IsForeign(string path) => _foreign.ContainsKey(path);

    public void AddForeign(string path) => bucket.Store(path, _foreign[path] = "foreign"u8.ToArray());

    public void Hide(string path)
    {
        bucket.Store(path, content: null);
        if (path == _proven)
            _proven = null;
    }

    public void Check()
    {
        foreach (var (path, content) in _foreign)
        {
            if (bucket.Objects.GetValueOrDefault(path) != content)
                scene.Break(Promise.Foreign, $"The foreign object '{path}' was deleted or replaced.");
        }

        if (_proven is not null && !bucket.Objects.ContainsKey(_proven))
            scene.Break(Promise.Data, "The last proven backup was deleted from the bucket.");
    }
}
