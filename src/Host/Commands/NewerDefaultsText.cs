using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class NewerDefaultsText
{
    public static IEnumerable<string> Lines(string cluster, IReadOnlyList<NewerDefault> defaults) =>
        from newer in defaults.OrderByDescending(newer => newer.IsAdoptable)
        from text in newer.Effects.Select(effect => $"    {effect}").Prepend($"  {newer}")
        group text by Heading(cluster, newer) into section
        from line in section.Prepend(section.Key)
        select line;

    private static string Heading(string cluster, NewerDefault newer) => newer switch
    {
        { IsAdoptable: true } =>
            $"This release has newer defaults. To adopt them, run {Hints.Code("bootstrap", cluster, "--adopt-defaults")}:",
        { Field: "kubernetes.version" } =>
            $"New clusters get a newer Kubernetes. To upgrade, run {Hints.Code("upgrade", cluster, "--to", newer.Default)}:",
        _ => "New clusters get other values for these fields. To change one, write it into the spec:",
    };
}
