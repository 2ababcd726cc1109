using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Cloud;

/// <summary>Orders changes of the cloud. The step then waits for their operations, and looks at the cloud again.</summary>
internal static class CloudOrders
{
    // Instances that fail to start are replaced a few times. After more orders, the cloud probably does not list what it created.
    private const int MostOrders = 5;

    public static async Task<Progress> FoundAsync(ClusterScope scope, string kind, string name, string id, string? address = null)
    {
        await scope.RecordAsync(kind, name, id, address);
        return Progress.Done;
    }

    internal static async Task<Progress> ChangeAsync(
        ClusterScope scope, Change change, Func<Task<Operation>> begin)
    {
        var operation = await scope.ChangeAsync([change], begin);
        return scope.Wait(() => Of([new(operation, change.What)]));
    }

    /// <summary>For a change that the resource does not show. The step keeps the operation, and orders again only if that fails.</summary>
    internal static async Task<Progress> OnceAsync(ClusterScope scope, Guid resource, Change change, Func<Task<Operation>> begin)
    {
        var stored = new StepProperty<string>($"Operation {change.Data.Verb} {resource}");
        var operation = await scope.ObserveAsync(() => FindAsync(scope, scope.Context.Get(stored)))
            ?? await scope.ChangeAsync([change], begin);
        return scope.Wait(() =>
        {
            scope.Context.Set(stored, "");
            if (!operation.IsPending)
                operation.EnsureSuccess(change.What);

            scope.Context.Set(stored, $"{operation.Id}");
            return operation.IsPending ? Wait(change.What) : Progress.Done;
        });
    }

    /// <summary>Null also if the cloud has forgotten the operation.</summary>
    private static async Task<Operation?> FindAsync(ClusterScope scope, string? id)
    {
        try
        {
            return string.IsNullOrEmpty(id) ? null : await scope.Cloud.Operations.GetAsync(Guid.Parse(id), scope.CancellationToken);
        }
        catch (ExoscaleException exception) when (exception.Kind == ExoscaleErrorKind.NotFound)
        {
            return null;
        }
    }

    internal static Task<Progress> CreateAsync(
        ClusterScope scope, string name, Change change, Func<Task<Operation>> begin) =>
        CreateAsync(scope, change.Data.Kind, name, change, begin);

    /// <summary>The ledger has the name before the request, and the id after it.</summary>
    private static async Task<Progress> CreateAsync(
        ClusterScope scope, string kind, string name, Change change, Func<Task<Operation>> begin)
    {
        var orders = await scope.Service<ChangeLog>().TimesAsync(scope.Run, change, scope.CancellationToken);
        if (orders >= MostOrders)
        {
            var problem = $"This run has created it {MostOrders} times, but the cloud does not list it. "
                + "Look at what the cloud lists, delete what is left over, cancel this run, "
                + $"and run `masterplan bootstrap {scope.Cluster}`.";
            throw new ConfigurationException($"The {kind} '{name}'", "", problem);
        }

        await scope.AnnounceAsync(kind, name);
        var step = await ChangeAsync(scope, change, begin);
        if (!step.IsDone)
            await scope.RecordAsync(kind, name, step.Orders[0].Operation.ReferenceId.ToString());
        return step;
    }

    /// <summary>Begins independent changes before it waits for any. If a later one cannot begin, the next attempt reports why.</summary>
    internal static async Task<Progress> ChangeAllAsync<T>(
        ClusterScope scope, IReadOnlyList<T> wanted, Func<T, Task<Operation>> begin, Func<T, Change> change)
    {
        var begun = new List<CloudOrder>();
        foreach (var one in wanted)
        {
            try
            {
                var step = await ChangeAsync(scope, change(one), () => begin(one));
                begun.AddRange(step.Orders);
            }
            catch (ExoscaleException) when (begun.Count > 0)
            {
                break;
            }
        }

        return Of(begun);
    }

    /// <summary>For a state of a resource that ends by itself.</summary>
    public static Progress Wait(string what) => Progress.NotYet(new Cause.CloudRefuses(), what, OperationPolling.Delay(TimeSpan.Zero));

    public static Progress Of(List<CloudOrder> orders) =>
        orders.Count == 0 ? Progress.Done : Wait(orders[0].What) with { Orders = orders };
}
