using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Definitions;

internal static class DefinitionInput
{
    public static JsonObject Document(JsonObject model, string path, IActivityRegistry registry, Func<string> newId)
    {
        CheckDefaults(model, path);
        var document = (JsonObject)model.DeepClone();
        foreach (var member in document.Where(member => member.Value is null || member.Key == "links")
            .Select(member => member.Key).ToList())
            document.Remove(member);
        foreach (var text in new[] { "definitionId", "id", "name", "description" })
            if (document[text] is { } value && References.Text(value) is null)
                throw new RequestRefusedException($"{path}{text}", "This is a text.");
        if (References.Text(document["definitionId"]) is not { Length: > 0 })
            document["definitionId"] = newId();
        if (document["root"] is not null and not JsonObject)
            throw new RequestRefusedException($"{path}root", "This is an activity.");
        var root = document["root"] is JsonObject given ? Restored(given) : EmptyRoot();
        if (root.Parent is null)
            document["root"] = root;
        ActivityCompletion.Complete(root, registry);
        return document;
    }

    public static JsonObject EmptyRoot() => new()
    {
        ["id"] = "Flowchart1",
        ["name"] = "Flowchart1",
        ["type"] = "Elsa.Flowchart",
        ["version"] = 1,
        ["customProperties"] = new JsonObject { ["source"] = "Masterplan" },
        ["activities"] = new JsonArray(),
        ["connections"] = new JsonArray(),
    };

    private static JsonObject Restored(JsonObject activity)
    {
        var restored = MissingActivities.Restore(activity);
        if (restored != activity)
            return restored;
        foreach (var child in StepTree.Children(activity))
            if (Restored(child) is var changed && changed != child)
                child.ReplaceWith(changed);
        return activity;
    }

    /// <summary>Studio shows the default value of a variable as text only.</summary>
    private static void CheckDefaults(JsonObject model, string path)
    {
        if (model["variables"] is not JsonArray variables)
            return;
        var wrong = Enumerable.Range(0, variables.Count).Where(index =>
            variables[index] is JsonObject { } variable && variable["value"] is { } value && References.Text(value) is null).ToList();
        if (wrong.Count > 0)
            throw new RequestRefusedException(wrong.ToDictionary(index => $"{path}variables[{index}].value",
                _ => (IReadOnlyList<string>)["A default value is written as text, as \"3\"."]));
    }
}
