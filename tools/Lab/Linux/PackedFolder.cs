using System.Text;
using System.Text.Json;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Lab.Commands;
using Masterplan.Rehearsal.Kubernetes.Api;

namespace Masterplan.Lab.Linux;

/// <summary>A folder of artifacts that is filled from packages, for machines that cannot download upstream's.</summary>
internal sealed class PackedFolder(string folder)
{
    private const string ListName = "packed.json";

    /// <summary>The newest two that conda-forge has. A lab begins with the first, and can be upgraded to the second.</summary>
    private static readonly string[] Versions = ["v1.34.0", "v1.34.3"];

    private readonly string _folder = Path.TrimEndingDirectorySeparator(folder);

    /// <summary>The script that packs, and the stand-ins that are scripts.</summary>
    public static string Recipe { get; } = Path.Combine(AppContext.BaseDirectory, "Packed");

    /// <summary>Which parts are real. Null for a folder that was not packed.</summary>
    public string? Parts => TextOf("parts.txt");

    /// <summary>A spec that needs only what the folder has. Null for a folder that was not packed.</summary>
    public string? Spec => TextOf("spec.yaml");

    /// <summary>The spec of a cluster that has only the add-ons that packages can supply.</summary>
    public static string SpecAt(string version) =>
        $"{File.ReadAllText($"{Recipe}/spec.yaml")}kubernetes: {{version: {version}}}\n";

    /// <summary>Packs beside the folder, and renames the result, so that an interruption leaves no partial folder.</summary>
    /// <exception cref="LabException">The folder holds other files, or a program or package is missing.</exception>
    public async Task FillAsync(TextWriter output)
    {
        var plans = Versions.Select(version => new ClusterPlan(LabSpec.Read(SpecAt(version), "lab"))).ToList();
        var wanted = plans.SelectMany(Artifacts.Binaries).Concat(plans.SelectMany(Artifacts.Images)).Distinct().ToList();
        var standIns = wanted
            .Select(url => (Url: url, Content: StandInAt(url, plans[0].Spec)))
            .Where(file => file.Content is not null)
            .ToDictionary(file => file.Url, file => file.Content!);
        var key = KeyOf([.. wanted, .. standIns.Values]);

        Directory.CreateDirectory(Path.GetDirectoryName(_folder)!);
        await using var fileLock = await FileLock.TakeAsync($"/run/masterplan-lab-pack-{BaseImage.Hash(_folder)}.lock");
        if (IsComplete(key))
            return;

        RefuseOtherFiles();
        await output.WriteLineAsync($"Packing '{_folder}' from Debian's and conda-forge's packages …");
        await BaseImage.BuildAsync(
            "The artifacts could not be packed",
            [$"{Recipe}/build", $"{_folder}.unfinished", .. wanted.Except(standIns.Keys)],
            _folder,
            unfinished => Finish(unfinished, standIns, key));
    }

    private static string? StandInAt(string url, ClusterSpec spec)
    {
        if (url == NodeArtifacts.FlanneldUrl(spec))
            return Encoding.UTF8.GetString(StandIns.Program("flanneld", spec.Network.FlannelVersion));

        return url.EndsWith(".yaml", StringComparison.Ordinal) ? GatewayKinds.DefinitionAt(url) : null;
    }

    private static string KeyOf(IEnumerable<string> texts)
    {
        var scripts = Directory.GetFiles(Recipe).Order(StringComparer.Ordinal).Select(File.ReadAllText);
        return BaseImage.Hash(string.Concat(scripts.Concat(texts)));
    }

    private static Dictionary<string, long> SizesIn(string folder) =>
        new DirectoryInfo(folder).GetFiles("*", SearchOption.AllDirectories)
            .ToDictionary(file => Path.GetRelativePath(folder, file.FullName), file => file.Length);

    private void Finish(string unfinished, Dictionary<string, string> standIns, string key)
    {
        foreach (var (url, content) in standIns)
        {
            var file = new Artifacts(unfinished).PathOf(url);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, content);
        }

        File.WriteAllText($"{unfinished}/spec.yaml", SpecAt(Versions[0]));
        File.WriteAllText($"{unfinished}/{ListName}", JsonSerializer.Serialize(new Contents(key, SizesIn(unfinished))));

        // Files may have arrived meanwhile.
        RefuseOtherFiles();
        if (!Directory.Exists(_folder))
            return;

        Directory.Move(_folder, $"{unfinished}/old");
        Directory.Delete($"{unfinished}/old", recursive: true);
    }

    private bool IsComplete(string key)
    {
        if (ReadContents() is not { } contents || contents.Key != key)
            return false;

        var sizes = SizesIn(_folder);
        return contents.Sizes.All(sizes.Contains);
    }

    private void RefuseOtherFiles()
    {
        if (File.Exists(_folder))
            throw new LabException($"'{_folder}' is a file. Name a new or empty folder.");
        if (!Directory.Exists(_folder))
            return;

        var packed = ReadContents()?.Sizes.Keys.Append(ListName) ?? [];
        if (SizesIn(_folder).Keys.Except(packed).FirstOrDefault() is { } other)
            throw new LabException($"'{_folder}' holds files that were not packed, such as '{other}'. Name a new or empty folder.");
    }

    private Contents? ReadContents()
    {
        try
        {
            return TextOf(ListName) is { } text ? JsonSerializer.Deserialize<Contents>(text) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private string? TextOf(string name) =>
        File.Exists($"{_folder}/{ListName}") && File.Exists($"{_folder}/{name}") ? File.ReadAllText($"{_folder}/{name}") : null;

    /// <summary>The key changes with the recipe.</summary>
    private sealed record Contents(string Key, Dictionary<string, long> Sizes);
}
