using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Runs;

/// <summary>What runs have for their callers. Every host can read it, and can wait for it.</summary>
public interface IRunResults
{
    /// <summary>Null for an unknown run.</summary>
    Task<KeptResult?> FindAsync(string instanceId, CancellationToken cancellationToken);

    /// <summary>
    /// Returns when the run has ended, cannot continue because of an incident, or has the awaited answer. It uses no thread.
    /// </summary>
    Task WaitAsync(string instanceId, AwaitedAnswer? answer, CancellationToken cancellationToken);
}

/// <summary>The answer to the run's start, or to the later request with this id.</summary>
public sealed record AwaitedAnswer(string? LaterRequest = null)
{
    public HttpAnswer? In(KeptResult result)
    {
        if (LaterRequest is null)
            return result.First?.Answer;

        return result.Later?.RequestId == LaterRequest ? result.Later.Answer : null;
    }
}

/// <summary>The run has its outputs, but neither its input nor its variables, which may be large.</summary>
public sealed record KeptResult(WorkflowInstance Run, string? TriggerActivityId, KeptAnswer? First, KeptAnswer? Later)
{
    public HttpAnswer? LastAnswer => (Later ?? First)?.Answer;

    internal static async Task<KeptResult?> FindAsync(RuntimeStore store, string id, CancellationToken cancellationToken)
    {
        await using var context = store.Read();
        if (await store.Queries.Instance(context, id) is not { } row)
            return null;

        // The parts are read last, so those of an ended run are complete.
        string[] keys = [PartKeys.Output, PartKeys.FirstAnswer, PartKeys.LaterAnswer, PartKeys.HandledFailure];
        var parts = await context.Parts.AsNoTracking()
            .Where(part => part.InstanceId == id && keys.Contains(part.Key))
            .ToListAsync(cancellationToken);
        var run = row.ToInstance() with
        {
            Output = Read<Dictionary<string, object?>>(PartKeys.Output) ?? [],
            HandledFailure = WorkflowInstances.HandledFailureAmong(parts),
        };
        return new(run, row.TriggerActivityId, Read<KeptAnswer>(PartKeys.FirstAnswer), Read<KeptAnswer>(PartKeys.LaterAnswer));

        T? Read<T>(string key) where T : class =>
            parts.Find(part => part.Key == key) is { } part ? RuntimeJson.Deserialize<T>(part.Json) : null;
    }
}
