using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Nodes.Commands;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>
/// A user's command whose step has ended while its node did not answer.
/// Until the command is seen to end, that node keeps its cordon, and no routine turn begins.
/// </summary>
internal sealed record UnseenCommand(string Id, string Run, string Node, string? Machine)
{
    /// <summary>Otherwise, its step has only failed, and a retry may follow the command again.</summary>
    public bool IsCancelled { get; init; }

    /// <summary>The run would have removed its cordon by now.</summary>
    public bool OwesUncordon { get; init; }

    public static Task<IReadOnlyList<UnseenCommand>> ListAsync(ReservationBook reservations, string cluster, CancellationToken token) =>
        reservations.ListAsync<UnseenCommand>(cluster, ReservationKinds.Commands, token);

    /// <summary>A command that only reads, or has never started, has no record of a change.</summary>
    public static async Task NoteAsync(ClusterScope scope, string id, string node, bool isCancelled)
    {
        var changes = await scope.Service<ChangeLog>().ReadAsync(scope.Run, scope.CancellationToken);
        if (!changes.Exists(change => change.Data.Kind == Subjects.Command && change.Data.Node == node))
            return;

        var machine = (await scope.FindInstanceAsync(node))?.ResourceId;
        new UnseenCommand(id, scope.Run, node, machine) { IsCancelled = isCancelled }.Save(scope.Service<ReservationBook>(), scope.Cluster);
    }

    /// <summary>Stops the cancelled commands, and forgets those that have ended. Done if none is left.</summary>
    public static async Task<Progress> WaitAsync(ClusterScope scope, Func<UnseenCommand, bool> matters)
    {
        var waiting = Progress.Done;
        var reservations = scope.Service<ReservationBook>();
        foreach (var command in (await ListAsync(reservations, scope.Cluster, scope.CancellationToken)).Where(matters))
        {
            if (await command.WhyOpenAsync(scope) is { } reason)
            {
                if (waiting.IsDone)
                    waiting = Progress.NotYet($"A command of run '{command.Run}' may still run on '{command.Node}': {reason}");
                continue;
            }

            if (command.OwesUncordon)
                await command.UncordonAsync(scope);
            reservations.Delete(new(scope.Cluster, ReservationKinds.Commands, command.Id));
        }

        return waiting;
    }

    public void Save(ReservationBook reservations, string cluster) => reservations.Save(new(cluster, ReservationKinds.Commands, Id), this);

    private async Task<string?> WhyOpenAsync(ClusterScope scope)
    {
        if (await scope.FindInstanceAsync(Node) is not { } instance || instance.ResourceId != Machine)
            return null;

        try
        {
            await using var node = await scope.Until(scope.CancellationToken).OpenAsync(Node);
            var unit = new CommandUnit(node, Id, scope.CancellationToken);
            if (IsCancelled)
                await unit.StopAsync();
            return await unit.ReadAsync() is { Phase: CommandPhase.Running } ? "it has not reached its timeout" : null;
        }
        catch (NodeException silence)
        {
            return silence.Message;
        }
    }

    private async Task UncordonAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(Node, scope.CancellationToken) is { } node && node.GetAnnotation(Cordon.Annotation) == Run)
            await scope.ChangeAsync([Cordon.Removing(Node)], () => Cordon.RemoveAsync(api, node, scope.CancellationToken));
    }
}
