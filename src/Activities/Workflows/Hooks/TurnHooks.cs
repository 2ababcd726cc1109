using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Hooks;

/// <summary>The hooks as a step sees them.</summary>
internal sealed class TurnHooks(ClusterScope scope, string reason)
{
    public const string Removal = "removal";

    private string Holder => scope.Context.WorkflowExecutionContext.Id;

    private CancellationToken Token => scope.CancellationToken;

    private HookBook Book => new(scope.Service<ReservationBook>());

    private IHookRuns Runs => scope.FindService<IHookRuns>()
        ?? throw new ConfigurationException("The spec", "hooks", "Only Masterplan's own server runs hooks.");

    public static List<HookSpec> Of(ClusterPlan plan, string name, string reason = HookEvent.Turn)
    {
        if (plan.Spec.Hooks.Count == 0 || plan.FindNode(name) is not { } node)
            return [];
        return [.. plan.Spec.Hooks.Where(hook => hook.Covers(node) && hook.RunsFor(reason))];
    }

    public async Task<Progress> BeforeAsync(params IEnumerable<string> nodes)
    {
        var held = await Book.HeldByAsync(Holder, Token);
        var awaited = new List<OwedHook>();
        foreach (var node in nodes)
        {
            var owed = held.Find(one => one.Node == node && !one.IsOver) ?? await ReserveAsync(node);
            if (owed is { Ahead.Count: > 0 })
                await scope.PublishRecordsAsync();

            if (owed is { IsAwaited: true })
                awaited.Add(owed);
            else if (owed is { Ahead.Count: > 0 })
                await Runs.DetachAsync(owed, HookPhase.Before, Token);
        }

        return await WaitAsync(awaited, HookPhase.Before);
    }

    public async Task<Progress> AfterAsync(Predicate<string> isNodeDone)
    {
        var held = await Book.HeldByAsync(Holder, Token);
        var awaited = new List<OwedHook>();
        foreach (var owed in held.Where(one => one.Reason == reason && isNodeDone(one.Node)))
        {
            var machine = await scope.FindInstanceAsync(owed.Node) ?? owed.Machine;
            var current = Book.Change(owed, stored => stored with { Machine = machine });
            NoteSuccessor(owed.Node);
            if (current.IsAwaited)
                awaited.Add(Book.Change(owed, stored => stored.Ended(OwedHook.Done)));
            else
                await scope.Service<HookRunner>().HandOverAsync(owed, OwedHook.Done, Token);
        }

        return await WaitAsync(awaited, HookPhase.After);
    }

    public async Task PreviewAsync(string node, string phase)
    {
        var hooks = Of(scope.Plan, node, reason);
        if (hooks.Count == 0)
            return;

        if (phase == HookPhase.After)
        {
            hooks = [.. hooks.OrderBy(hook => hook.Has(HookPhase.Before)).Reverse()];
            NoteSuccessor(node);
        }
        else if (await IsAwaitedAsync(node))
        {
            await ObstructIfBrokenAsync(hooks);
        }

        var owed = new OwedHook("", scope.Cluster, node, reason);
        foreach (var hook in hooks.Where(one => one.Has(phase)))
            await scope.ListAsync(owed.ChangeOf(hook, phase));
    }

    /// <summary>The end of a replacement announces the new machine, so these hooks do not hear of it again as a join.</summary>
    private void NoteSuccessor(string node)
    {
        if (reason is "replacement" or "repair")
            new JoinHooks(scope).NoteInformed(node, Of(scope.Plan, node));
    }

    private async Task ObstructIfBrokenAsync(List<HookSpec> hooks)
    {
        try
        {
            await Runs.CheckAsync(scope.Plan.Spec, hooks.Contains, Token);
        }
        catch (ConfigurationException refusal)
        {
            scope.Obstruct(refusal.Message);
        }
    }

    private async Task<OwedHook?> ReserveAsync(string node)
    {
        var hooks = Of(scope.Plan, node, reason);
        if (hooks.Count == 0 || await Runs.IsInHookAsync(Holder, Token))
            return null;

        // An earlier step of the run may have begun the hooks. The turn takes them over.
        var ofNode = await Book.OfNodeAsync(node, Token);
        if (ofNode.Find(one => one.Run == scope.Run && one.Reason == reason && !one.IsOver) is { } begun)
            return Book.Change(begun, stored => stored with { Holder = Holder });

        // A first workflow must not begin if the second could not follow.
        var isAwaited = await IsAwaitedAsync(node);
        if (isAwaited)
            await Runs.CheckAsync(scope.Plan.Spec, hooks.Contains, Token);

        var turn = Surroundings.Current.NewId().ToString("N");
        var owed = new OwedHook(turn, scope.Cluster, node, reason)
        {
            Run = scope.Run,
            Holder = Holder,
            IsAwaited = isAwaited,
            Machine = await scope.FindInstanceAsync(node),
            Ahead = hooks.FindAll(hook => hook.Has(HookPhase.Before)),
            Owed = [.. hooks.Where(hook => !hook.Has(HookPhase.Before)).Reverse()],
        };
        Book.Add(owed);
        return owed;
    }

    /// <summary>Whoever replaces or removes a node that is down makes a repair too.</summary>
    private async Task<bool> IsAwaitedAsync(string node)
    {
        if (reason != HookEvent.Teardown && (await scope.FootprintAsync()).IsRecovery)
            return false;
        if (reason is not ("replacement" or Removal) || scope.IsAssumed(node))
            return true;

        var isMaster = scope.Plan.Node(node).Role == NodeRole.Master;
        var api = isMaster ? await scope.FindApiServerAsync() : await scope.AnyApiServerAsync();
        return api is not null && (await api.NodeAsync(node, Token))?.IsReady() == true;
    }

    private async Task<Progress> WaitAsync(List<OwedHook> hooks, string phase)
    {
        if (hooks.Count == 0)
            return Progress.Done;
        var waiting = await scope.Service<HookRunner>().RunAsync(hooks, phase, Token);
        if (waiting.IsDone)
            return Progress.Done;

        DurableActivity.RenewDeadline(scope.Context);
        await scope.KeepLockAsync();
        return waiting;
    }
}
