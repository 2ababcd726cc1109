using System.Text.RegularExpressions;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;

namespace Masterplan.Server.Elsa.Definitions.Shipped;

/// <summary>
/// A definition whose steps are listed by id. A container has only a placeholder for each child,
/// so a step stays the same step when it moves into another container.
/// </summary>
internal sealed record FlatWorkflow(JsonObject Head, Dictionary<string, JsonObject> Steps)
{
    /// <summary>Only a draft can have any.</summary>
    public List<string> RepeatedIds { get; } = [];

    /// <summary>Leaves out everything that Studio adds when it saves.</summary>
    public static FlatWorkflow Of(JsonObject document, IActivityRegistry registry)
    {
        var flat = new FlatWorkflow(new StableForm(registry).Reduce(document), []);
        flat.Extract(flat.Head);
        return flat;
    }

    public static string IdOf(JsonNode? step) => $"{step?["id"]}";

    public static List<JsonObject> Items(JsonNode? list) =>
        [.. (list as JsonArray ?? []).OfType<JsonObject>()];

    public static JsonObject Placeholder(string id) => new() { ["id"] = id, ["type"] = "" };

    /// <summary>Reports each step that is missing, or has no place or several.</summary>
    public JsonObject Assemble(Action<string> misplaced)
    {
        var unplaced = Steps.ToDictionary();
        var document = Fill(Head);
        foreach (var id in unplaced.Keys)
            misplaced(id);
        return document;

        JsonObject Fill(JsonObject part)
        {
            var whole = (JsonObject)part.DeepClone();
            foreach (var child in StepTree.Children(whole))
            {
                if (unplaced.Remove(IdOf(child), out var step))
                    child.ReplaceWith(Fill(step));
                else
                    misplaced(IdOf(child));
            }

            return whole;
        }
    }

    /// <summary>The names and ids by which expressions refer to steps, variables, inputs and outputs.</summary>
    public IEnumerable<(string Kind, string Name)> Names() =>
        from owner in Steps.Values.Append(Head)
        from kind in (string[])["step", "variable", "input", "output"]
        from part in kind == "step" ? [owner] : Items(owner[$"{kind}s"])
        from name in (string[])[$"{part["name"]}", IdOf(part)]
        where name.Length > 0 && part != Head
        select (kind, name);

    /// <summary>The ids of the steps whose expressions or outputs contain the name.</summary>
    public IEnumerable<string> UsersOf(string name)
    {
        var mention = new Regex($"""[.:'"`]{Regex.Escape(name)}\b""");
        return
            from step in Steps
            where step.Value.Any(field => mention.IsMatch(CodeOf(field.Value as JsonObject)))
            select step.Key;
    }

    private static string CodeOf(JsonObject? field) =>
        $"{(field?["expression"] as JsonObject)?["value"] ?? field?["memoryReference"]}";

    private void Extract(JsonObject owner)
    {
        foreach (var child in StepTree.Children(owner))
        {
            child.ReplaceWith(Placeholder(IdOf(child)));
            if (!Steps.TryAdd(IdOf(child), child))
                RepeatedIds.Add(IdOf(child));
            Extract(child);
        }
    }
}
