using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Store;

/// <summary>
/// An event with an instance id or a correlation id is a work item that names the event, not a bookmark.
/// The run itself matches it, so no checkpoint can come between the search for a bookmark and its resumption.
/// </summary>
internal static class AddressedEvents
{
    public const int MostEvents = 1_000;
    public const int MostCharacters = 16_000_000;

    private const string ByInstance = "event|instance|";
    private const string ByCorrelation = "event|correlation|";

    private const string Unused = $"""
        SELECT LENGTH(Json), '' FROM InstanceParts WHERE InstanceId=@p0 AND Key LIKE '{EventInbox.PartPrefix}%'
        UNION ALL SELECT LENGTH(Payload), TargetId FROM WorkItems WHERE InstanceId=@p0 AND TargetId LIKE 'event|%'
        """;

    /// <summary>Null for a work item that names a bookmark.</summary>
    public static string? NameOf(WorkItemRow item) => item.TargetId?.Split('|', 3) is ["event", _, var name] ? name : null;

    public static bool IsByInstance(WorkItemRow item) => item.TargetId!.StartsWith(ByInstance, StringComparison.Ordinal);

    /// <summary>Throws if the event names a run that cannot get it.</summary>
    public static void CheckRun(WriteSession session, PublishedEvent published)
    {
        if (published.InstanceId is not { } id || Unfinished(session, published).Count > 0)
            return;
        var status = session.Scalar("SELECT Status FROM Instances WHERE Id=@p0", id) ?? throw new RunNotFoundException(id);
        var reason = (WorkflowStatus)Convert.ToInt32(status, CultureInfo.InvariantCulture) == WorkflowStatus.Finished
            ? "has ended"
            : $"does not have the correlation ID '{published.CorrelationId}'";
        throw new RunStateException(id, $"The event '{published.Name}' was not delivered: run '{id}' {reason}.");
    }

    /// <summary>Sends the event to the runs that wait for it. If none does, sends it to all unfinished runs with its address.</summary>
    public static EventOutcome Send(WriteSession session, PublishedEvent published, List<string> waiting, DateTimeOffset now)
    {
        var target = (published.InstanceId is null ? ByCorrelation : ByInstance) + published.Name;
        var runs = waiting.Count > 0 ? [.. waiting.Distinct()] : Unfinished(session, published).FindAll(published.MayContinue);
        var full = runs.FindAll(run => !HasRoom(run));
        foreach (var run in runs.Except(full))
        {
            var item = new WorkItemRow($"{published.Id}-{run}", run, WorkItemKind.ResumeBookmark, target, published.Input, now);
            session.Add(CheckpointStatements.WorkItem(item));
        }

        return new(waiting.FindAll(run => !full.Contains(run)), [], []) { Early = [.. runs.Except(full).Except(waiting)], Full = full };

        // Other events must not keep out the one that the run waits for.
        bool HasRoom(string run)
        {
            var unused = session.Rows(Unused, row => (Length: row.GetInt32(0), Target: row.GetString(1)), run);
            var isAwaited = waiting.Count > 0 && !unused.Exists(other => other.Target == target);
            return isAwaited || (unused.Count < MostEvents && unused.Sum(other => other.Length) < MostCharacters);
        }
    }

    private static List<string> Unfinished(WriteSession session, PublishedEvent published) => published.InstanceId is null
        ? session.Strings("SELECT Id FROM Instances WHERE CorrelationId=@p0 AND Status=0", published.CorrelationId)
        : session.Strings(
            "SELECT Id FROM Instances WHERE Id=@p0 AND Status=0 AND (CAST(@p1 AS TEXT) IS NULL OR CorrelationId=@p1)",
            published.InstanceId, published.CorrelationId);
}
