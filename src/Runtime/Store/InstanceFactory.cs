using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Store;

internal static class InstanceFactory
{
    public static NewInstance Create(InstanceRow row, IDictionary<string, object?> input)
    {
        (row.SubStatus, row.IsRunnable) = (WorkflowSubStatus.Pending, true);
        var root = new ContextState { Id = Hash($"{row.Id}|root"), NodeId = "Workflow1", Sequence = row.NextWork() };
        return new NewInstance(row, new Dictionary<string, string>
        {
            [PartKeys.Input] = RuntimeJson.Serialize(input),
            [PartKeys.Context(root.Id)] = RuntimeJson.Serialize(root),
        });
    }

    public static NewInstance Create(
        TriggerRow trigger, string id, string? correlationId, IDictionary<string, object?> input, DateTimeOffset now)
    {
        var row = new InstanceRow
        {
            Id = id,
            DefinitionId = trigger.DefinitionId,
            DefinitionVersionId = trigger.DefinitionVersionId,
            Version = trigger.Version,
            CorrelationId = correlationId,
            RootInstanceId = id,
            TriggerActivityId = trigger.ActivityId,
            CreatedAt = now,
        };
        return Create(row, input) with { Activation = trigger.Activation };
    }

    /// <summary>16 hexadecimal digits, always the same for the same text.</summary>
    public static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 8));
}

internal static class ActivationRule
{
    /// <summary>The id of the run that prevents the start, or null.</summary>
    public static string? FindBlocking(WriteSession session, ActivationStrategy strategy, string definitionId, string? correlationId)
    {
        if (!StartQueue.Applies(strategy, correlationId))
            return Find(session, strategy, definitionId, correlationId)?.Id;

        var ahead = StartQueue.Ahead(session, strategy, definitionId, correlationId);
        return ahead.Count > StartQueue.MostWaiting ? ahead[0] : null;
    }

    /// <summary>Throws <see cref="AlreadyRunningException"/> if an unfinished run prevents the start.</summary>
    public static void Check(WriteSession session, NewInstance run, IEnumerable<NewInstance> siblings)
    {
        var (strategy, definitionId, correlationId) = (run.Activation, run.Row.DefinitionId, run.Row.CorrelationId);
        if (StartQueue.Applies(strategy, correlationId))
            StartQueue.Check(session, run, siblings);
        else if (Find(session, strategy, definitionId, correlationId) is { } running)
            throw new AlreadyRunningException(definitionId, correlationId, running.Id, running.DefinitionId);
    }

    private static (string Id, string DefinitionId)? Find(
        WriteSession session, ActivationStrategy strategy, string definitionId, string? correlationId)
    {
        // Another host may be starting a run that is not committed yet.
        if (strategy == ActivationStrategy.Singleton)
            session.Exclude($"activation {definitionId}");
        else if (strategy != ActivationStrategy.Always && correlationId is not null)
            session.Exclude($"activation of {correlationId}");
        return Running(session, strategy, definitionId, correlationId);
    }

    private static (string Id, string DefinitionId)? Running(
        WriteSession session, ActivationStrategy strategy, string definitionId, string? correlationId) => strategy switch
        {
            ActivationStrategy.Singleton =>
                First(session, "SELECT Id, DefinitionId FROM Instances WHERE DefinitionId=@p0 AND Status=0 LIMIT 1", definitionId),
            ActivationStrategy.Correlation when correlationId is not null =>
                First(session, "SELECT Id, DefinitionId FROM Instances WHERE CorrelationId=@p0 AND Status=0 LIMIT 1", correlationId),
            ActivationStrategy.CorrelatedSingleton when correlationId is not null =>
                First(
                    session, "SELECT Id, DefinitionId FROM Instances WHERE DefinitionId=@p0 AND CorrelationId=@p1 AND Status=0 LIMIT 1",
                    definitionId, correlationId),
            _ => null,
        };

    private static (string Id, string DefinitionId)? First(WriteSession session, string sql, params object?[] arguments) =>
        session.Rows(sql, row => ((string, string)?)(row.GetString(0), row.GetString(1)), arguments).FirstOrDefault();
}
