using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

internal sealed partial class WorkflowDefinitions
{
    private const string RunOfVersion = "SELECT Id FROM Instances WHERE DefinitionId=@p0 AND DefinitionVersionId=@p1 AND Status=0 LIMIT 1";

    private const string UsersOfVersion = """
        SELECT DefinitionId, EXISTS (SELECT 1 FROM Instances WHERE DefinitionVersionId=d.Id AND Status=0) FROM Definitions d
        WHERE DefinitionId<>@p1 AND Json LIKE @p2
            AND (IsPublished OR IsLatest OR EXISTS (SELECT 1 FROM Instances WHERE DefinitionVersionId=d.Id AND Status=0)) AND Id<>@p0
        """;

    public async Task<WorkflowDefinition?> FindEmbeddedAsync(JsonObject activity, CancellationToken cancellationToken = default) =>
        reader.Workflows.Resolve(activity)?.Descriptor.WorkflowDefinitionVersionId is { } version
            ? await FindByVersionIdAsync(version, cancellationToken)
            : null;

    public Task<IReadOnlyList<ConsumerUpdate>> UpdateConsumersAsync(
        string definitionId, CancellationToken cancellationToken = default) => ChangeAsync(async () =>
    {
        var published = (await RowsAsync(definitionId, cancellationToken)).Find(row => row.IsPublished)
            ?? throw new DefinitionNotFoundException(definitionId, "published");
        return await UpdateConsumersAsync(DefinitionReader.Parse(published.Json, definitionId), cancellationToken);
    });

    private async Task<IReadOnlyList<ConsumerUpdate>> UpdateConsumersAsync(JsonObject published, CancellationToken cancellationToken)
    {
        var updates = new List<ConsumerUpdate>();
        if (WorkflowActivityDescriptor.IsUsable(published))
        {
            var used = WorkflowActivityDescriptor.Of(published);
            foreach (var consumer in await ConsumersAsync(used.WorkflowDefinitionId!, cancellationToken))
                updates.AddRange(await UpdateConsumerAsync(consumer, used, cancellationToken));
        }

        await store.WriteAsync(session => TriggerStatements.SetDone(session, References.Text(published["id"])!, isDone: true));
        return updates;
    }

    private async Task<IEnumerable<ConsumerUpdate>> UpdateConsumerAsync(
        DefinitionRow consumer, ActivityDescriptor used, CancellationToken cancellationToken)
    {
        var document = DefinitionReader.Parse(consumer.Json, consumer.DefinitionId);
        if (!Repoint(document["root"], used))
            return [];
        if (consumer.IsPublished && PublishingFaults(document) is { Count: > 0 } faults)
            return [new(consumer.DefinitionId, faults)];
        var versions = await RowsAsync(consumer.DefinitionId, cancellationToken);
        var draft = await DraftAsync(versions, document);
        var further = (
            consumer.IsPublished ? await PublishAsync(versions, draft, cancellationToken) : await PutAsync(versions, draft)).Consumers;
        return further.Prepend(new(consumer.DefinitionId, []));
    }

    private async Task<List<DefinitionRow>> ConsumersAsync(string definitionId, CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        var named = $"\"workflowDefinitionId\":{JsonValue.Create(definitionId).ToJsonString(RuntimeJson.Options)}";
        return await context.Definitions.AsNoTracking().Where(row => row.IsLatest && row.DefinitionId != definitionId
            && row.Json.Contains(named)).OrderBy(row => row.DefinitionId).ToListAsync(cancellationToken);
    }

    /// <summary>Returns false if all embedded workflows already use this version.</summary>
    private static bool Repoint(JsonNode? node, ActivityDescriptor used)
    {
        if (node is JsonArray list)
            return list.Aggregate(false, (changed, item) => Repoint(item, used) || changed);
        if (node is not JsonObject json)
            return false;
        var isUser = References.Text(json["type"]) is not null && References.Text(json["workflowDefinitionId"]) == used.WorkflowDefinitionId
            && References.Text(json["workflowDefinitionVersionId"]) != used.WorkflowDefinitionVersionId;
        if (isUser)
        {
            (json["type"], json["version"], json["workflowDefinitionVersionId"]) = (
                used.TypeName, used.Version, used.WorkflowDefinitionVersionId);
            if (json.ContainsKey("latestAvailablePublishedVersion"))
                (json["latestAvailablePublishedVersion"], json["latestAvailablePublishedVersionId"]) = (
                    used.Version, used.WorkflowDefinitionVersionId);
        }

        return json.ToList().Aggregate(isUser, (changed, member) => Repoint(member.Value, used) || changed);
    }

    private static void CheckWithoutRun(WriteSession session, DefinitionRow row)
    {
        if (session.Scalar(RunOfVersion, row.DefinitionId, row.Id) is string run)
            throw new RunStateException(
                run, $"Version {row.Version} "
                    + $"of '{row.DefinitionId}' was not deleted: run '{run}' still uses it. Cancel that run, or wait for its end.");
    }

    private static void CheckUnused(WriteSession session, DefinitionRow row)
    {
        CheckWithoutRun(session, row);

        // Considers only versions that can run: published, latest, or in use by a run.
        if (UserOf(session, row) is { } user)
            throw new DefinitionInUseException(row.DefinitionId, row.Version, user);
    }

    private Task<bool> IsInUseAsync(DefinitionRow row) =>
        store.WriteAsync(session => session.Scalar(RunOfVersion, row.DefinitionId, row.Id) is not null || UserOf(session, row) is not null);

    private static string? UserOf(WriteSession session, DefinitionRow row) => UsersOf(session, row).FirstOrDefault().Id;

    private static List<(string Id, bool HasRun)> UsersOf(WriteSession session, DefinitionRow row) =>
        session.Rows(UsersOfVersion, user => (user.GetString(0), user.GetBoolean(1)), row.Id, row.DefinitionId, $"%{PinOf(row)}%");

    private static string PinOf(DefinitionRow row) => $"\"workflowDefinitionVersionId\":\"{row.Id}\"";

    private static int Delete(WriteSession session, DefinitionRow row)
    {
        TriggerStatements.Remove(session, row);
        var deleted = session.Execute("DELETE FROM Definitions WHERE Id=@p0", row.Id);
        session.Execute(
            "DELETE FROM PausedSchedules WHERE DefinitionId=@p0 AND NOT EXISTS (SELECT 1 FROM Definitions WHERE DefinitionId=@p0)",
            row.DefinitionId);
        return deleted;
    }
}
