using Masterplan.Activities.Records;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Hooks;

/// <summary>Runs the hooks of each claim one after another. Every call can be repeated after a crash.</summary>
internal sealed class HookRunner(
    HookBook book,
    IHookRuns runs,
    IOperations operations,
    IClusterRuns clusterRuns,
    ChangeLog changes,
    TimeProvider clock)
{
    /// <summary>Null once all hooks of the phase have succeeded. After an exception, a call retries.</summary>
    public async Task<Progress?> RunAsync(
        IEnumerable<HookClaim> claims, string phase, CancellationToken token)
    {
        string? waiting = null;
        var failed = new List<HookClaim>();
        foreach (var claim in claims)
        {
            if (await AdvanceAsync(claim, phase, token) is { } reason)
                waiting ??= reason;
            else if (book.Find(claim.Turn) is { } settled && FailuresOf(settled, phase).Any())
                failed.Add(settled);
            else if (phase == HookPhase.After)
                book.Delete(claim);
        }

        if (waiting is not null)
            return Progress.NotYet(waiting);
        if (failed.Count == 0)
            return null;

        failed.ForEach(claim => book.Change(claim, stored => stored.Reported(phase)));
        throw new HookException(string.Join(' ', failed.SelectMany(claim => FailuresOf(claim, phase))));
    }

    /// <summary>Ends the turn, and leaves its owed hooks to a run of their own.</summary>
    public Task HandOverAsync(HookClaim claim, string outcome, CancellationToken token)
    {
        if (claim.IsAwaited || !claim.IsOver)
            book.Change(claim, stored => stored.Ended(outcome) with { IsAwaited = false, IsStuck = false });
        return runs.DetachAsync(claim, HookPhase.After, token);
    }

    /// <summary>A person has decided to do without the owed hooks.</summary>
    public async Task WaiveAsync(HookClaim claim, CancellationToken token)
    {
        if (claim.Call is { } call && await runs.FindAsync(call.Key, token) is { } run)
            await clusterRuns.CancelAsync(run, token);
        book.Delete(claim);
    }

    private static IEnumerable<string> FailuresOf(HookClaim claim, string phase) =>
        from call in claim.Failed
        where call.Phase == phase
        select $"Hook '{call.Hook.Name}' failed {phase} the turn of '{claim.Node}'. {call.Problem}";

    /// <summary>Returns the reason to wait, or null at the end of the phase.</summary>
    private async Task<string?> AdvanceAsync(HookClaim claim, string phase, CancellationToken token)
    {
        if (claim is { Calls: 0, IsOver: false } && await HasPredecessorAsync(claim, token))
            return $"The hooks of an earlier turn of '{claim.Node}' are still running";

        while (true)
        {
            claim = book.Change(claim, stored => stored.Next(phase, clock.GetUtcNow()));
            if (claim.Call is null)
                return null;
            if (await FollowAsync(claim, token) is { } waiting)
                return waiting;
        }
    }

    /// <summary>The second hook of a cancelled turn would undo the first hook of the next turn.</summary>
    private async Task<bool> HasPredecessorAsync(HookClaim claim, CancellationToken token)
    {
        foreach (var other in await book.OfNodeAsync(claim.Node, token))
        {
            if (other.IsOver && await runs.IsWorkingAsync(other, HookPhase.After, token))
                return true;
        }

        return false;
    }

    /// <summary>Returns the reason to wait, or null once the call has ended.</summary>
    private async Task<string?> FollowAsync(HookClaim claim, CancellationToken token)
    {
        var call = Update(claim, stored => stored.At(clock.GetUtcNow()));
        if (await runs.FindAsync(call.Key, token) is not { } run)
            return await StartAsync(claim, call, token);

        var result = await operations.ReadAsync(run, token);
        var problem = call.Problem ?? $"Run '{run}': {result.Problem}";
        if (result.IsOver)
            return End(claim, result.Problem.Length == 0 ? "" : problem);
        if (call.Problem is null && !result.IsSuspended)
        {
            if (call.Left > TimeSpan.Zero)
                return Working(call, run);
            problem = $"Run '{run}' did not end within {call.Hook.DeadlineMinutes} min.";
        }

        Update(claim, stored => stored with { Problem = problem });
        await clusterRuns.CancelAsync(run, token);
        return $"Run '{run}' of hook '{call.Hook.Name}' is being cancelled";
    }

    private async Task<string?> StartAsync(HookClaim claim, HookCall call, CancellationToken token)
    {
        try
        {
            var start = await changes.MakeAsync(
                claim.Run,
                claim.Cluster,
                [claim.ChangeOf(call.Hook, call.Phase)],
                () => runs.StartAsync(claim, token),
                answer => answer.Run is not null,
                token);
            if (start.Run is { } run)
                return Working(call, run);
            return call.Left > TimeSpan.Zero ? start.Obstacle : End(claim, start.Obstacle);
        }
        catch (ConfigurationException refusal)
        {
            return End(claim, refusal.Message);
        }
    }

    private static string Working(HookCall call, string run) =>
        $"Hook '{call.Hook.Name}' is running as '{run}'";

    private HookCall Update(HookClaim claim, Func<HookCall, HookCall> change) =>
        book.Change(claim, stored => stored with { Call = change(stored.Call!) }).Call!;

    private string? End(HookClaim claim, string problem)
    {
        book.Change(claim, stored => stored.EndCall(problem));
        return null;
    }
}
