namespace Masterplan.Runtime.Authoring.State;

/// <summary>The changes of one step, stored in one transaction.</summary>
internal sealed class Checkpoint(InstanceRow instance)
{
    public InstanceRow Instance { get; } = instance;

    /// <summary>Null deletes the part.</summary>
    public Dictionary<string, string?> Parts { get; } = [];

    public List<JournalEntry> Journal { get; } = [];

    public Dictionary<string, ActivityExecutionContext> Executions { get; } = [];

    public List<Bookmark> NewBookmarks { get; } = [];

    public List<string> DeletedBookmarks { get; } = [];

    public List<Incident> NewIncidents { get; } = [];

    public List<(string ActivityInstanceId, string Resolution)> Resolved { get; } = [];

    public List<string> ResolveIncidentsOf { get; } = [];

    public List<NewInstance> Children { get; } = [];

    /// <summary>Activity executions whose unfinished child runs are cancelled.</summary>
    public List<string> CancelChildrenOf { get; } = [];

    public bool CancelAllChildren { get; set; }

    public List<WorkItemRow> WorkItems { get; } = [];

    public List<string> DoneWorkItems { get; } = [];

    public List<PublishedEvent> PublishedEvents { get; } = [];

    public List<RunEvent> Events { get; } = [];

    /// <summary>The version of its definition with which the run continues.</summary>
    public DefinitionRow? NewVersion { get; set; }

    public bool Release { get; set; }

    /// <summary>Set by the store: other runs that have work after this commit.</summary>
    public List<string> Signals { get; } = [];

    public List<EventOutcome> Published { get; } = [];

    /// <summary>A part that was never stored needs no deletion.</summary>
    public HashSet<string> StoredParts { get; init; } = [];

    public void DeletePart(string key)
    {
        if (StoredParts.Contains(key))
            Parts[key] = null;
        else
            Parts.Remove(key);
    }
}

/// <summary><c>Resumed</c> has one run per bookmark. <c>Refused</c> has workflows that an unfinished run prevented from starting.</summary>
internal sealed record EventOutcome(
    IReadOnlyList<string> Resumed, IReadOnlyList<InstanceRow> Started, IReadOnlyList<(string DefinitionId, string Running)> Refused)
{
    /// <summary>Runs that got the event before they wait for it.</summary>
    public IReadOnlyList<string> Early { get; init; } = [];

    /// <summary>Runs that did not get the event, because they have too many unused ones.</summary>
    public IReadOnlyList<string> Full { get; init; } = [];
}

internal enum FinishReason
{
    None,
    Finished,
    Faulted,
    Cancelled,
}
