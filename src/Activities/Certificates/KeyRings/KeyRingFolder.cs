using System.Xml;
using System.Xml.Linq;
using Masterplan.Activities.Clusters.Records;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Activities.Certificates.KeyRings;

/// <summary>The files of a key ring. No file is ever changed or deleted.</summary>
internal sealed class KeyRingFolder(DirectoryInfo folder)
{
    private const string ActivatedSuffix = ".activated";
    private const string DraftSuffix = ".new";

    private volatile Reading? _last;

    public string Path => folder.FullName;

    /// <summary>For an import that has locked the database.</summary>
    public IDataProtector WithoutDatabase => new RingProtector(Read, _ => Read(), KeyRingSetup.Purpose);

    /// <summary>A running host keeps its keys while the folder is away, or while a file is half copied.</summary>
    public KeySet Read()
    {
        var known = _last?.Keys;
        try
        {
            var found = ReadFiles();
            return found.Keys.Count == 0 ? known ?? found : found;
        }
        catch (SecretException) when (known is not null)
        {
            return known;
        }
    }

    /// <summary>Only the keys that are on the disk now.</summary>
    public KeySet ReadFiles()
    {
        try
        {
            // Another host may rename its draft at any moment.
            var files = Directory.Exists(Path) ? Array.FindAll(folder.GetFiles(), file => file.Extension != DraftSuffix) : [];
            var listing = string.Join('\n', files.Select(file => $"{file.Name} {file.Length} {file.LastWriteTimeUtc.Ticks}"));
            if (_last is { } last && last.Listing == listing)
                return last.Keys;

            var keys = Parse(files);
            if (keys.Keys.Count > 0)
                _last = new(listing, keys);
            return keys;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or XmlException or FormatException)
        {
            throw new SecretException($"The key ring '{Path}' cannot be read: {exception.Message} Check its files and their "
                + "permissions, or restore it.", exception);
        }
    }

    public void Add(RingKey key) => Write(RingKey.FileOf(key.Id), key.Xml.ToString());

    /// <summary>With this file, a copy of the database from before the replacement does not return to the old key.</summary>
    public void Activate(RingKey key)
    {
        if (!key.IsActivated)
            Write($"key-{key.Id}{ActivatedSuffix}", "This key has replaced the earlier ones.\n");
    }

    private KeySet Parse(FileInfo[] files)
    {
        var names = files.Select(file => file.Name).ToHashSet();
        var keys = files
            .Where(file => file.Extension == ".xml")
            .Select(file => KeySet.Parse(XElement.Load(file.FullName)))
            .OfType<RingKey>()
            .DistinctBy(key => key.Id)
            .Select(key => key with { IsActivated = names.Contains($"key-{key.Id}{ActivatedSuffix}") });
        return new(folder, [.. keys]);
    }

    /// <summary>The file appears whole or not at all.</summary>
    private void Write(string name, string text)
    {
        var target = System.IO.Path.Combine(Path, name);
        var draft = $"{target}.{Guid.NewGuid():n}{DraftSuffix}";
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        try
        {
            KeyRingSetup.CreateFolder(folder);
            using var file = new FileStream(draft, options);
            file.Write(Encoding.UTF8.GetBytes(text));
            file.Flush(flushToDisk: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new SecretException(
                $"The key ring '{Path}' cannot be written: {exception.Message} Check its permissions and its disk.", exception);
        }

        File.Move(draft, target, overwrite: true);
    }

    private sealed record Reading(string Listing, KeySet Keys);
}
