using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>A folder in the place of Exoscale's object storage, for rehearsals without a key.</summary>
internal sealed class SimulatedStorage(string folder)
{
    /// <summary>Nobody creates a simulated bucket, so its name chooses its settings.</summary>
    private bool IsLocked => NameHas("locked");

    private bool KeepsVersions => IsLocked || NameHas("versioned");

    private string History => Path.Combine(folder, "versions");

    public static bool Covers(BucketAddress address) =>
        address.IsRehearsal && address.Endpoint.Host.EndsWith(".exo.io", StringComparison.Ordinal);

    public SimulatedStorage Of(BucketAddress address) =>
        new(Path.Combine(folder, Uri.EscapeDataString($"{address.Name}.{address.Endpoint.Host}")));

    public List<string> List(string prefix)
    {
        var files = Directory.Exists(folder) ? Directory.GetFiles(folder) : [];
        return files
            .Select(file => Uri.UnescapeDataString(Path.GetFileName(file)))
            .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .ToList();
    }

    public byte[] Read(string name) => File.ReadAllBytes(FileOf(name));

    public byte[]? Find(string name, string? version)
    {
        try
        {
            return File.ReadAllBytes(FileOf(name, version));
        }
        catch (IOException fault) when (fault is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public List<ObjectVersion> Versions(string prefix)
    {
        var versions =
            from file in Directory.Exists(History) ? Directory.GetFiles(History) : []
            let name = Uri.UnescapeDataString(Path.GetFileNameWithoutExtension(file))
            where name.StartsWith(prefix, StringComparison.Ordinal)
            select new ObjectVersion(name, Path.GetExtension(file).TrimStart('.'));
        return [.. versions.OrderByDescending(version => version.Id, StringComparer.Ordinal)];
    }

    public void Write(string name, byte[] content)
    {
        Directory.CreateDirectory(KeepsVersions ? History : folder);
        if (KeepsVersions)
        {
            var last = int.Parse(Versions(name).FirstOrDefault()?.Id ?? "0", CultureInfo.InvariantCulture);
            File.WriteAllBytes(FileOf(name, $"{last + 1:d9}"), content);
        }

        var upload = FileOf($"upload-{Surroundings.Current.NewId():N}");
        File.WriteAllBytes(upload, content);
        File.Move(upload, FileOf(name), overwrite: true);
    }

    public bool TryDelete(string name, string? version)
    {
        if (!IsLocked)
            File.Delete(FileOf(name, version));

        return !IsLocked;
    }

    private bool NameHas(string word) => Path.GetFileName(folder).Split('-', '.').Contains(word);

    private string FileOf(string name, string? version = null) => version is null
        ? Path.Combine(folder, Uri.EscapeDataString(name))
        : Path.Combine(History, $"{Uri.EscapeDataString(name)}.{version}");
}
