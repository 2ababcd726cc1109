using Masterplan.Activities.Clusters.Records;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>An apply that has begun and not succeeded, with the titles of its unfinished parts.</summary>
internal sealed record UnappliedSpec(string Run, IReadOnlyList<string> Left)
{
    private const string Kind = ReservationKinds.Apply;

    public static UnappliedSpec? Find(ReservationBook reservations, string cluster) =>
        reservations.Find<UnappliedSpec>(new(cluster, Kind));

    public static void Forget(ReservationBook reservations, string cluster) => reservations.Delete(new(cluster, Kind));

    public void Save(ReservationBook reservations, string cluster) => reservations.Save(new(cluster, Kind), this);

    public string Describe()
    {
        var left = string.Join("; ", Left);
        return $"The spec of run {Run} is not fully applied. Still to do: {left}.";
    }
}
