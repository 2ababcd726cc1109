using Masterplan.Runtime.Definitions;

namespace Masterplan.Operations.Workflows;

/// <summary>A workflow as it comes with a release. Most commands need only its <c>Source</c>, so the rest is read on demand.</summary>
internal sealed class ShippedWorkflow(string path, string json)
{
    public string Id { get; } = Path.GetFileNameWithoutExtension(path);

    /// <summary>The hash of the file.</summary>
    public string Source => field ??= Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(json)), 0, 8);

    public string Fingerprint => field ??= StoredVersion.FingerprintOf(json);

    public JsonObject Document => DefinitionContent.Parse(json, path);
}

/// <summary>The workflows of a release, by the names of their files.</summary>
internal sealed class Release(Version version, Func<IReadOnlyList<ShippedWorkflow>> read)
{
    private static readonly Release Own = new(
        typeof(Release).Assembly.GetName().Version!,
        () => ReadFolder(Path.Combine(AppContext.BaseDirectory, "workflows")));

    public Version Version => version;

    public IReadOnlyList<ShippedWorkflow> Workflows => field ??= read();

    public static Release OfProgram() => Own;

    public static IReadOnlyList<ShippedWorkflow> ReadFolder(string folder) =>
    [
        .. Directory.GetFiles(folder, "*.json").Order(StringComparer.Ordinal)
            .Select(path => new ShippedWorkflow(path, File.ReadAllText(path))),
    ];

    public ShippedWorkflow? Find(string id) => Workflows.FirstOrDefault(workflow => workflow.Id == id);
}

internal sealed record StoredVersion(int Version, bool IsLatest, bool IsPublished, string Json)
{
    public string Fingerprint => field ??= FingerprintOf(Json);

    /// <summary>A damaged document must not stop the host, so it gets a fingerprint that nothing else has.</summary>
    public static string FingerprintOf(string json)
    {
        try
        {
            return DefinitionContent.Fingerprint(json);
        }
        catch (JsonException)
        {
            return "damaged";
        }
    }
}
