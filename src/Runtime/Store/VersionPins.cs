using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Store;

/// <summary>
/// The versions that were published when a run started. The run and the children for which it waits call these versions.
/// One part of the outermost run has their IDs, with spaces around each.
/// </summary>
internal static class VersionPins
{
    private const string PartKey = "pins";
    private const string Published = """SELECT '" ' || string_agg(Id, ' ') || ' "' AS Ids FROM Definitions WHERE IsPublished""";

    private const string Insert = $"""
        INSERT INTO InstanceParts (InstanceId, Key, Json) SELECT @p0, '{PartKey}', ({Published})
        FROM Definitions WHERE Id=@p1 AND Json LIKE '%"workflowDefinitionId"%'
            AND EXISTS (SELECT 1 FROM Definitions WHERE IsPublished) AND EXISTS (SELECT 1 FROM Instances WHERE Id=@p0)
        ON CONFLICT DO NOTHING
        """;

    private const string Update = $"UPDATE InstanceParts SET Json=COALESCE(({Published}), Json) WHERE InstanceId=@p0 AND Key='{PartKey}'";

    /// <summary>Writes nothing for a workflow that calls no other.</summary>
    public static SqlStatement Pin(InstanceRow root) => new(Insert, root.Id, root.DefinitionVersionId);

    public static int MoveToLatest(WriteSession session, string root) => session.Execute(Update, root);

    /// <summary>The pinned versions that a newer one has replaced. A draft may be overwritten, so it does not count.</summary>
    public static IQueryable<DefinitionRow> Replaced(RuntimeDbContext context, string root) =>
        from row in context.Definitions.AsNoTracking()
        where !row.IsPublished && !row.IsLatest
        where context.Parts.Any(part => part.InstanceId == root && part.Key == PartKey && part.Json.Contains(" " + row.Id + " "))
        select row;
}
