using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Execution.Hosts;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

/// <summary>Takes the lease of a run, restores it from its last checkpoint, and gives it to <see cref="InstanceExecution"/>.</summary>
internal sealed class InstanceRunner(
    RuntimeStore store,
    WorkflowGraphs graphs,
    IServiceScopeFactory scopes,
    ExecutionServices services,
    RuntimeOptions options,
    RunEventHub events,
    HostNotifications notifications,
    StoreHealth health,
    StoreAvailability availability,
    ConcurrencyLimit limit,
    DeclinedRuns declined,
    ILogger<InstanceRunner> log)
{
    public async Task RunAsync(RunSlot slot, CancellationToken stopping)
    {
        try
        {
            slot.TakeSignal();
            if (stopping.IsCancellationRequested)
                return;

            var loaded = await store.AcquireAsync(slot.InstanceId);
            if (loaded is not null)
                await RunWithinLimitAsync(loaded, slot, stopping);
            else if (!options.IsExclusive && await store.IsElsewhereAsync(slot.InstanceId))
                notifications.SignalRun(slot.InstanceId);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The run stays at its last checkpoint, and continues when a host starts.
        }
        catch (LeaseLostException e)
        {
            log.LogInformation("{Message}", e.Message);
        }
        catch (Exception e) when (store.Engine.IsAway(e))
        {
            // The run stays at its last checkpoint, and this host keeps the lease. WorkWatch continues it when the database is available.
            log.LogInformation(e, "Run '{InstanceId}' waits for the database.", slot.InstanceId);
            availability.Notice(e);
        }
        catch (StoreException e)
        {
            health.Report(e);
        }
        catch (Exception e)
        {
            log.LogError(e, "Run '{InstanceId}' could not be executed. It stays at its last checkpoint.", slot.InstanceId);
            health.Stuck(slot.InstanceId, e);
        }
    }

    /// <summary>After two hosts have died, the step runs alone. If a third one dies, this step is the cause.</summary>
    private async Task RunWithinLimitAsync(LoadedInstance loaded, RunSlot slot, CancellationToken stopping)
    {
        var isAlone = loaded.Row.Interruptions == 2;
        await limit.AcquireAsync(isAlone, stopping);
        try
        {
            if (isAlone)
                await store.NoteInterruptionsAsync(loaded.Row, 3);
            else if (loaded.Row.Interruptions == 1)
                await store.NoteInterruptionsAsync(loaded.Row, 1);

            await RestoreAndRunAsync(loaded, slot, stopping);
        }
        finally
        {
            limit.Release(isAlone);
        }
    }

    private async Task RestoreAndRunAsync(LoadedInstance loaded, RunSlot slot, CancellationToken stopping)
    {
        await using var scope = scopes.CreateAsyncScope();
        WorkflowExecutionContext workflow;
        try
        {
            var graph = await graphs.GetAsync(loaded.Row.DefinitionVersionId);
            workflow = InstanceRestorer.Restore(loaded, graph, scope.ServiceProvider, slot.Cancellation.Token);
        }
        catch (Exception e) when (BlockedRuns.LacksActivity(e) && declined.TryDecline(loaded.Row))
        {
            await store.ReleaseAsync(loaded.Row);
            return;
        }
        catch (Exception e) when (BlockedRuns.Blocks(e, store.Engine))
        {
            await new BlockedRuns(store, services).HandleAsync(loaded, e, scope.ServiceProvider, stopping);
            return;
        }

        if (!BlockedRuns.TryUnblock(workflow, loaded.WorkItems))
        {
            await store.ReleaseAsync(loaded.Row);
            return;
        }

        var invoker = new ActivityInvoker(workflow, store.Engine, options, events) { Stopping = stopping };
        using var logScope = log.BeginScope(new Dictionary<string, object?>(StringComparer.Ordinal)
        {
            ["masterplan.run"] = loaded.Row.RootInstanceId,
            ["masterplan.instance"] = loaded.Row.Id,
            ["masterplan.definition"] = loaded.Row.DefinitionId,
            ["masterplan.cluster"] = loaded.Row.CorrelationId,
        });
        await new InstanceExecution(workflow, invoker, loaded.WorkItems, services, slot, stopping).RunAsync();
    }
}
