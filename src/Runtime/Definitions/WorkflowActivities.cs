using System.Collections.Immutable;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Definitions;

/// <summary>Published workflows that can be embedded in others as activities.</summary>
internal sealed class WorkflowActivities(RuntimeStore store, DefinitionChanges changes)
{
    private (long Changes, ImmutableDictionary<string, ActivityDescriptor> ByType)? _known;

    /// <summary>Versions that are about to be published. They hide those in the store.</summary>
    private IReadOnlyList<(JsonObject Document, ActivityDescriptor Descriptor)> Staged { get; init; } = [];

    /// <summary>The same, with those that cannot be embedded.</summary>
    private IReadOnlyList<JsonObject> AllStaged { get; init; } = [];

    public IReadOnlyCollection<ActivityDescriptor> Descriptors => [.. ByType().Values];

    public ActivityDescriptor? Find(string typeName) =>
        Staged.FirstOrDefault(one => one.Descriptor.TypeName == typeName).Descriptor
            ?? ByType().GetValueOrDefault(typeName);

    public WorkflowActivities With(IEnumerable<JsonObject> staged)
    {
        var usable = staged.Where(one => WorkflowActivityDescriptor.IsUsable(one) && one["root"] is not null);
        var described = usable.Select(document => (document, WorkflowActivityDescriptor.Of(document)));
        return new(store, changes) { Staged = [.. described], AllStaged = [.. staged] };
    }

    /// <summary>Finds the version that the activity names, or else the published one. If its ids are unknown, its type decides.</summary>
    public (JsonObject Document, ActivityDescriptor Descriptor)? Resolve(JsonObject activity)
    {
        var type = References.Text(activity["type"]) ?? "";
        var version = References.Number(activity["version"]) ?? 0;
        var versionId = References.Text(activity["workflowDefinitionVersionId"]);
        var definitionId = References.Text(activity["workflowDefinitionId"]) ?? Find(type)?.WorkflowDefinitionId;
        if (versionId is null && definitionId is null)
            return null;

        var staged = Staged.FirstOrDefault(one => one.Descriptor.WorkflowDefinitionId == definitionId);
        var stagedId = staged.Descriptor?.WorkflowDefinitionVersionId;
        if (stagedId is not null && (versionId is null || versionId == stagedId))
            return staged;

        using var context = store.Read();
        var rows = context.Definitions.AsNoTracking();
        var row = rows.FirstOrDefault(candidate => candidate.Id == versionId)
            ?? rows.FirstOrDefault(candidate => candidate.DefinitionId == definitionId && candidate.Version == version)
            ?? rows.FirstOrDefault(candidate => candidate.DefinitionId == definitionId && candidate.IsPublished)
            ?? (Find(type)?.WorkflowDefinitionVersionId is { } named ? rows.FirstOrDefault(candidate => candidate.Id == named) : null);
        if (row is null)
            return null;
        var document = DefinitionReader.Parse(row.Json, row.DefinitionId);
        return WorkflowActivityDescriptor.IsUsable(document) ? (document, WorkflowActivityDescriptor.Of(document)) : null;
    }

    /// <summary>See <see cref="CalledWorkflow"/>.</summary>
    public JsonObject? FindCalled(JsonObject step)
    {
        if (step["workflowDefinitionId"] is not JsonObject input)
            return Resolve(step)?.Document;

        var expression = input["expression"];
        if (References.Text(StepTree.Member(expression, "type")) != "Literal")
            return null;

        var id = References.Text(StepTree.Member(expression, "value"));
        if (AllStaged.FirstOrDefault(document => References.Text(document["definitionId"]) == id) is { } staged)
            return staged;

        using var context = store.Read();
        var row = context.Definitions.AsNoTracking().FirstOrDefault(candidate => candidate.DefinitionId == id && candidate.IsPublished);
        return row is null ? null : DefinitionReader.Parse(row.Json, row.DefinitionId);
    }

    /// <summary>Adds the current version to embedded workflows that name none.</summary>
    public void Pin(JsonNode? root)
    {
        var unpinned = StepTree.All(root).Where(step => StepTree.IsStep(step) && step["workflowDefinitionVersionId"] is null);
        foreach (var step in unpinned.ToList())
        {
            var mayEmbed = Find($"{step["type"]}") is not null || step["workflowDefinitionId"] is not null;
            if (mayEmbed && Resolve(step) is { Descriptor: { } descriptor })
                (step["version"], step["workflowDefinitionId"], step["workflowDefinitionVersionId"]) = (
                    descriptor.Version, descriptor.WorkflowDefinitionId, descriptor.WorkflowDefinitionVersionId);
        }
    }

