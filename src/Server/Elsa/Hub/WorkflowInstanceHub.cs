using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Instances;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.SignalR;

namespace Masterplan.Server.Elsa.Hub;

[Authorize(nameof(AccessRole.Viewer))]
internal sealed class WorkflowInstanceHub(ObservedInstances observed, Accounts accounts) : Hub<IInstanceObserver>
{
    public const string Path = "/elsa/hubs/workflow-instance";

    public override Task OnConnectedAsync()
    {
        // SignalR disposes the hub after this call, but not its context.
        var connection = Context;
        _ = accounts.WatchAsync(connection.User!, connection.Abort, connection.ConnectionAborted);
        return base.OnConnectedAsync();
    }

    public async Task ObserveInstanceAsync(string instanceId)
    {
        await Groups.AddToGroupAsync(Context.ConnectionId, instanceId, Context.ConnectionAborted);
        observed.Add(instanceId, Context.ConnectionId);
        // The viewer missed what happened since it read the run.
        await Clients.Caller.WorkflowInstanceUpdatedAsync(new { WorkflowInstanceId = instanceId });
    }

    public override Task OnDisconnectedAsync(Exception? exception)
    {
        observed.Remove(Context.ConnectionId);
        return base.OnDisconnectedAsync(exception);
    }
}

/// <summary>Public, because SignalR generates a class from it.</summary>
public interface IInstanceObserver
{
    Task ActivityExecutionLogUpdatedAsync(object message);

    Task WorkflowExecutionLogUpdatedAsync(object message);

    Task WorkflowInstanceUpdatedAsync(object message);
}

internal sealed class ObservedInstances
{
    private readonly ConcurrentDictionary<(string Instance, string Connection), bool> _pairs = new();

    public void Add(string instance, string connection) => _pairs[(instance, connection)] = true;

    public void Remove(string connection)
    {
        foreach (var (pair, _) in _pairs.Where(pair => pair.Key.Connection == connection))
            _pairs.TryRemove(pair, out _);
    }

    public bool Contains(string instance) => _pairs.Any(pair => pair.Key.Instance == instance);
}

internal sealed class InstanceBroadcast(IRunEvents events, ObservedInstances observed, IRunHistory history,
    IHubContext<WorkflowInstanceHub, IInstanceObserver> hub, TimeProvider clock, ILogger<InstanceBroadcast> log) : BackgroundService
{
    /// <summary>Each message makes a viewer read the run, its journal and its variables again.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var changes = new ConcurrentQueue<RunEvent>();
        await using var signal = new RunSignal(events, IsNoted, clock);
        while (true)
        {
            await signal.WaitAsync(Timeout.InfiniteTimeSpan, stoppingToken);
            await Task.Delay(Pause, clock, stoppingToken);
            var noted = new List<RunEvent>();
            while (changes.TryDequeue(out var happened))
                noted.Add(happened);
            foreach (var instance in noted.GroupBy(happened => happened.InstanceId, happened => happened.NodeId))
                await NotifyAsync(instance.Key, instance.OfType<string>().ToHashSet(), stoppingToken);
        }

        bool IsNoted(RunEvent happened)
        {
            if (!observed.Contains(happened.InstanceId))
                return false;
            changes.Enqueue(happened);
            return true;
        }
    }

    private async Task NotifyAsync(string instance, HashSet<string> nodes, CancellationToken cancellationToken)
    {
        try
        {
            var observers = hub.Clients.Group(instance);
            if (nodes.Count > 0)
                await observers.ActivityExecutionLogUpdatedAsync(
                    new { Stats = (await history.StatsAsync(instance, nodes, cancellationToken)).Select(ActivityExecutionModel.Stats) });
            await observers.WorkflowExecutionLogUpdatedAsync(new { });
            await observers.WorkflowInstanceUpdatedAsync(new { WorkflowInstanceId = instance });
        }
        catch (RuntimeException exception)
        {
            log.LogWarning("Viewers of run '{Instance}' were not notified of a change: {Message}", instance, exception.Message);
        }
    }
}
