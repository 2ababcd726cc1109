using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Descriptors;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>Adds members that Studio requires and a document may leave out.</summary>
internal sealed class DefinitionModel(IActivityRegistry registry, IWorkflowDefinitions definitions)
{
    private static readonly string[] Lists = ["variables", "inputs", "outputs", "outcomes"];
    private static readonly string[] Maps = ["customProperties", "options"];
    private static readonly string[] Flags = ["isReadonly", "isSystem"];

    public JsonObject DocumentOf(JsonObject sent, string path) =>
        DefinitionInput.Document(sent, path, registry, IdentityGenerator.GenerateId);

    public JsonObject Of(WorkflowDefinition definition, ClaimsPrincipal user)
    {
        var model = Of(definition);
        model.Insert(0, "links", JsonSerializer.SerializeToNode(DefinitionLinks.One(user, definition.DefinitionId), ElsaJson.Options));
        return model;
    }

    public JsonObject Of(WorkflowDefinition definition)
    {
        var model = Completed(definition.Document);
        model["createdAt"] = JsonSerializer.SerializeToNode(definition.CreatedAt, ElsaJson.Options);
        return model;
    }

    public bool DifferOnlyInLayout(JsonObject one, JsonObject other) =>
        JsonNode.DeepEquals(DefinitionLayout.RemoveFrom(Completed(one)), DefinitionLayout.RemoveFrom(Completed(other)));

    /// <summary>The published version with the layout that was sent. Null if more has changed, or if a draft exists.</summary>
    public async Task<WorkflowDefinition?> FindRearrangedAsync(string definitionId, JsonObject sent)
    {
        if (await definitions.FindAsync(definitionId) is not { IsPublished: true } published)
            return null;
        var moved = DocumentOf(sent, "model.");
        if (!DifferOnlyInLayout(published.Document, moved))
            return null;
        var document = (JsonObject)published.Document.DeepClone();
        document["root"] = moved["root"]!.DeepClone();
        return published with { Document = document };
    }

    private JsonObject Completed(JsonObject document)
    {
        var model = (JsonObject)document.DeepClone();
        model.Remove("$schema");
        model.Remove("links");
        foreach (var list in Lists.Where(list => model[list] is not JsonArray))
            model[list] = new JsonArray();
        foreach (var map in Maps.Where(map => model[map] is not JsonObject))
            model[map] = new JsonObject();
        foreach (var flag in Flags.Where(flag => model[flag] is null))
            model[flag] = false;
        model["options"]!.AsObject().TryAdd("autoUpdateConsumingWorkflows", false);
        foreach (var input in model["inputs"]!.AsArray().OfType<JsonObject>())
        {
            input.TryAdd("displayName", input["name"]?.DeepClone());
            input.TryAdd("uiHint", InputUIHints.SingleLine);
            input.TryAdd("category", "Primitives");
            input.TryAdd("isArray", false);
        }

        foreach (var variable in model["variables"]!.AsArray().OfType<JsonObject>())
            WriteDefaultAsText(variable);
        var root = model["root"] as JsonObject ?? DefinitionInput.EmptyRoot();
        if (Shown(ActivityCompletion.Complete(root, registry)) is { Parent: null } shown)
            model["root"] = shown;
        return model;
    }

    /// <summary>If the activity embeds a workflow, adds that workflow as its member <c>root</c>.</summary>
    public async Task ExpandAsync(JsonObject activity, CancellationToken cancellationToken)
    {
        if (await definitions.FindEmbeddedAsync(activity, cancellationToken) is not { } embedded)
            return;
        var model = Of(embedded);
        var workflow = new JsonObject
        {
            ["id"] = ActivityCompletion.Workflow,
            ["type"] = DefinitionNodes.WorkflowType,
            ["name"] = embedded.Name,
            ["variables"] = model["variables"]!.DeepClone(),
            ["root"] = model["root"]!.DeepClone(),
        };
        activity["root"] = ActivityCompletion.Complete(workflow, registry, (string)activity["nodeId"]!);
    }

    private static void WriteDefaultAsText(JsonObject variable)
    {
        variable.TryAdd("isArray", false);
        if (variable["value"] is { } value && References.Text(value) is null)
            variable["value"] = value.ToJsonString(ElsaJson.Options);
    }

    private JsonObject Shown(JsonObject activity)
    {
        if (MissingActivities.IsMissing(activity, registry))
            return MissingActivities.Hide(activity);
        InputDefaults.Fill(activity, registry);
        foreach (var child in StepTree.Children(activity))
            if (Shown(child) is var shown && shown != child)
                child.ReplaceWith(shown);
        return activity;
    }
}

/// <summary>Shows the effective values of inputs that a definition leaves out.</summary>
internal static class InputDefaults
{
    public static void Fill(JsonObject activity, IActivityRegistry registry)
    {
        if (registry.Find(References.Text(activity["type"]) ?? "") is not { } descriptor)
            return;
        var missing = descriptor.Inputs.Where(input => activity[input.JsonName] is null).ToList();
        if (missing.Count == 0)
            return;
        var sample = descriptor.Create();
        foreach (var input in missing)
            if (Default(input, sample) is { } value)
                activity[input.JsonName] = value;
    }

    private static JsonNode? Default(InputDescriptor input, Activity sample) => input.Of(sample) switch
    {
        bool flag => flag,
        Input { Expression: { Type: "Literal", Value: { } literal } } => ActivityModel.Literal(input, literal),
        _ => null,
    };
}
