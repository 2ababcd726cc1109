using Masterplan.Activities.Etcd.Backups;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Backups;

/// <summary>A folder in the place of Exoscale's object storage, for rehearsals without a key.</summary>
internal sealed class SimulatedStorage(string folder)
{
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

    public void Write(string name, byte[] content)
    {
        Directory.CreateDirectory(folder);
        var upload = FileOf($"upload-{Surroundings.Current.NewId():N}");
        File.WriteAllBytes(upload, content);
        File.Move(upload, FileOf(name), overwrite: true);
    }

    public void Delete(string name) => File.Delete(FileOf(name));

    private string FileOf(string name) => Path.Combine(folder, Uri.EscapeDataString(name));
}
