using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Operations.Plans;

/// <summary>What a bootstrap would do, and its longest chain of waits.</summary>
internal sealed record BootstrapPreview(
    string Cluster,
    string Zone,
    string Version,
    int Masters,
    int Workers,
    IReadOnlyList<BootstrapPreview.Link> Chain)
    : RunPreview(Cluster)
{
    /// <summary>Fields for which the cluster keeps its value, although a new cluster would get another.</summary>
    public IReadOnlyList<NewerDefault> NewerDefaults { get; init; } = [];

    /// <summary>In CHF by list prices, without VAT. Null if a price is unknown.</summary>
    public decimal? CostPerMonth { get; init; }

    public double WaitChainSeconds => Chain.Sum(link => link.Seconds);

    internal sealed record Link(string What, double Seconds);
}
