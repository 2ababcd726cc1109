namespace Masterplan.Rehearsal.Virtual;

/// <summary>
/// Drives the virtual clocks of a process whose thread pool has one thread. An empty queue then proves that nothing executes, also in
/// libraries, and all work happens in a repeatable order. Code that blocks until other work of the pool has ended would never return.
/// </summary>
internal static class SingleThread
{
    private static readonly Lock Gate = new();
    private static readonly Slice NextSlice = new();
    private static VirtualClock[] _clocks = [];
    private static int _isQueued;

    /// <summary>Limits the pool for the rest of this process, and runs the work there.</summary>
    public static Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        ThreadPool.GetMinThreads(out _, out var fewestForIo);
        ThreadPool.GetMaxThreads(out _, out var mostForIo);
        ThreadPool.SetMinThreads(1, fewestForIo);
        ThreadPool.SetMaxThreads(1, mostForIo);
        return Task.Run(work);
    }

    internal static void Add(VirtualClock clock)
    {
        ThreadPool.GetMaxThreads(out var threads, out _);
        if (threads != 1)
            throw new InvalidOperationException("A virtual clock needs a thread pool with one thread. Remove any setting of its size.");
        lock (Gate)
            _clocks = [.. _clocks, clock];
    }

    internal static void Remove(VirtualClock clock)
    {
        lock (Gate)
            _clocks = [.. _clocks.Where(other => other != clock)];
    }

    internal static void Wake()
    {
        if (Interlocked.Exchange(ref _isQueued, 1) == 0)
            ThreadPool.UnsafeQueueUserWorkItem(NextSlice, preferLocal: false);
    }

    private sealed class Slice : IThreadPoolWorkItem
    {
        public void Execute()
        {
            Volatile.Write(ref _isQueued, 0);
            var hasWork = ThreadPool.PendingWorkItemCount > 0;
            if (!hasWork)
            {
                foreach (var clock in Volatile.Read(ref _clocks))
                    hasWork |= clock.FireNext();
            }

            if (hasWork)
                Wake();
        }
    }
}
