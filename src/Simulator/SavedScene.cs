namespace Masterplan.Simulator;

/// <summary>
/// What a scene knows after its bootstrap, besides the files of its world and its host.
/// Histories with the same seed, start and spec can begin there.
/// </summary>
internal sealed record SavedScene(
    DateTimeOffset Time, List<Guid> Foreign, IDictionary<string, byte[]> Bucket, IDictionary<string, string> SecretsKeys)
{
    private const string FileName = "scene.json";

    public static SavedScene Read(string folder) =>
        JsonSerializer.Deserialize<SavedScene>(File.ReadAllText(Path.Combine(folder, FileName)))!;

    public void Write(string folder) =>
        File.WriteAllText(Path.Combine(folder, FileName), JsonSerializer.Serialize(this));
}
