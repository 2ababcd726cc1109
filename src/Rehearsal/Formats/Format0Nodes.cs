using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.Nodes.Disks;
using Masterplan.Rehearsal.Nodes.Etcd;

namespace Masterplan.Rehearsal.Formats;

/// <summary>Converts simulated machines and etcd clusters. The new files have other names, so the originals stay.</summary>
internal static class Format0Nodes
{
    public static void ConvertMachine(string folder)
    {
        var (disk, state) = (Path.Combine(folder, "disk"), Path.Combine(folder, "machine.json"));
        if (Directory.Exists(disk))
            LineFile.Write(Path.Combine(folder, "disk.jsonl"), [JsonSerializer.SerializeToUtf8Bytes(ReadDisk(folder, disk))]);
        if (File.Exists(state))
            LineFile.Write(Path.Combine(folder, "machine.jsonl"), [File.ReadAllBytes(state)]);
    }

    public static void ConvertKeys(string folder)
    {
        var journal = Path.Combine(folder, "keys.journal");
        if (File.Exists(journal))
            LineFile.Write(Path.Combine(folder, "keys.jsonl"), ReadKeys(File.ReadAllBytes(journal)));
    }

    /// <summary>The content is a tree of real files. An index has modes, owners and links.</summary>
    private static List<object> ReadDisk(string folder, string disk)
    {
        var index = ReadIndex(Path.Combine(folder, "index.jsonl"));
        var entries = index.Where(known => known.Value.Link is not null).ToDictionary();
        var all = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.None };
        foreach (var real in Directory.GetFileSystemEntries(disk, "*", all))
        {
            var path = real[disk.Length..];
            var content = File.Exists(real) ? File.ReadAllBytes(real) : null;
            if (!path.EndsWith(".masterplan-new", StringComparison.Ordinal))
                entries.TryAdd(path, index.GetValueOrDefault(path, DiskEntry.Plain) with { Content = content });
        }

        // A folder must precede its content.
        var ordered = entries.OrderBy(entry => entry.Key, StringComparer.Ordinal);
        return [.. ordered.Select(entry => new { Path = entry.Key, Entry = entry.Value })];
    }

    private static Dictionary<string, DiskEntry> ReadIndex(string path)
    {
        var index = new Dictionary<string, DiskEntry>(StringComparer.Ordinal);
        using var file = new LineFile(path);
        foreach (var (name, entry) in file.Lines.Select(line => JsonSerializer.Deserialize<KeyValuePair<string, DiskEntry?>>(line.Span)))
            if (entry is null)
                index.Remove(name);
            else
                index[name] = entry;
        return index;
    }

    /// <summary>Each entry follows four bytes of length. A kill may have cut the last one short.</summary>
    private static IEnumerable<byte[]> ReadKeys(byte[] journal)
    {
        for (var at = 0; at + sizeof(int) <= journal.Length;)
        {
            var length = BitConverter.ToInt32(journal, at);
            at += sizeof(int);
            if (length <= 0 || length > journal.Length - at)
                yield break;
            yield return ConvertEntry(journal[at..(at + length)]);
            at += length;
        }
    }

    private static byte[] ConvertEntry(byte[] entry)
    {
        using var reader = new BinaryReader(new MemoryStream(entry));
        var (revision, key, exists) = (reader.ReadInt64(), reader.ReadString(), reader.ReadBoolean());
        var (created, version, content) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadBytes(entry.Length));
        var value = exists ? new KeyValue(key, content, created, revision, version) : null;
        return JsonSerializer.SerializeToUtf8Bytes(new { Key = key, Value = value, Revision = revision });
    }
}
