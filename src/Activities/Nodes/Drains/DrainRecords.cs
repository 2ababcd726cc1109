using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Workloads;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>The surge pod of a Deployment, for the drain of one node.</summary>
internal sealed record ExtraReplica(WorkloadId Workload, string Run, string Node, IReadOnlyList<RaisedField> Fields)
{
    /// <summary>Until then, a lower number means an interrupted attempt, not a reset.</summary>
    public bool IsMade { get; init; }

    public int Resets { get; init; }
}

internal sealed record SpareWorker(string Name, string Run);

/// <summary>The reservations on what drains have added to a cluster.</summary>
internal sealed class DrainRecords(ReservationBook reservations) : IStoresRecords
{
    public Task<IReadOnlyList<ExtraReplica>> ReplicasAsync(string cluster, CancellationToken cancellationToken) =>
        reservations.ListAsync<ExtraReplica>(cluster, ReservationKinds.Replicas, cancellationToken);

    public Task<IReadOnlyList<SpareWorker>> SparesAsync(string cluster, CancellationToken cancellationToken) =>
        reservations.ListAsync<SpareWorker>(cluster, ReservationKinds.Spares, cancellationToken);

    public async Task<bool> HasAnyOfAsync(string cluster, string run, CancellationToken cancellationToken)
    {
        var spares = await SparesAsync(cluster, cancellationToken);
        if (spares.Any(spare => spare.Run == run))
            return true;

        var extras = await ReplicasAsync(cluster, cancellationToken);
        return extras.Any(extra => extra.Run == run);
    }

    /// <summary>False if the drain of another node was faster.</summary>
    public bool TryAdd(string cluster, ExtraReplica extra) => reservations.TryAdd(KeyOf(cluster, extra), extra);

    public void Save(string cluster, ExtraReplica extra) => reservations.Save(KeyOf(cluster, extra), extra);

    public void Save(string cluster, SpareWorker spare) =>
        reservations.Save(new(cluster, ReservationKinds.Spares, spare.Name), spare);

    public void ForgetSpare(string cluster, string name) => reservations.Delete(new(cluster, ReservationKinds.Spares, name));

    /// <summary>An autoscaler's minimum goes first, or it would add the replica again.</summary>
    public async Task RestoreAsync(
        string cluster, KubernetesApi api, ExtraReplica extra, CancellationToken cancellationToken)
    {
        string[] order = [RaisedField.Minimum, RaisedField.Replicas, RaisedField.Maximum];
        foreach (var field in extra.Fields.OrderBy(field => Array.IndexOf(order, field.Name)))
            await field.RestoreAsync(api, cancellationToken);

        reservations.Delete(KeyOf(cluster, extra));
    }

    private static ReservationKey KeyOf(string cluster, ExtraReplica extra) =>
        new(cluster, ReservationKinds.Replicas, $"{extra.Workload.Namespace}/{extra.Workload.Name}");
}
