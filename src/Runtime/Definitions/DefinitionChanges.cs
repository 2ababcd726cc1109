namespace Masterplan.Runtime.Definitions;

/// <summary>Counts the changes of definitions, and lets runs wait for those of a revision.</summary>
internal sealed class DefinitionChanges
{
    private readonly Lock _gate = new();
    private TaskCompletionSource? _next;
    private long _count;

    public long Count => Interlocked.Read(ref _count);

    /// <summary>Completes at the next change, or at the end of the revision. Null if this host is making none.</summary>
    public Task? NextOfRevision => Volatile.Read(ref _next)?.Task;

    public void Note()
    {
        Interlocked.Increment(ref _count);
        lock (_gate)
            Signal(isRevising: _next is not null);
    }

    public void SetRevising(bool isRevising)
    {
        lock (_gate)
            Signal(isRevising);
    }

    private void Signal(bool isRevising)
    {
        var next = isRevising ? new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously) : null;
        Interlocked.Exchange(ref _next, next)?.SetResult();
    }
}