    private ImmutableDictionary<string, ActivityDescriptor> ByType()
    {
        var count = changes.Count;
        if (_known is { } known && known.Changes == count)
            return known.ByType;
        using var context = store.Read();
        var rows = context.Definitions.AsNoTracking().Where(row => row.IsPublished && row.Json.Contains("\"usableAsActivity\":true"))
            .OrderBy(row => row.DefinitionId).ToList();
        var byType = rows.Select(row => DefinitionReader.Parse(row.Json, row.DefinitionId))
            .Where(WorkflowActivityDescriptor.IsUsable).Select(WorkflowActivityDescriptor.Of)
            .DistinctBy(descriptor => descriptor.TypeName).ToImmutableDictionary(descriptor => descriptor.TypeName);
        _known = (count, byType);
        return byType;
    }
}

internal static class WorkflowActivityDescriptor
{
    public static bool IsUsable(JsonObject document) =>
        References.IsTrue((document["options"] as JsonObject)?["usableAsActivity"])
            && TypeName(References.Text(document["name"]) ?? "").Length > 0;

    public static bool UpdatesConsumers(JsonObject document) =>
        IsUsable(document) && References.IsTrue(document["options"]!["autoUpdateConsumingWorkflows"]);

    public static ActivityDescriptor Of(JsonObject document)
    {
        var name = References.Text(document["name"]) ?? "";
        var typeName = TypeName(name);
        var category = References.Text((document["options"] as JsonObject)?["activityCategory"]);
        return new ActivityDescriptor
        {
            TypeName = typeName,
            Namespace = "",
            Name = typeName,
            Version = References.Number(document["version"]) ?? 1,
            Category = string.IsNullOrEmpty(category) ? "Workflows" : category,
            DisplayName = name,
            Description = References.Text(document["description"]),
            Inputs = [.. Objects(document["inputs"]).Select(Input)],
            Outputs = [.. Objects(document["outputs"]).Select(Output)],
            Ports =
            [
                new PortDescriptor("Root", "Root", PortType.Embedded, IsBrowsable: false),
                .. Outcomes(document).Select(outcome => new PortDescriptor(outcome, outcome, PortType.Flow)),
            ],
            ClrType = typeof(WorkflowDefinitionActivity),
            WorkflowDefinitionId = References.Text(document["definitionId"]),
            WorkflowDefinitionVersionId = References.Text(document["id"]),
        };
    }

    /// <summary>Converts to Pascal case: "Hello flow" becomes HelloFlow.</summary>
    private static string TypeName(string name) =>
        string.Concat(Regex.Matches(name, @"[\p{L}\d]+").Select(word => char.ToUpperInvariant(word.Value[0]) + word.Value[1..]));

    private static IEnumerable<string> Outcomes(JsonObject document) =>
        (document["outcomes"] as JsonArray ?? []).Select(References.Text).OfType<string>().Where(outcome => outcome.Length > 0)
            .DefaultIfEmpty("Done").Distinct();

    private static IEnumerable<JsonObject> Objects(JsonNode? node) =>
        (node as JsonArray ?? []).OfType<JsonObject>().Where(json => References.Text(json["name"]) is { Length: > 0 });

    private static Type TypeOf(JsonObject json) =>
        VariableTypes.Find(References.Text(json["type"]) ?? "Object", References.IsTrue(json["isArray"])) ?? typeof(object);

    private static InputDescriptor Input(JsonObject json) => new()
    {
        Name = References.Text(json["name"])!,
        JsonName = ActivityDescriptors.JsonName(References.Text(json["name"])!),
        Type = TypeOf(json),
        DisplayName = References.Text(json["displayName"]) is { Length: > 0 } shown ? shown : References.Text(json["name"])!,
        Description = References.Text(json["description"]),
        Category = References.Text(json["category"]),
        UIHint = References.Text(json["uiHint"]) is { Length: > 0 } hint ? hint : InputUIHints.SingleLine,
        IsWrapped = true,
    };

    private static OutputDescriptor Output(JsonObject json) => new()
    {
        Name = References.Text(json["name"])!,
        JsonName = ActivityDescriptors.JsonName(References.Text(json["name"])!),
        Type = TypeOf(json),
        DisplayName = References.Text(json["displayName"]) is { Length: > 0 } shown ? shown : References.Text(json["name"])!,
        Description = References.Text(json["description"]),
    };
}
