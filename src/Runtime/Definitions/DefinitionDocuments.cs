using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Definitions;

/// <summary>A document keeps all its members. Only those that identify the version are set.</summary>
internal static class DefinitionDocuments
{
    public static readonly string[] VersionMembers = ["id", "version", "isLatest", "isPublished", "createdAt", "links", "$schema",
        "toolVersion"];

    public static DefinitionRow Row(JsonObject document, string id, int version, DateTimeOffset createdAt)
    {
        var copy = (JsonObject)document.DeepClone();
        copy["id"] = id;
        copy["version"] = version;
        copy["isLatest"] = true;
        copy["isPublished"] = false;
        copy.TryAdd("createdAt", JsonValue.Create(createdAt));
        // Elsa's first versions had this setting outside the options.
        if (References.IsTrue(copy["usableAsActivity"]) && (copy["options"] ??= new JsonObject()) is JsonObject options)
            options["usableAsActivity"] ??= true;
        return new DefinitionRow
        {
            Id = id,
            DefinitionId = References.Text(document["definitionId"])!,
            Name = References.Text(document["name"]),
            Description = References.Text(document["description"]),
            Version = version,
            IsLatest = true,
            CreatedAt = createdAt,
            Json = copy.ToJsonString(RuntimeJson.Options),
        };
    }

    public static DefinitionRow With(DefinitionRow row, bool isLatest, bool isPublished)
    {
        var document = (JsonObject)JsonNode.Parse(row.Json)!;
        document["isLatest"] = isLatest;
        document["isPublished"] = isPublished;
        return row with { IsLatest = isLatest, IsPublished = isPublished, Json = document.ToJsonString(RuntimeJson.Options) };
    }

    public static WorkflowDefinition Map(DefinitionRow row) => new(row);

    /// <summary>Ignores members that identify the version.</summary>
    public static bool HasSameContent(JsonObject one, JsonObject other) => JsonNode.DeepEquals(Content(one), Content(other));

    public static string DigestOf(JsonObject document) => InstanceFactory.Hash(Content(document).ToJsonString());

    public static int Put(WriteSession session, DefinitionRow row) => session.Execute(
        """
        INSERT INTO Definitions (Id, DefinitionId, Name, Description, Version, IsLatest, IsPublished, CreatedAt, Json,
        IsIndexed) VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6, @p7, @p8, FALSE)
        ON CONFLICT (Id) DO UPDATE SET Name=excluded.Name, Description=excluded.Description, IsLatest=excluded.IsLatest,
        IsPublished=excluded.IsPublished, Json=excluded.Json
        """,
        row.Id, row.DefinitionId, row.Name, row.Description, row.Version, row.IsLatest, row.IsPublished, row.CreatedAt, row.Json);

    private static JsonObject Content(JsonObject document)
    {
        var copy = (JsonObject)document.DeepClone();
        foreach (var member in VersionMembers)
            copy.Remove(member);
        return copy;
    }
}
