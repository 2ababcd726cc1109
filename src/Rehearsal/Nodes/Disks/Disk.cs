using Masterplan.Rehearsal.Cloud.State;

namespace Masterplan.Rehearsal.Nodes.Disks;

/// <summary>Each change is one line of the journal before the call returns, so that a kill of the process loses nothing.</summary>
internal sealed class Disk : IDisposable
{
    private const int MostWastedBytes = 4 << 20;
    private const int MostLinks = 40;
    private readonly Lock _gate = new();
    private readonly LineFile _journal;
    private readonly Dictionary<string, DiskEntry> _entries = new(StringComparer.Ordinal);
    private long _wastedBytes;

    public Disk(string folder)
    {
        Directory.CreateDirectory(folder);
        _journal = new(Path.Combine(folder, "disk.jsonl"));
        foreach (var line in _journal.Lines)
            Apply(JsonSerializer.Deserialize<Change[]>(line.Span)!);
        if (_journal.Count > 0)
            Compact();
    }

    public event Action<string>? Changed;

    public void Dispose() => _journal.Dispose();

    public bool Exists(string path) => ReadLink(path) is not null || Find(path) is not null;

    public bool IsFolder(string path) => Find(path) is { Content: null };

    public bool IsFile(string path) => Read(path) is not null;

    /// <summary>The bytes are shared. Copy them before changing them.</summary>
    public byte[]? Read(string path) => Find(path)?.Content;

    public string? ReadText(string path) => Read(path) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    public DiskEntry Entry(string path) => Find(path) ?? DiskEntry.Plain;

    public string? ReadLink(string path)
    {
        lock (_gate)
            return _entries.GetValueOrDefault(Clean(path))?.Link;
    }

    public void Write(string path, ReadOnlySpan<byte> content, string mode = "0644", string owner = "root:root", string? sha512 = null)
    {
        lock (_gate)
        {
            if (IsFolder(path))
                throw new IOException($"{path}: is a directory");
            Commit(new Change(Resolve(path), new(mode, owner, sha512, Content: content.ToArray())));
        }

        Changed?.Invoke(Clean(path));
    }

    public void WriteText(string path, string content, string mode = "0644", string owner = "root:root") =>
        Write(path, Encoding.UTF8.GetBytes(content), mode, owner);

    public void SetEntry(string path, Func<DiskEntry, DiskEntry> change)
    {
        lock (_gate)
            Commit(new Change(Resolve(path), change(Entry(path))));
    }

    public void MakeFolder(string path, string mode = "0755", string owner = "root:root")
    {
        lock (_gate)
        {
            if (IsFile(path))
                throw new IOException($"{path}: File exists");
            if (!IsFolder(path))
                Commit(new Change(Resolve(path), new(mode, owner)));
        }
    }

    public void MakeLink(string path, string target)
    {
        lock (_gate)
            Commit(new Change(Clean(path), new("0777", "root:root", Link: target)));
        Changed?.Invoke(Clean(path));
    }

    public bool Delete(string path)
    {
        lock (_gate)
        {
            if (!Exists(path))
                return false;
            Commit([.. Tree(ReadLink(path) is null ? Resolve(path) : Clean(path)).Select(known => new Change(known, null))]);
        }

        Changed?.Invoke(Clean(path));
        return true;
    }

    public void Move(string from, string to)
    {
        lock (_gate)
        {
            if (Find(from) is null)
                throw new IOException($"cannot stat '{from}': No such file or directory");
            if (IsFolder(to) || (IsFolder(from) && Exists(to)))
                throw new IOException($"cannot move '{from}' to '{to}': File exists");
            var (source, target) = (Resolve(from), Resolve(to));
            Commit([.. Tree(source)
                .SelectMany(path => new Change[] { new(path, null), new(target + path[source.Length..], _entries[path]) })]);
        }

        Changed?.Invoke(Clean(to));
        Changed?.Invoke(Clean(from));
    }

    public IReadOnlyList<string> List(string path)
    {
        lock (_gate)
        {
            var folder = Resolve(path);
            return [.. Tree(folder).Where(known => Path.GetDirectoryName(known) == folder).Select(known => Path.GetFileName(known))
                .Order(StringComparer.Ordinal)];
        }
    }

    internal IReadOnlyList<string> FilesBelow(string folder)
    {
        lock (_gate)
            return [.. Tree(folder).Where(path => _entries[path].Content is not null)];
    }

    private static string Clean(string path) => path.StartsWith('/')
        ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))
        : throw new ArgumentException($"The path '{path}' is not absolute.", nameof(path));

    private DiskEntry? Find(string path)
    {
        lock (_gate)
            return _entries.GetValueOrDefault(Resolve(path));
    }

    private IEnumerable<string> Tree(string root)
    {
        var below = root.TrimEnd('/') + "/";
        return _entries.Keys.Where(path => path == root || path.StartsWith(below, StringComparison.Ordinal));
    }

    /// <summary>Returns the path itself if it has an entry, or else the closest one above it.</summary>
    private string Closest(string path) => path == "/" || _entries.ContainsKey(path) ? path : Closest(Path.GetDirectoryName(path)!);

    private string Resolve(string path, int links = 0)
    {
        path = Clean(path);
        var closest = Closest(path);
        return _entries.GetValueOrDefault(closest)?.Link is not { } link ? path
            : links < MostLinks ? Resolve(Path.GetFullPath(link, Path.GetDirectoryName(closest)!) + path[closest.Length..], links + 1)
            : throw new IOException($"{path}: Too many levels of symbolic links");
    }

    private void Commit(params Change[] changes)
    {
        if (Array.Find(changes, change => IsFile(Closest(Path.GetDirectoryName(change.Path) ?? "/"))) is { } misplaced)
            throw new IOException($"{misplaced.Path}: Not a directory");
        _journal.Append(JsonSerializer.SerializeToUtf8Bytes(changes));
        Apply(changes);
        if (_wastedBytes > MostWastedBytes)
            Compact();
    }

    private void Apply(Change[] changes)
    {
        foreach (var (path, entry) in changes)
        {
            if (_entries.Remove(path, out var before))
                _wastedBytes += before.Content?.Length ?? 0;
            if (entry is not null)
                Add(path, entry);
        }
    }

    private void Add(string? path, DiskEntry entry)
    {
        if (path is not null && _entries.TryAdd(path, entry))
            Add(Path.GetDirectoryName(path), DiskEntry.Plain);
    }

    private void Compact()
    {
        _journal.Replace([JsonSerializer.SerializeToUtf8Bytes(_entries.Select(entry => new Change(entry.Key, entry.Value)))]);
        _wastedBytes = 0;
    }

    /// <summary>Without an entry, the path was deleted.</summary>
    private sealed record Change(string Path, DiskEntry? Entry);
}

/// <summary>Owner is <c>user:group</c>. Sha512 is the declared hash of a download. A folder has neither link nor content.</summary>
internal sealed record DiskEntry(string Mode, string Owner, string? Sha512 = null, string? Link = null, byte[]? Content = null)
{
    public static DiskEntry Plain { get; } = new("0644", "root:root");

    public bool IsExecutable() => Mode.Any(digit => (digit - '0') % 2 == 1);
}
