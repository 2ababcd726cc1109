using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Cloud;

/// <summary>
/// A step that changes the cloud. It looks at the cloud, orders the next change, and waits for that operation, until nothing differs.
/// A change whose outcome is unknown is looked up, never repeated blindly.
/// </summary>
public abstract class CloudActivity : ClusterActivity, IOnlyChanges
{
    private static readonly JsonProperty<List<StoredOperation>> OperationsProperty = new("Operations");

    private protected abstract Task<Progress> NextAsync(ClusterScope scope);

    protected override Task<Progress> AttemptAsync(ClusterScope scope) => ConvergeAsync(scope, () => NextAsync(scope));

    internal static async Task<Progress> ConvergeAsync(ClusterScope scope, Func<Task<Progress>> next)
    {
        var operations = await WaitForEarlierOperationsAsync(scope);
        while (operations.IsDone)
        {
            var step = await next();
            if (step.Orders.Count == 0)
                return step;

            var now = scope.Clock.GetUtcNow();
            var ordered = step.Orders.Select(order => new Order(order.Operation, order.What, now));
            operations = WaitFor(scope, [.. ordered]);
        }

        return operations;
    }

    private static async Task<Progress> WaitForEarlierOperationsAsync(ClusterScope scope)
    {
        var earlier = scope.Context.Get(OperationsProperty);
        if (earlier is null)
            return Progress.Done;

        var orders = new List<Order>();
        foreach (var stored in earlier)
        {
            try
            {
                var operation = await scope.Cloud.Operations.GetAsync(stored.Id, scope.CancellationToken);
                orders.Add(new(operation, stored.What, stored.Since));
            }
            catch (ExoscaleException exception) when (exception.Kind == ExoscaleErrorKind.NotFound)
            {
                // The cloud has forgotten the operation. The next look at the resource shows how it ended.
            }
        }

        return WaitFor(scope, orders);
    }

    /// <summary>Stores the running operations before it reports a failed one.</summary>
    private static Progress WaitFor(ClusterScope scope, List<Order> orders)
    {
        var running = orders.FindAll(order => order.Operation.IsPending);
        Store(scope, running);
        foreach (var ended in orders.Where(order => !order.Operation.IsPending))
            ended.Operation.EnsureSuccess(ended.What);
        if (running.Count == 0)
            return Progress.Done;

        var what = running[0].What;
        if (running.Count > 1)
            what += $", and {running.Count - 1} more";

        return Progress.NotYet(new Cause.CloudRefuses(), what, PollingDelay(scope, running.Min(order => order.Since)));
    }

    private static void Store(ClusterScope scope, List<Order> running)
    {
        var stored = running.ConvertAll(order => new StoredOperation(order.Operation.Id, order.What, order.Since));
        scope.Context.Set(OperationsProperty, stored.Count == 0 ? null : stored);
    }

    private static TimeSpan PollingDelay(ClusterScope scope, DateTimeOffset since)
    {
        var usual = OperationPolling.Delay(scope.Tempo.ToCloud(scope.Clock.GetUtcNow() - since));
        if (scope.Context.Activity is not DurableActivity step)
            return usual;

        var longest = scope.Context.Get(step.Ceiling);
        if (longest > TimeSpan.Zero && longest < usual)
            return longest;

        return usual;
    }

    private sealed record Order(Operation Operation, string What, DateTimeOffset Since);

    /// <summary>Suspended runs contain this as JSON, so its fields must keep their names.</summary>
    private sealed record StoredOperation(Guid Id, string What, DateTimeOffset Since);
}

/// <summary>A <see cref="CloudActivity"/> for one node.</summary>
public abstract class CloudNodeActivity : NodeActivity, IOnlyChanges
{
    private protected abstract Task<Progress> NextAsync(ClusterScope scope, PlannedNode node);

    protected override Task<Progress> AttemptAsync(ClusterScope scope, string name) =>
        CloudActivity.ConvergeAsync(scope, () => NextAsync(scope, scope.Plan.Node(name)));
}
