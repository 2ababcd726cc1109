namespace Masterplan.Activities.Clusters.Specs;

internal static class KnownZones
{
    public static IReadOnlyList<string> All { get; } =
        ["ch-gva-2", "ch-dk-2", "de-fra-1", "de-muc-1", "at-vie-1", "at-vie-2", "bg-sof-1", "hr-zag-1", "es-mad-1"];

    /// <summary>
    /// A cluster must not depend on another zone, but a misspelt one has no address to ask.
    /// </summary>
    public static string FirstToAsk(ClusterSpec spec) => All.Contains(spec.Zone) ? spec.Zone : All[0];
}
