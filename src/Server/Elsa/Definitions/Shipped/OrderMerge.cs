namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>Merges which steps a container has, and which step follows which.</summary>
internal sealed class OrderMerge(OutlineNames names, List<MergeConflict> conflicts)
{
    /// <summary>The first step may be the start, so it stays the first.</summary>
    public static JsonArray MergeSet(Sides<List<JsonObject>> steps)
    {
        var ids = steps.Select(all => all.ConvertAll(FlatWorkflow.IdOf));
        var first = ids.Select(all => all.FirstOrDefault()).Merged;
        return [.. Surviving(ids).OrderBy(id => id != first).Select(FlatWorkflow.Placeholder)];
    }

    public JsonArray MergeSequence(Sides<List<JsonObject>> steps)
    {
        var ids = steps.Select(all => all.ConvertAll(FlatWorkflow.IdOf));
        var merged = new List<string>();
        while (true)
        {
            var last = merged.LastOrDefault("");
            var next = ids.Select(all => Successor(all, last));
            if (next.IsDisputed)
            {
                var disputed = next.All.Prepend(last).First(id => !string.IsNullOrEmpty(id))!;
                conflicts.Add(MergeConflict.OfStep(names, disputed, "You and the release changed its neighbours."));
                return MergeSet(steps);
            }

            if (next.Merged is not { Length: > 0 } step || merged.Contains(step))
                return [.. merged.Select(FlatWorkflow.Placeholder)];
            merged.Add(step);
        }
    }

    public JsonArray MergeConnections(Sides<List<JsonObject>> connections)
    {
        var byExit = connections.Select(all => all.ToLookup(ExitOf));
        var merged = new JsonArray();
        foreach (var exit in connections.All.SelectMany(all => all).Select(ExitOf).Distinct())
        {
            var lines = byExit.Select(all => all[exit].ToList());
            var targets = lines.Select(all => all.ConvertAll(TargetOf));
            if (IsDisputed(targets))
            {
                var (_, yours, shipped) = targets.Select(Shown);
                var reason = $"You connected '{exit.Port}' to {yours}, and the release to {shipped}.";
                conflicts.Add(MergeConflict.OfStep(names, exit.Step, reason));
                continue;
            }

            foreach (var target in Surviving(targets))
            {
                var line = lines.Select(all => all.Find(one => TargetOf(one) == target)?.ToJsonString());
                merged.Add(JsonNode.Parse(line.Merged!));
            }
        }

        return merged;
    }

    /// <summary>Finds the connections of one version to steps that the other has removed or moved.</summary>
    public void CheckEnds(JsonObject chart)
    {
        var ids = FlatWorkflow.Items(chart["activities"]).ConvertAll(FlatWorkflow.IdOf);
        foreach (var line in FlatWorkflow.Items(chart["connections"]))
        {
            var (source, target) = (ExitOf(line).Step, TargetOf(line));
            var (kept, missing) = ids.Contains(source) ? (source, target) : (target, source);
            if (!ids.Contains(missing))
            {
                var reason = $"It is connected to '{names.OfStep(missing)}', which the other version removed.";
                conflicts.Add(MergeConflict.OfStep(names, kept, reason));
            }
        }
    }

    /// <summary>Two steps that were each put into the same place would become parallel branches.</summary>
    private static bool IsDisputed(Sides<List<string>> targets)
    {
        var added = targets.Select(all => all.Except(targets.Basis).ToHashSet());
        if (added.Yours.SetEquals(added.Shipped) || added.Yours.Overlaps(added.Shipped))
            return false;
        if (targets.Basis.Count == 0)
            return added.Yours.Count > 0 && added.Shipped.Count > 0;
        return targets.Basis.Except(targets.Yours).Except(targets.Shipped).Any();
    }

    /// <summary>An empty id is the beginning or the end. Null if the sequence lacks the step.</summary>
    private static string? Successor(List<string> ids, string step) =>
        ids.Prepend("").Append("").SkipWhile(id => id != step).ElementAtOrDefault(1);

    private static IEnumerable<string> Surviving(Sides<List<string>> ids)
    {
        var leading = ids.Yours.SequenceEqual(ids.Basis) ? ids.Shipped : ids.Yours;
        return leading.Union(ids.Shipped).Where(id => ids.Select(all => all.Contains(id)).Merged);
    }

    private static (string Step, string Port) ExitOf(JsonObject line) =>
        (WorkflowOutline.End(line["source"]), WorkflowOutline.PortOf(line));

    private static string TargetOf(JsonObject line) => WorkflowOutline.End(line["target"]);

    private string Shown(List<string> ids) =>
        string.Join(" and ", ids.Select(id => $"'{names.OfStep(id)}'").DefaultIfEmpty("nothing"));
}
