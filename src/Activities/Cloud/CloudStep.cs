using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Cloud;

/// <summary>The result of one look at the cloud: operations that were ordered, something to wait for, or nothing left to do.</summary>
internal sealed record CloudStep(IReadOnlyList<(Operation Operation, string What)> Changes, string Awaited = "")
{
    // Instances that fail to start are replaced a few times. After more orders, the cloud probably does not list what it created.
    private const int MostOrders = 5;

    public static CloudStep Settled { get; } = new([]);

    public bool IsSettled => Changes.Count == 0 && Awaited.Length == 0;

    public static async Task<CloudStep> FoundAsync(ClusterScope scope, string kind, string name, string id, string? address = null)
    {
        await scope.RecordAsync(kind, name, id, address);
        return Settled;
    }

    /// <summary>In a preview, a change is settled at once, so that the step continues with its next decision.</summary>
    internal static async Task<CloudStep> ChangeAsync(
        ClusterScope scope, Change change, Func<Task<Operation>> begin)
    {
        var operation = await scope.ChangeAsync([change], begin);
        if (scope.Preview is not null)
            return Settled;

        return new([(operation, change.What)]);
    }

    internal static Task<CloudStep> CreateAsync(
        ClusterScope scope, string name, Change change, Func<Task<Operation>> begin) =>
        CreateAsync(scope, change.Data.Kind, name, change, begin);

    /// <summary>The ledger has the name before the request, and the id after it.</summary>
    private static async Task<CloudStep> CreateAsync(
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
        if (!step.IsSettled)
            await scope.RecordAsync(kind, name, step.Changes[0].Operation.ReferenceId.ToString());
        return step;
    }

    /// <summary>Begins independent changes before it waits for any. If a later one cannot begin, the next attempt reports why.</summary>
    internal static async Task<CloudStep> ChangeAllAsync<T>(
        ClusterScope scope, IReadOnlyList<T> wanted, Func<T, Task<Operation>> begin, Func<T, Change> change)
    {
        var begun = new List<(Operation, string)>();
        foreach (var one in wanted)
        {
            try
            {
                var step = await ChangeAsync(scope, change(one), () => begin(one));
                begun.AddRange(step.Changes);
            }
            catch (ExoscaleException) when (begun.Count > 0)
            {
                break;
            }
        }

        return new(begun);
    }

    public static CloudStep Waiting(string what) => new([], what);
}
