using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Operations.Runs;

/// <summary>The failed and cancelled runs of a cluster that a person leaves as they are.</summary>
internal sealed class DismissedRuns(ReservationBook reservations)
{
    private const string Kind = "dismissed";
    private const int MostKept = 200;

    public bool HasAny(string cluster, params string[] runs) =>
        reservations.Find<List<string>>(new(cluster, Kind))?.Exists(runs.Contains) == true;

    public void Add(string cluster, string run) =>
        reservations.Change<List<string>>(
            new(cluster, Kind), runs => [.. (runs ?? []).Union([run]).TakeLast(MostKept)]);
}
