using Masterplan.Rehearsal.Nodes.Disks;

namespace Masterplan.Rehearsal.Nodes.Processes;

/// <summary>Units see the whole disk, containers only their mounted paths.</summary>
internal sealed class DiskView(Disk disk, IReadOnlyList<(string Inside, string Outside, bool ReadOnly)>? mounts) : FileView
{
    public override byte[]? Find(string path) => Outside(path) is { } real ? disk.Read(real) : null;

    public bool Exists(string path) => Outside(path) is { } real && disk.Exists(real);

    public string? Outside(string path)
    {
        if (!path.StartsWith('/'))
            return null;
        if (mounts is null)
            return path;
        foreach (var (inside, outside, _) in mounts.OrderByDescending(m => m.Inside.Length))
            if (path == inside || path.StartsWith(inside.TrimEnd('/') + "/", StringComparison.Ordinal))
                return outside + path[inside.TrimEnd('/').Length..];
        return null;
    }

    protected override string ModeOf(string path) => disk.Entry(Outside(path)!).Mode;
}

internal abstract class FileView
{
    public byte[] Need(string path) => Find(path) ?? throw new RefusalException($"open {path}: no such file or directory");

    public string NeedText(string path) => Encoding.UTF8.GetString(Need(path));

    public abstract byte[]? Find(string path);

    /// <summary>Refuses private keys that other users can read.</summary>
    public string NeedKey(string path)
    {
        var text = NeedText(path);
        var mode = ModeOf(path);
        return mode[^1] is '0' ? text
            : throw new RefusalException($"open {path}: permissions {mode} are too open: the private key can be read by others");
    }

    protected abstract string ModeOf(string path);
}

/// <summary>The program prints the message and exits.</summary>
internal sealed class RefusalException(string message, int exitCode = 1) : Exception(message)
{
    public int ExitCode { get; } = exitCode;
}
