using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Operations.Workflows;

/// <summary>Which of these workflows starts which. A call whose target is computed is not known.</summary>
internal sealed class WorkflowCalls(IEnumerable<JsonObject> documents)
{
    /// <summary>Of several documents with one id, the first counts.</summary>
    private readonly Dictionary<string, JsonObject> _byId = documents.DistinctBy(IdOf).ToDictionary(IdOf);

    public static bool HasCalls(JsonObject document) => CallsOf(document).Any();

    /// <summary>False if it has only Elsa's own steps, and calls no other workflow.</summary>
    public static bool MayReachCluster(JsonObject document) =>
        DefinitionNodes.All(document["root"])
            .Any(step => step.ContainsKey("workflowDefinitionId") || !$"{step["type"]}".StartsWith("Elsa.", StringComparison.Ordinal));

    /// <summary>An embedded workflow is pinned to a version, and so needs no published one.</summary>
    public static bool Starts(JsonObject document, string id) =>
        CallsOf(document).Any(call => call.Target == id && !call.IsEmbedded);

    public bool Reaches(string from, string to) => FindWay(from, to, seen: []) is not null;

    public IEnumerable<StepWarning> WarningsFor(string id)
    {
        foreach (var call in CallsOf(_byId.GetValueOrDefault(id)))
        {
            if (!_byId.TryGetValue(call.Target, out var target) && !call.IsEmbedded)
                yield return new(call.Id, $"The step '{call.Step}' starts '{call.Target}', which is not published.");

            if (target is not null && $"{call.Node["type"]}" == OperationChecks.StepType)
            {
                foreach (var reason in OperationChecks.Of(call.Node, target))
                    yield return new(call.Id, $"The step '{call.Step}' cannot start '{call.Target}'. {reason}");
            }

            // The schedule of an operation starts the same workflow once for each cluster.
            var servesAll = call.Target == id && Operation.Find(id) is not null;
            if (servesAll || FindWay(call.Target, id, seen: []) is not { } way)
                continue;

            var circle = string.Join(" → ", way.Prepend(id).Select(one => _byId[one]["name"] ?? one));
            yield return new(
                call.Id,
                $"The step '{call.Step}' closes a circle of calls: {circle}. "
                    + "Unless a decision ends it, the run suspends at the limit of its depth.");
        }
    }

    private static string IdOf(JsonObject document) => $"{document["definitionId"]}";

    private static IEnumerable<Call> CallsOf(JsonObject? document) =>
        from step in DefinitionNodes.All(document?["root"])
        let input = $"{step["type"]}" == OperationChecks.StepType ? "operation" : "workflowDefinitionId"
        let embedded = References.Text(step[input])
        let target = embedded ?? DefinitionNodes.Literal(step[input])
        where target is { Length: > 0 }
        select new Call(step, target, IsEmbedded: embedded is not null);

    private List<string>? FindWay(string from, string to, HashSet<string> seen)
    {
        if (from == to)
            return [to];
        if (!seen.Add(from))
            return null;

        var rest = CallsOf(_byId.GetValueOrDefault(from))
            .Select(call => FindWay(call.Target, to, seen))
            .FirstOrDefault(way => way is not null);
        return rest is null ? null : [from, .. rest];
    }

    private sealed record Call(JsonObject Node, string Target, bool IsEmbedded)
    {
        public string Id => $"{Node["id"]}";

        public string Step => DefinitionNodes.NameOf(Node);
    }
}
