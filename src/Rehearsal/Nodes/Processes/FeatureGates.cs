using System.Reflection;

namespace Masterplan.Rehearsal.Nodes.Processes;

/// <summary>Flags/feature-gates.txt has the alpha and beta gates of Kubernetes 1.36. Every version knows the same ones here.</summary>
internal static class FeatureGates
{
    private static readonly HashSet<string> Known = Load();

    public static void Check(IEnumerable<string> names)
    {
        if (names.FirstOrDefault(name => !Known.Contains(name)) is { } unknown)
            throw new RefusalException($"\"command failed\" err=\"unrecognized feature gate: {unknown}\"");
    }

    private static HashSet<string> Load()
    {
        using var reader = new StreamReader(Assembly.GetExecutingAssembly().GetManifestResourceStream("Flags/feature-gates.txt")!);
        return [.. reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries)];
    }
}
