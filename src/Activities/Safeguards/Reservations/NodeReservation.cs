using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>
/// A run works on a node. The holder is the workflow instance that does the work: a child with the input
/// "Node", or one in 'For each node'. A reservation counts only until its holder ends.
/// </summary>
internal sealed record NodeReservation(string Holder, string Node)
{
    public static Task<IReadOnlyList<NodeReservation>> ListAsync(
        ReservationBook reservations, string cluster, CancellationToken token) =>
        reservations.ListAsync<NodeReservation>(cluster, ReservationKinds.Work, token);

    public static Task EndAllAsync(RecordWriter writer, string holder, CancellationToken token) =>
        writer.ExecuteAsync(
            "DELETE FROM Claims WHERE Kind = {0} AND Subject LIKE {1}",
            [ReservationKinds.Work, $"{holder}/%"],
            token);

    /// <summary>The writer commits the reservations of many nodes together.</summary>
    public async Task TakeAsync(
        ReservationBook reservations, RecordWriter writer, string cluster, CancellationToken token)
    {
        const string Insert = """
            INSERT INTO Claims (Cluster, Kind, Subject, Json) VALUES ({0}, {1}, {2}, {3})
            ON CONFLICT (Cluster, Kind, Subject) DO NOTHING
            """;

        var key = KeyIn(cluster);
        if (reservations.Find<NodeReservation>(key) is not null)
            return;

        var json = JsonSerializer.Serialize(this);
        await writer.ExecuteAsync(Insert, [cluster, key.Kind, key.Subject, json], token);
    }

    /// <summary>A preview has taken no reservation, and must write nothing.</summary>
    public void End(ReservationBook reservations, string cluster)
    {
        if (reservations.Find<NodeReservation>(KeyIn(cluster)) is not null)
            reservations.Delete(KeyIn(cluster));
    }

    private ReservationKey KeyIn(string cluster) => new(cluster, ReservationKinds.Work, $"{Holder}/{Node}");
}
