namespace Masterplan.Activities.Clusters.Specs;

internal static class ClusterCost
{
    /// <summary>Prices are in CHF, without VAT.</summary>
    public const string PricesOf = "August 2026";

    internal const string LeftOut = "VAT, traffic, templates, volumes and load balancers";

    private const decimal HoursPerMonth = 730;
    private const decimal DiskGib = 0.00014m;
    private const decimal ElasticIp = 0.01389m;

    private static readonly Dictionary<string, decimal> Instances = new(StringComparer.Ordinal)
    {
        ["standard.tiny"] = 0.01458m,
        ["standard.small"] = 0.02333m,
        ["standard.medium"] = 0.04666m,
        ["standard.large"] = 0.09333m,
        ["standard.extra-large"] = 0.18667m,
        ["standard.huge"] = 0.37334m,
    };

    /// <summary>For a month, estimated at the price of an instance's disk.</summary>
    internal static decimal OfVolume(long gib) => Math.Round(gib * DiskGib * HoursPerMonth, 2);

    /// <summary>Null if the price of an instance type is unknown.</summary>
    public static decimal? PerMonth(ClusterPlan plan)
    {
        var perHour = ElasticIp * plan.ElasticIps.Count;
        foreach (var node in plan.AllNodes)
        {
            if (!Instances.TryGetValue(node.Pool.FullInstanceType(), out var price))
                return null;
            perHour += price + (node.Pool.DiskGib * DiskGib);
        }

        return Math.Round(perHour * HoursPerMonth);
    }
}
