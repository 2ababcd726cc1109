using Masterplan.Activities.Records;

namespace Masterplan.Host.Clusters.Apply;

/// <summary>An apply that has begun and not succeeded, with the titles of its unfinished parts.</summary>
internal sealed record UnappliedSpec(string Run, IReadOnlyList<string> Left)
{
    private const string Kind = ClaimKinds.Apply;

    public static UnappliedSpec? Find(ClaimBook claims, string cluster) =>
        claims.Find<UnappliedSpec>(new(cluster, Kind));

    public static void Forget(ClaimBook claims, string cluster) => claims.Delete(new(cluster, Kind));

    public void Save(ClaimBook claims, string cluster) => claims.Save(new(cluster, Kind), this);

    public string Describe()
    {
        var left = string.Join("; ", Left);
        return $"The spec of run {Run} is not fully applied. Still to do: {left}.";
    }
}
