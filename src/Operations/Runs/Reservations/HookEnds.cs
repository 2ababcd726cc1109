using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Gates;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>Starts the owed hooks of every turn that ends before its last step.</summary>
internal sealed class HookEnds(
    IServiceProvider services, IWorkflowInstances instances, HookBook book, TimeProvider clock)
    : IWorkflowCancellationHandler, IAbandonedBodyHandler, IActivitySkipHandler
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private HookRunner Runner => services.GetRequiredService<HookRunner>();

    public Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken) =>
        OnEndingAsync(instance, cancellationToken);

    public async Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        foreach (var owed in await book.HeldByAsync(instance.Id, cancellationToken))
            await Runner.HandOverAsync(owed, OwedHook.Aborted, cancellationToken);
        if (instance.DefinitionId != RunDetachedHooks.Workflow)
            return;

        // A reservation is left only if a person has cancelled this run, or skipped its step.
        var run = await instances.GetAsync(instance.Id, cancellationToken);
        var left = book.Find(RunDetail.Input(run, "Turn") ?? "");
        if (RunDetail.Input(run, "Phase") == HookPhase.After && left is { IsOver: true, IsAwaited: false })
            await Runner.WaiveAsync(left, cancellationToken);
    }

    public async Task ReleaseAsync(EndedBody body)
    {
        var held = await book.HeldByAsync(body.Root.WorkflowExecutionContext.Id, CancellationToken.None);
        foreach (var owed in held.Where(one => !body.BusySubjects.Contains(one.Node)))
            await Runner.HandOverAsync(owed, OwedHook.Aborted, CancellationToken.None);
    }

    /// <summary>A skip waives only the second hooks whose failure the person has seen.</summary>
    public async Task OnSkippingAsync(ActivityExecutionContext context)
    {
        if (context.Activity is not (RunHooksAfter or RunJoinHooks or ApplySettings))
            return;

        var node = Turn.NodeOf(context);
        var held = await book.HeldByAsync(context.WorkflowExecutionContext.Id, CancellationToken.None);
        foreach (var owed in held.Where(one => node is null || one.Node == node))
        {
            if (owed is { IsOver: true, IsStuck: true, IsAwaited: true })
                await Runner.WaiveAsync(owed, CancellationToken.None);
            else
                await Runner.HandOverAsync(owed, OwedHook.Aborted, CancellationToken.None);
        }
    }

    /// <summary>A child ends after its cancelled root. A command must not exit in between.</summary>
    public async Task WaitForHandOversAsync(CancellationToken token)
    {
        var began = clock.GetTimestamp();
        foreach (var owed in await book.ListAsync(token))
        {
            while (await OutlivesRootAsync(owed.Holder, token) && clock.GetElapsedTime(began) < Patience)
                await Task.Delay(Pause, clock, token);
        }
    }

    /// <summary>A run ends even if its handlers fail, so the periodic check tries again.</summary>
    public async Task HandOverOrphansAsync(CancellationToken token)
    {
        foreach (var owed in await book.ListAsync(token))
        {
            if (await instances.FindAsync(owed.Holder, token) is not { FinishedAt: null })
                await Runner.HandOverAsync(owed, OwedHook.Aborted, token);
        }
    }

    private async Task<bool> OutlivesRootAsync(string id, CancellationToken token) =>
        await instances.FindAsync(id, token) is { FinishedAt: null } holder
        && await instances.FindAsync(holder.RootInstanceId, token) is { FinishedAt: not null };
}
