using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Lab.Linux;

namespace Masterplan.Lab.Commands;

/// <summary>The arguments by which `./lab` gets a spec: none, a file, a version, or the numbers of masters and workers.</summary>
internal static class SpecArguments
{
    public static ClusterPlan PlanOf(string[] versionOrSpec, Artifacts? artifacts = null)
    {
        var text = versionOrSpec is [var version] && KubernetesVersion.TryParse(version, out _)
            ? TextAt(version, artifacts)
            : TextOf(versionOrSpec, artifacts) ?? throw new LabException(LabCommand.Usage);
        var name = YamlObjects.Parse(text) is [var spec, ..] ? spec["name"]?.ToString() : null;
        return new(LabSpec.Read(text, name ?? "lab"));
    }

    /// <summary>Null if there are too many arguments.</summary>
    public static string? TextOf(string[] size, Artifacts? artifacts) => size switch
    {
        [] => artifacts?.Packed.Spec ?? "",
        [var file] => Read(file),
        [var masters, var workers] => $"{artifacts?.Packed.Spec}masters: {{ count: {masters} }}\nworkers: {{ count: {workers} }}",
        _ => null,
    };

    private static string TextAt(string version, Artifacts? artifacts) =>
        artifacts?.Packed.Spec is null ? $"kubernetes: {{ version: {version} }}" : PackedFolder.SpecAt(version);

    private static string Read(string file)
    {
        var path = Path.GetFullPath(file, Environment.GetEnvironmentVariable("LAB_FOLDER") ?? Environment.CurrentDirectory);
        return File.Exists(path) ? File.ReadAllText(path) : throw new LabException($"There is no spec '{path}'.");
    }
}
