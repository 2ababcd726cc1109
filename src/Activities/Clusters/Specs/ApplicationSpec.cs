using System.ComponentModel;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The fields that the user's own manifests and charts have in common.</summary>
internal abstract record ApplicationSpec : SpecItem
{
    internal const string Sync = "sync";
    internal const string Once = "once";

    [Description("A name that no other manifest or chart has: lower-case letters, digits and dashes. A chart's release gets it.")]
    public string Name { get; init; } = "";

    [Description("The namespace of the objects that name none. It is created if it is missing.")]
    public string Namespace { get; init; } = "default";

    [Description("The address of the manifest's file, or of the chart's archive. It needs sha256.")]
    public string Url { get; init; } = "";

    [Description("The SHA-256 of the file at url, in hexadecimal.")]
    public string Sha256 { get; init; } = "";

    [Description("sync: every bootstrap applies changes, repairs drift, and deletes what left the spec. once: it is installed once, and "
        + "never changed or deleted.")]
    public string Mode { get; init; } = Sync;

    [Description("The manifests and charts that must be installed first. Otherwise, manifests come before charts, each in their order.")]
    public IReadOnlyList<string> After { get; init; } = [];

    [Description("After a change, wait until its Deployments, StatefulSets and DaemonSets are available.")]
    public bool Wait { get; init; } = true;

    [Description("Also delete its CRDs, namespaces, PVCs, volumes and snapshots when they leave the spec, with all that they hold.")]
    public bool DeleteData { get; init; }

    [Description("Take over a Helm release or objects that exist under the same names, and that Masterplan did not install.")]
    public bool Adopt { get; init; }

    public override string Identity() => Name;
}

internal sealed record ManifestSpec : ApplicationSpec
{
    [Description("Kubernetes objects in YAML, instead of url. The values of a Secret are references, as in ${secret:NAME}.")]
    [Multiline]
    public string Content { get; init; } = "";
}

internal sealed record ChartSpec : ApplicationSpec
{
    [Description("The chart's repository, instead of url: https://charts.jetstack.io, or oci://quay.io/jetstack/charts.")]
    public string Repository { get; init; } = "";

    [Description("The chart's name in the repository. Empty takes name.")]
    public string Chart { get; init; } = "";

    [Description("The chart's exact version in the repository, as in 1.2.3.")]
    public string Version { get; init; } = "";

    [Description("The chart's values, which only admins read. A string may contain references to secrets, as in ${secret:NAME}.")]
    public SpecTree Values { get; init; } = SpecTree.Empty;

    internal string ChartName() => Chart.Length > 0 ? Chart : Name;

    internal bool IsOci() => Repository.StartsWith("oci://", StringComparison.Ordinal);
}
