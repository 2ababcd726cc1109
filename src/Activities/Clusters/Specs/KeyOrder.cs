namespace Masterplan.Activities.Clusters.Specs;

/// <summary>
/// A mapping keeps the order that the cluster has, until its content changes.
/// Sorting the keys instead would change the files and digests of existing clusters.
/// </summary>
internal static class KeyOrder
{
    public static void Keep(SpecField field, object earlier)
    {
        if (earlier is SpecTree or IReadOnlyDictionary<string, string> { Count: > 1 } && AreEqual(field.Value, earlier))
            field.Set(earlier);

        if (earlier is not IReadOnlyList<ChartSpec> { Count: > 0 } charts)
            return;

        var known = charts.ToLookup(chart => chart.Name, chart => chart.Values);
        var kept =
            from chart in (IReadOnlyList<ChartSpec>)field.Value
            let same = known[chart.Name].FirstOrDefault(values => AreEqual(chart.Values, values))
            select chart with { Values = same ?? chart.Values };
        field.Set(kept.ToList());
    }

    private static bool AreEqual(object one, object other) =>
        one.Equals(other)
        || JsonNode.DeepEquals(JsonSerializer.SerializeToNode(one), JsonSerializer.SerializeToNode(other));
}
