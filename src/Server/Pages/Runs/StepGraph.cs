namespace Masterplan.Server.Pages.Runs;

/// <summary>The steps of one container in reading order: each comes after all that lead to it, and a branch stays together.
/// <c>Next</c> holds the indexes of each step's successors. Connections that lead back are left out.</summary>
internal sealed record StepGraph(IReadOnlyList<JsonObject> Steps, IReadOnlyList<IReadOnlyList<int>> Next)
{
    /// <summary>A hidden activity passes its connections on to its successors.</summary>
    public static StepGraph Of(JsonObject container, Func<JsonObject, bool, bool> isHidden)
    {
        var activities = Nested(container).DistinctBy(IdOf).ToDictionary(IdOf, StringComparer.Ordinal);
        var connections = Connections(container).Where(link => activities.ContainsKey(link.From) && activities.ContainsKey(link.To));
        var successors = connections.ToLookup(link => link.From, link => link.To, StringComparer.Ordinal);
        var targets = successors.SelectMany(ids => ids).ToHashSet(StringComparer.Ordinal);
        var order = Order([.. activities.Keys], successors, targets);
        var shown = order.FindAll(id => !isHidden(activities[id], !targets.Contains(id)));
        var rows = shown.Index().ToDictionary(row => row.Item, row => row.Index, StringComparer.Ordinal);

        // From the end, so that the successors of a hidden activity are known before its predecessors ask. Later activities are missing.
        var reached = new Dictionary<string, int[]>(StringComparer.Ordinal);
        foreach (var id in Enumerable.Reverse(order))
        {
            var later = successors[id].Where(reached.ContainsKey);
            reached[id] = [.. later.SelectMany(next => rows.TryGetValue(next, out var row) ? [row] : reached[next]).Distinct().Order()];
        }

        return new([.. shown.Select(id => activities[id])], [.. shown.Select(id => reached[id])]);
    }

    /// <summary>The activities directly inside this one: those of a container, the body of a loop, or the branches of a switch.</summary>
    public static IEnumerable<JsonObject> Nested(JsonObject activity) => activity
        .Where(member => member.Key is not ("metadata" or "customProperties" or "variables" or "connections" or "start"))
        .SelectMany(member => ActivitiesIn(member.Value));

    public static string IdOf(JsonObject activity) => Text(activity["id"]) ?? "";

    public static string TypeOf(JsonObject activity) => Text(activity["type"]) ?? "";

    /// <summary>Null if the input is empty or computed.</summary>
    public static string? Literal(JsonObject activity, string input)
    {
        var expression = Member(activity[input], "expression");
        return Text(Member(expression, "type")) == "Literal" ? Text(Member(expression, "value")) : null;
    }

    /// <summary>The reverse of the order in which a depth-first search leaves the activities.</summary>
    private static List<string> Order(List<string> ids, ILookup<string, string> successors, HashSet<string> targets)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var order = new List<string>();
        foreach (var root in Enumerable.Reverse(ids).Where(id => !targets.Contains(id)))
            Visit(root);
        foreach (var id in ids)
            Visit(id);
        order.Reverse();
        return order;

        void Visit(string id)
        {
            if (!seen.Add(id))
                return;
            foreach (var next in successors[id].Reverse())
                Visit(next);
            order.Add(id);
        }
    }

    public static IEnumerable<StepLink> Connections(JsonObject container)
    {
        if (TypeOf(container) == "Elsa.Sequence")
        {
            var ids = Nested(container).Select(IdOf).ToList();
            return ids.Zip(ids.Skip(1), (from, to) => new StepLink(from, to, null));
        }

        return
            from link in container["connections"] as JsonArray ?? []
            let outcome = Text(Member(Member(link, "source"), "port")) ?? Text(Member(link, "sourcePort")) ?? StepLink.Done
            select new StepLink(End(link, "source"), End(link, "target"), outcome);

        static string End(JsonNode? link, string end) => Text(Member(Member(link, end), "activity")) ?? Text(Member(link, end)) ?? "";
    }

    private static IEnumerable<JsonObject> ActivitiesIn(JsonNode? node) => node switch
    {
        JsonArray items => items.SelectMany(ActivitiesIn),
        JsonObject activity when activity.ContainsKey("id") && activity.ContainsKey("type") => [activity],
        JsonObject branch => ActivitiesIn(branch["activity"]),
        _ => [],
    };

    private static JsonNode? Member(JsonNode? node, string name) => (node as JsonObject)?[name];

    private static string? Text(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue<string>(out var text) && text.Length > 0 ? text : null;
}

/// <summary>Without an outcome, the connection is always taken.</summary>
internal sealed record StepLink(string From, string To, string? Outcome)
{
    public const string Done = "Done";
}
