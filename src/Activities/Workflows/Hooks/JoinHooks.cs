using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Hooks;

/// <summary>
/// Runs the hooks of new nodes. A launch records that they are due, and the first run that sees the node Ready starts them.
/// So they also follow a launch whose own run was cancelled.
/// </summary>
internal sealed class JoinHooks(ClusterScope scope)
{
    private ReservationBook Reservations => scope.Service<ReservationBook>();

    /// <summary>Precedes the order of a machine.</summary>
    public void Expect(string node)
    {
        if (HooksOf(node).Count > 0)
            Reservations.Save(KeyOf(node), new ExpectedJoin(node, Informed: []));
    }

    public void NoteInformed(string node, IEnumerable<HookSpec> hooks)
    {
        if (Reservations.Find<ExpectedJoin>(KeyOf(node)) is { } join)
            Reservations.Save(KeyOf(node), join with { Informed = [.. hooks.Select(hook => hook.Name)] });
    }

    /// <summary>Without <paramref name="waits"/>, a run of their own follows the hooks, and their failure stops nothing.</summary>
    public async Task<Progress> RunAsync(bool waits)
    {
        if (scope.Plan.Spec.Hooks.Count == 0)
            return Progress.Skipped;

        var joins = await Reservations.ListAsync<ExpectedJoin>(scope.Cluster, ReservationKinds.Joins, scope.CancellationToken);
        return await scope.WorkAsync(() => StartAsync(joins, waits), forecast: () => ListAsync(joins));
    }

    private async Task<Progress> StartAsync(IReadOnlyList<ExpectedJoin> joins, bool waits)
    {
        var nodes = joins.Count == 0 ? [] : await (await scope.AnyApiServerAsync()).NodesAsync(scope.CancellationToken);
        var ready = nodes.Where(node => node.IsReady()).Select(node => node.Metadata.Name).ToHashSet(StringComparer.Ordinal);
        var isAwaited = waits && !(await scope.FootprintAsync()).IsRecovery;
        foreach (var join in joins)
        {
            var isDue = DueOf(join).Count > 0;
            if (!isDue || (ready.Contains(join.Node) && await TryReserveAsync(join, isAwaited)))
                Reservations.Delete(KeyOf(join.Node));
        }

        return await new TurnHooks(scope, HookEvent.Join).AfterAsync(_ => true);
    }

    /// <summary>False for the Node object of a predecessor, and while the turn of a replacement may still announce the node.</summary>
    private async Task<bool> TryReserveAsync(ExpectedJoin join, bool isAwaited)
    {
        var book = new HookBook(Reservations);
        var turns = await book.OfNodeAsync(join.Node, scope.CancellationToken);
        if (turns.Exists(owed => !owed.IsOver) || (await scope.NodeAsync(join.Node)).ConfiguredAt is null)
            return false;

        // With the instance in the id, a repetition after a crash finds the same runs.
        var machine = await scope.InstanceAsync(join.Node);
        var turn = $"join-{machine.ResourceId}";
        if (book.Find(turn) is not null)
            return true;

        book.Add(new(turn, scope.Cluster, join.Node, HookEvent.Join)
        {
            Run = scope.Run,
            Holder = scope.Context.WorkflowExecutionContext.Id,
            IsAwaited = isAwaited,
            Machine = machine,
            Owed = DueOf(join),
            Outcome = OwedHook.Done,
        });
        return true;
    }

    private async Task ListAsync(IReadOnlyList<ExpectedJoin> joins)
    {
        foreach (var join in joins)
        {
            var owed = new OwedHook("", scope.Cluster, join.Node, HookEvent.Join);
            await scope.ListAsync(DueOf(join).ConvertAll(hook => owed.ChangeOf(hook, HookPhase.After)));
            Reservations.Delete(KeyOf(join.Node));
        }
    }

    private List<HookSpec> HooksOf(string node) =>
        TurnHooks.Of(scope.Plan, node, HookEvent.Join).FindAll(hook => hook.Has(HookPhase.After));

    private List<HookSpec> DueOf(ExpectedJoin join) => HooksOf(join.Node).FindAll(hook => !join.Informed.Contains(hook.Name));

    private ReservationKey KeyOf(string node) => new(scope.Cluster, ReservationKinds.Joins, node);

    /// <summary>The informed hooks have heard of the machine at the end of its replacement.</summary>
    private sealed record ExpectedJoin(string Node, IReadOnlyList<string> Informed);
}
