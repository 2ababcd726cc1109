using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Store;

/// <summary>
/// The queue of a singleton. Each new run has a bookmark with its number, and executes no step until that is resumed.
/// The transaction that starts or ends a run resumes the next one, so a crash loses no turn.
/// </summary>
internal static class StartQueue
{
    public const string BookmarkName = "Masterplan.Queue";
    public const int MostWaiting = 100;

    /// <summary>A part of each run that has entered a queue.</summary>
    private const string PartKey = "queued";

    private const string Unfinished = $"""
        SELECT i.Id, i.CorrelationId, b.Payload FROM Instances i
        LEFT JOIN Bookmarks b ON b.InstanceId=i.Id AND b.Name='{BookmarkName}' WHERE i.DefinitionId=@p0 AND i.Status=0
        """;

    private const string AnyWaiting = $"SELECT Id FROM Bookmarks WHERE Hash=@p0 AND Name='{BookmarkName}' LIMIT 1";
    private const string WaitingParent = "SELECT ParentInstanceId FROM Instances WHERE Id=@p0 AND ParentActivityInstanceId IS NOT NULL";

    /// <summary>A run of a version without a queue ends without the queue's lock. Its row's lock makes it see the new run.</summary>
    private const string LockOthers = $"""
        UPDATE Instances SET Status=Status WHERE DefinitionId=@p0 AND Status=0
        AND NOT EXISTS (SELECT 1 FROM InstanceParts p WHERE p.InstanceId=Instances.Id AND p.Key='{PartKey}')
        """;

    public static bool Applies(ActivationStrategy strategy, string? correlationId) =>
        (strategy, correlationId) is (ActivationStrategy.QueuedSingleton, _) or (ActivationStrategy.QueuedCorrelatedSingleton, not null);

    public static bool Holds(WorkflowExecutionContext run) => run.BookmarkList is [{ Name: BookmarkName }];

    /// <summary>The unfinished runs that a new one would wait for. Locks the queue.</summary>
    public static List<string> Ahead(WriteSession session, ActivationStrategy strategy, string definitionId, string? correlationId)
    {
        session.Execute(LockOthers, definitionId);
        session.Exclude(LockOf(definitionId));
        return [.. Ahead(Read(session, definitionId), TicketOf(long.MaxValue, strategy, correlationId))];
    }

    /// <summary>The runs that a queued run waits for, the active one first.</summary>
    public static List<string> Ahead(WriteSession session, string definitionId, string run)
    {
        var members = Read(session, definitionId);
        return members.Find(member => member.Id == run)?.Ticket is { } ticket ? [.. Ahead(members, ticket)] : [];
    }

    /// <summary>Throws unless the run can enter. The siblings enter before it, in the same transaction.</summary>
    public static void Check(WriteSession session, NewInstance run, IEnumerable<NewInstance> siblings)
    {
        var (row, workflow) = (run.Row, run.Row.DefinitionId);
        var others = siblings.Select(one => one.Row).Where(one => one.DefinitionId == workflow);
        var ticket = TicketOf(long.MaxValue, run.Activation, row.CorrelationId);
        var ahead = Ahead(session, run.Activation, workflow, row.CorrelationId);
        ahead.AddRange(Ahead(others.Select(one => new Member(one.Id, one.CorrelationId, null)), ticket));
        if (ahead.Count > MostWaiting)
            throw Refusal(ahead[0], $"Its queue is full: {MostWaiting} runs wait already.");

        var waiting = row.ParentActivityInstanceId is null ? null : row.ParentInstanceId;
        while (waiting is not null && !ahead.Contains(waiting))
            waiting = session.Scalar(WaitingParent, waiting) as string;
        if (waiting is not null)
            throw Refusal(waiting, "It would wait for the new run, whose turn would never come.");

        AlreadyRunningException Refusal(string active, string why) => new(workflow, row.CorrelationId, active, workflow) { Detail = why };
    }

    /// <summary>Follows the check and the insertion of new runs. A repeated write changes nothing.</summary>
    public static void Enter(WriteSession session, params IEnumerable<NewInstance> runs)
    {
        foreach (var ofWorkflow in runs.Where(run => Applies(run.Activation, run.Row.CorrelationId)).GroupBy(run => run.Row.DefinitionId))
        {
            var number = Read(session, ofWorkflow.Key).Max(member => member.Ticket?.Number) ?? 0;
            foreach (var run in ofWorkflow)
            {
                if (session.Execute(Sql.InsertPart, run.Row.Id, PartKey, "true") > 0)
                    session.Add(BookmarkOf(run.Row, TicketOf(++number, run.Activation, run.Row.CorrelationId)));
            }

            Advance(session, ofWorkflow.Key, ofWorkflow.First().Row.CreatedAt);
        }
    }

    /// <summary>Follows the last checkpoint of any run.</summary>
    public static void Leave(WriteSession session, Checkpoint last, DateTimeOffset now)
    {
        var workflow = last.Instance.DefinitionId;
        if (!last.StoredParts.Contains(PartKey) && session.Scalar(AnyWaiting, workflow) is null)
            return;

        session.Exclude(LockOf(workflow));
        last.Signals.AddRange(Advance(session, workflow, now));
    }

    private static List<string> Advance(WriteSession session, string definitionId, DateTimeOffset now)
    {
        var members = Read(session, definitionId);
        var next = members.FindAll(member => member.Ticket is { } ticket && !Ahead(members, ticket).Any()).ConvertAll(member => member.Id);
        foreach (var run in next)
            session.Add(CheckpointStatements.WorkItem(new(BookmarkOf(run), run, WorkItemKind.ResumeBookmark, BookmarkOf(run), null, now)));
        return next;
    }

    private static IEnumerable<string> Ahead(IEnumerable<Member> members, Ticket ticket) =>
        from member in members
        where member.Ticket is null || member.Ticket.Number < ticket.Number
        where ticket.CorrelationId is null || member.CorrelationId == ticket.CorrelationId
        select member.Id;

    private static List<Member> Read(WriteSession session, string definitionId)
    {
        return [.. session.Rows(Unfinished, MemberOf, definitionId).OrderBy(member => member.Ticket?.Number)];

        static Member MemberOf(DbDataReader row) =>
            new(row.GetString(0), row[1] as string, RuntimeJson.Deserialize<Ticket>(row[2] as string ?? "null"));
    }

    private static SqlStatement BookmarkOf(InstanceRow run, Ticket ticket) => CheckpointStatements.Bookmark(run.Id, new()
    {
        Id = BookmarkOf(run.Id),
        Name = BookmarkName,
        Hash = run.DefinitionId,
        Payload = ticket,
        ActivityId = "",
        ActivityNodeId = "",
        ActivityInstanceId = "",
        CreatedAt = run.CreatedAt,
    });

    private static Ticket TicketOf(long number, ActivationStrategy strategy, string? correlationId) =>
        new(number, strategy == ActivationStrategy.QueuedSingleton ? null : correlationId);

    private static string BookmarkOf(string run) => $"{run}-turn";

    private static string LockOf(string definitionId) => $"activation {definitionId}";

    /// <summary>Without a correlation id, the run waits for all runs of its workflow.</summary>
    private sealed record Ticket(long Number, string? CorrelationId);

    /// <summary>A run that has begun has no ticket.</summary>
    private sealed record Member(string Id, string? CorrelationId, Ticket? Ticket);
}
