using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Hooks;

/// <summary>Runs the hooks of each reservation one after another. Every call can be repeated after a crash.</summary>
internal sealed class HookRunner(
    HookBook book,
    IHookRuns runs,
    IOperations operations,
    IClusterRuns clusterRuns,
    ChangeLog changes,
    TimeProvider clock)
{
    /// <summary>Done once all hooks of the phase have succeeded. After an exception, a call retries.</summary>
    public async Task<Progress> RunAsync(
        IEnumerable<OwedHook> hooks, string phase, CancellationToken token)
    {
        string? waiting = null;
        var failed = new List<OwedHook>();
        foreach (var owed in hooks)
        {
            if (await AdvanceAsync(owed, phase, token) is { } reason)
                waiting ??= reason;
            else if (book.Find(owed.Turn) is { } settled && FailuresOf(settled, phase).Any())
                failed.Add(settled);
            else if (phase == HookPhase.After)
                book.Delete(owed);
        }

        if (waiting is not null)
            return Progress.NotYet(waiting);
        if (failed.Count == 0)
            return Progress.Done;

        failed.ForEach(owed => book.Change(owed, stored => stored.Reported(phase)));
        throw new HookException(string.Join(' ', failed.SelectMany(owed => FailuresOf(owed, phase))));
    }

    /// <summary>Ends the turn, and leaves its owed hooks to a run of their own.</summary>
    public Task HandOverAsync(OwedHook owed, string outcome, CancellationToken token)
    {
        if (owed.IsAwaited || !owed.IsOver)
            book.Change(owed, stored => stored.Ended(outcome) with { IsAwaited = false, IsStuck = false });
        return runs.DetachAsync(owed, HookPhase.After, token);
    }

    /// <summary>A person has decided to do without the owed hooks.</summary>
    public async Task WaiveAsync(OwedHook owed, CancellationToken token)
    {
        if (owed.Call is { } call && await runs.FindAsync(call.Key, token) is { } run)
            await clusterRuns.CancelAsync(run, token);
        book.Delete(owed);
    }

    private static IEnumerable<string> FailuresOf(OwedHook owed, string phase) =>
        from call in owed.Failed
        where call.Phase == phase
        select $"Hook '{call.Hook.Name}' failed {HookEvent.Moment(phase, owed.Reason)} of '{owed.Node}'. {call.Problem}";

    /// <summary>Returns the reason to wait, or null at the end of the phase.</summary>
    private async Task<string?> AdvanceAsync(OwedHook owed, string phase, CancellationToken token)
    {
        if (owed is { Calls: 0, IsOver: false } && await HasPredecessorAsync(owed, token))
            return $"The hooks of an earlier turn of '{owed.Node}' are still running";

        while (true)
        {
            owed = book.Change(owed, stored => stored.Next(phase, clock.GetUtcNow()));
            if (owed.Call is null)
                return null;
            if (await FollowAsync(owed, token) is { } waiting)
                return waiting;
        }
    }

    /// <summary>The second hook of a cancelled turn would undo the first hook of the next turn.</summary>
    private async Task<bool> HasPredecessorAsync(OwedHook owed, CancellationToken token)
    {
        foreach (var other in await book.OfNodeAsync(owed.Node, token))
        {
            if (other.IsOver && await runs.IsWorkingAsync(other, HookPhase.After, token))
                return true;
        }

        return false;
    }

    /// <summary>Returns the reason to wait, or null once the call has ended.</summary>
    private async Task<string?> FollowAsync(OwedHook owed, CancellationToken token)
    {
        var call = Update(owed, stored => stored.At(clock.GetUtcNow()));
        if (await runs.FindAsync(call.Key, token) is not { } run)
            return await StartAsync(owed, call, token);

        var result = await operations.ReadAsync(run, token);
        var problem = call.Problem ?? $"Run '{run}': {result.Problem}";
        if (result.IsOver)
            return End(owed, result.Problem.Length == 0 ? "" : problem);
        if (call.Problem is null && !result.IsSuspended)
        {
            if (call.Left > TimeSpan.Zero)
                return Working(call, run);
            problem = $"Run '{run}' did not end within {call.Hook.DeadlineMinutes} min.";
        }

        Update(owed, stored => stored with { Problem = problem });
        await clusterRuns.CancelAsync(run, token);
        return $"Run '{run}' of hook '{call.Hook.Name}' is being cancelled";
    }

    private async Task<string?> StartAsync(OwedHook owed, HookCall call, CancellationToken token)
    {
        try
        {
            var start = await changes.MakeAsync(
                owed.Run,
                owed.Cluster,
                [owed.ChangeOf(call.Hook, call.Phase)],
                () => runs.StartAsync(owed, token),
                answer => answer.Run is not null,
                token);
            if (start.Run is { } run)
                return Working(call, run);
            return call.Left > TimeSpan.Zero ? start.Obstacle : End(owed, start.Obstacle);
        }
        catch (ConfigurationException refusal)
        {
            return End(owed, refusal.Message);
        }
    }

    private static string Working(HookCall call, string run) =>
        $"Hook '{call.Hook.Name}' is running as '{run}'";

    private HookCall Update(OwedHook owed, Func<HookCall, HookCall> change) =>
        book.Change(owed, stored => stored with { Call = change(stored.Call!) }).Call!;

    private string? End(OwedHook owed, string problem)
    {
        book.Change(owed, stored => stored.EndCall(problem));
        return null;
    }
}
