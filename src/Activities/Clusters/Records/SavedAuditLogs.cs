using System.IO.Compression;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>The Kubernetes audit logs of deleted masters, packed with gzip. They are not among the records that go to a bucket.</summary>
internal sealed class SavedAuditLogs(ISecretStore store, string cluster)
{
    public const int MostBytes = 20 << 20;
    public const int Kept = 10;

    public static string FolderOf(string cluster) => $"audit/masters/{cluster}/";

    /// <summary>Newest first, such as 20310303-120454-demo-master-2.</summary>
    public List<string> List()
    {
        var folder = FolderOf(cluster);
        return [.. store.List(folder).Select(name => name[folder.Length..]).OrderDescending(StringComparer.Ordinal)];
    }

    /// <summary>Returns the log's name, or null if it is empty. A compromised master may send anything.</summary>
    public string? Save(string master, DateTimeOffset now, byte[] packed)
    {
        if (packed.Length > MostBytes)
            throw new InvalidDataException($"It has more than {MostBytes >> 20} MiB.");
        if (Unpack(packed).Length == 0)
            return null;

        var name = string.Create(CultureInfo.InvariantCulture, $"{now.UtcDateTime:yyyyMMdd-HHmmss}-{master}");
        store.Write(FolderOf(cluster) + name, packed);
        foreach (var old in List().Skip(Kept))
            store.DeleteAll(FolderOf(cluster) + old);
        return name;
    }

    public byte[]? Find(string name) => store.Read(FolderOf(cluster) + name) is { } packed ? Unpack(packed) : null;

    /// <summary>A log of the largest size was cut, so its first line is incomplete.</summary>
    private static byte[] Unpack(byte[] packed)
    {
        using var unpacker = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        var buffer = GC.AllocateUninitializedArray<byte>(MostBytes);
        var length = unpacker.ReadAtLeast(buffer, MostBytes, throwOnEndOfStream: false);
        var start = length == MostBytes ? Array.IndexOf(buffer, (byte)'\n') + 1 : 0;
        return buffer[start..length];
    }
}
