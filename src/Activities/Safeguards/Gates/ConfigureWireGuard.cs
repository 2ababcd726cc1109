using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Gates;

[Activity("Masterplan", "Nodes",
    "Switches the encryption of pod traffic on or off as the spec says, and replaces its keys after a rotation. "
    + "Each round reaches all nodes and passes a gate before the next one begins.",
    DisplayName = "Configure WireGuard")]
public sealed class ConfigureWireGuard : ClusterActivity, IPreviewed
{
    private static readonly StepProperty<string> ListedRoundProperty = new("ListedRound");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var record = await TunnelRecord.ReadAsync(scope);
        var next = NextOf(scope, record.State);
        if (next is null && record.Previous is null)
            return Progress.Skipped;

        var waiting = await scope.Service<IGate>().NoteBaselineAsync(scope);
        if (!waiting.IsDone)
            return waiting;

        if (HasRoundToFinish(scope, record))
        {
            var round = await FinishRoundAsync(scope, record.Previous!, record.State);
            if (!round.IsDone)
                return round;
        }

        if (next is null)
        {
            await TunnelRecord.ChangeAsync(scope, Closed);
            return Progress.Done;
        }

        await BeginRoundAsync(scope, record.State, next);
        RenewDeadline(scope.Context);
        return Progress.NotYet($"Every node {next.RoundFrom(record.State)}", TimeSpan.Zero);
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var open = await TunnelRecord.ReadAsync(scope);
        var state = open.State;
        if (HasRoundToFinish(scope, open))
            await scope.ListAsync(ChangeOf(open.Previous!, state));

        while (NextOf(scope, state) is { } next)
        {
            await scope.ListAsync(ChangeOf(state, next));
            state = next;
        }

        await TunnelRecord.ChangeAsync(scope, record => Closed(record with { State = state }));
    }

    private static TunnelState? NextOf(ClusterScope scope, TunnelState state)
    {
        var isWanted = scope.Plan.Spec.Network.UsesWireGuard();
        return state.Next(isWanted, isWanted ? TunnelRecord.LastRotation(scope) : null);
    }

    /// <summary>A round that cannot finish must not keep the cluster from going back to plain text.</summary>
    private static bool HasRoundToFinish(ClusterScope scope, TunnelRecord record) =>
        record.Previous is not null && (scope.Plan.Spec.Network.UsesWireGuard() || NextOf(scope, record.State) != record.Previous);

    private static Change ChangeOf(TunnelState before, TunnelState after) =>
        Change.Of(Verbs.Update, Subjects.Tunnel, after.RoundFrom(before));

    private static TunnelRecord Closed(TunnelRecord record) => record.State.IsOff ? new(TunnelState.Off) : record with { Previous = null };

    private static Task<TunnelRecord> BeginRoundAsync(ClusterScope scope, TunnelState before, TunnelState after) =>
        TunnelRecord.ChangeAsync(scope, record => record with { State = after, Previous = before });

    /// <summary>A node that missed two rounds would be cut off, or send plain text. So a round needs every node.</summary>
    private static async Task UpdateAllAsync(ClusterScope scope, TunnelState before, TunnelState after)
    {
        var isListed = scope.Context.Get(ListedRoundProperty) == $"{after}";
        await scope.ChangeAsync(isListed ? [] : [ChangeOf(before, after)], async () =>
        {
            var update = new MeshUpdate(scope);
            await update.RunAsync((_, node) => node.HasJoined);
            ThrowIfAnyFailed(update);
        });
        scope.Context.Set(ListedRoundProperty, $"{after}");
    }

    private static async Task<Progress> FinishRoundAsync(ClusterScope scope, TunnelState before, TunnelState after)
    {
        await UpdateAllAsync(scope, before, after);
        var tunnels = await WaitForHandshakesAsync(scope);
        if (!tunnels.IsDone)
            return tunnels;
        if (!await Gate.AppliesAsync(scope))
            return Progress.Done;

        var verdict = await new GateLook(scope, nodes: []).JudgeAsync();
        if (verdict.BadOutcome?.Reason is not { } failure)
            return verdict;

        new GateState().Store(scope.Context);
        var redirectsTraffic = before.Sending != after.Sending || before.IsRequired != after.IsRequired;
        if (!redirectsTraffic)
            throw new GateException(failure);

        await BeginRoundAsync(scope, after, before);
        await UpdateAllAsync(scope, after, before);
        throw new GateException($"The round in which every node {after.RoundFrom(before)} was taken back. {failure}");
    }

    /// <summary>Proves each tunnel before it carries pods, whether the spec has gates or not.</summary>
    private static async Task<Progress> WaitForHandshakesAsync(ClusterScope scope)
    {
        var mesh = await Mesh.ReadAsync(scope);
        if (mesh.State.IsOff || !scope.Plan.Spec.Network.UsesWireGuard())
            return Progress.Done;

        var update = new MeshUpdate(scope);
        var reports = await update.ReportsAsync(mesh.Nodes.Where(node => node.HasJoined));
        ThrowIfAnyFailed(update);
        var (one, other) = mesh.Unconnected(mesh.State.Newest, reports).FirstOrDefault();
        if (one is null)
            return Progress.Done;

        var port = NetworkRules.WireGuardPortOf(mesh.State.Newest);
        return Progress.NotYet(
            new Cause.ClusterUnhealthy(), $"WireGuard has no handshake between '{one}' and '{other}', on UDP port {port}");
    }

    private static void ThrowIfAnyFailed(MeshUpdate update)
    {
        if (update.Failures.Keys.Min(StringComparer.Ordinal) is { } node)
            throw new NodeException($"WireGuard's round needs every node, but '{node}' fails. {update.Failures[node]}", isTransient: true);
    }
}
