using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Operations;

namespace Masterplan.Activities.Cloud;

/// <summary>A change whose outcome is unknown is looked up, never repeated blindly.</summary>
public abstract class CloudActivity : ClusterActivity, IOnlyChanges
{
    private const string OperationsProperty = "Operations";

    protected abstract Task<CloudStep> NextAsync(ClusterScope scope);

    protected override Task<Progress> AttemptAsync(ClusterScope scope) => ConvergeAsync(scope, () => NextAsync(scope));

    internal static async Task<Progress> ConvergeAsync(ClusterScope scope, Func<Task<CloudStep>> next)
    {
        if (await PendingAsync(scope) is { } pending)
            return pending;
        while (true)
        {
            var step = await next();
            if (step.IsSettled)
                return Progress.Done;
            if (step.Changes.Count == 0)
                return Progress.NotYet(step.Awaited, OperationPolling.Delay(TimeSpan.Zero));
            if (Follow(scope,
                [.. step.Changes.Select(change =>
                    (change.Operation, new PendingOperation(change.Operation.Id, change.What, scope.Clock.GetUtcNow())))]) is { } progress)
                return progress;
        }
    }

    private static async Task<Progress?> PendingAsync(ClusterScope scope)
    {
        if (scope.Context.GetProperty<string>(OperationsProperty) is not { Length: > 0 } json)
            return null;
        var found = new List<(Operation, PendingOperation)>();
        foreach (var pending in JsonSerializer.Deserialize<IReadOnlyList<PendingOperation>>(json)!)
        {
            try
            {
                found.Add((await scope.Cloud.Operations.GetAsync(pending.Id, scope.CancellationToken), pending));
            }
            catch (ExoscaleException exception) when (exception.Kind == ExoscaleErrorKind.NotFound)
            {
                // The next attempt finds out how it ended.
            }
        }

        return Follow(scope, found);
    }

    /// <summary>Stores the running operations before it reports a failed one.</summary>
    private static Progress? Follow(ClusterScope scope, IReadOnlyList<(Operation Now, PendingOperation Known)> operations)
    {
        var pending = operations.Where(operation => operation.Now.IsPending).Select(operation => operation.Known).ToList();
        scope.Context.SetProperty(OperationsProperty, pending.Count == 0 ? "" : JsonSerializer.Serialize(pending));
        foreach (var (now, known) in operations.Where(operation => !operation.Now.IsPending))
            now.EnsureSuccess(known.What);
        if (pending.Count == 0)
            return null;
        var what = pending.Count == 1 ? pending[0].What : $"{pending[0].What}, and {pending.Count - 1} more";
        var running = scope.Clock.GetUtcNow() - pending.Min(operation => operation.Since);
        var usual = OperationPolling.Delay(scope.Tempo.ToCloud(running));
        var longest = scope.Context.Activity is DurableActivity step ? scope.Context.Get(step.Ceiling) : usual;
        return Progress.NotYet(what, longest > TimeSpan.Zero && longest < usual ? longest : usual);
    }

    private sealed record PendingOperation(Guid Id, string What, DateTimeOffset Since);
}

public abstract class CloudNodeActivity : NodeActivity, IOnlyChanges
{
    protected abstract Task<CloudStep> NextAsync(ClusterScope scope, PlannedNode node);

    protected override Task<Progress> AttemptAsync(ClusterScope scope, string name) =>
        CloudActivity.ConvergeAsync(scope, () => NextAsync(scope, scope.Plan.Node(name)));
}

public sealed record CloudStep(IReadOnlyList<(Operation Operation, string What)> Changes, string Awaited = "")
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

    public static Task<CloudStep> ChangeAsync(ClusterScope scope, string what, Func<Task<Operation>> begin) =>
        ChangeAsync(scope, new Change(ChangeKind.Api, what), begin);

    public static Task<CloudStep> CreateAsync(
        ClusterScope scope, string kind, string name, string what, Func<Task<Operation>> begin) =>
        CreateAsync(scope, kind, name, new Change(ChangeKind.Api, what), begin);

    public static Task<CloudStep> ChangeAllAsync<T>(
        ClusterScope scope, IReadOnlyList<T> wanted, Func<T, Task<Operation>> begin, Func<T, string> what) =>
        ChangeAllAsync(scope, wanted, begin, one => new Change(ChangeKind.Api, what(one)));

    /// <summary>In a preview, a change is settled at once, so that the step continues with its next decision.</summary>
    internal static async Task<CloudStep> ChangeAsync(
        ClusterScope scope, Change change, Func<Task<Operation>> begin)
    {
        var operation = await scope.ChangeAsync([change], begin);
        return scope.Preview is null ? new([(operation, change.What)]) : Settled;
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
            throw new ConfigurationException(
                $"The {kind} '{name}'", "",
                $"This run has created it {MostOrders} times, but the cloud does not list it. Look at what the cloud lists, delete what is "
                    + $"left over, cancel this run, and run `masterplan bootstrap {scope.Cluster}`.");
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
                begun.AddRange((await ChangeAsync(scope, change(one), () => begin(one))).Changes);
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
