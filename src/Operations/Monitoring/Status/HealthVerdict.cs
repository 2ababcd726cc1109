using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;

namespace Masterplan.Operations.Monitoring.Status;

/// <summary>A cluster's health in one word.</summary>
internal static class HealthVerdict
{
    public const string Healthy = "healthy";
    public const string Changing = "changing";
    public const string Incomplete = "incomplete";
    public const string NotBuilt = "not built";
    public const string Degraded = "degraded";
    public const string Unreachable = "unreachable";
    public const string Broken = "broken";
    public const string Behind = "behind";

    private const string RecordsKey = "records";

    public static Condition ConditionOf(OldRecordsException lag, string cluster)
    {
        var records = new Condition(RecordsKey, RecordsKey)
        {
            Kind = ConditionKind.Resource,
            IsGrave = true,
            Alert = $"This host's state of cluster '{cluster}' is stale",
        };
        var fetch = Remedy.Run(Remedy.Always, OldRecordsException.CommandFor(cluster));
        return records.Fails("This host's state is stale", lag.Finding).Advise(OldRecordsException.AdviceFor(cluster), fetch);
    }

    /// <summary>A run is at work on a cluster that is not healthy, whether or not etcd has a quorum.</summary>
    public static bool IsChanging(ClusterStatus cluster) => ApartFromQuorum(cluster) == Changing;

    public static string Of(ClusterStatus cluster)
    {
        var verdict = ApartFromQuorum(cluster);
        return verdict == Changing && HasLostQuorum(cluster) ? OfFault(cluster) : verdict;
    }

    /// <summary>While the run that has created a cluster starts its etcd members, there is no quorum to lose yet.</summary>
    private static bool HasLostQuorum(ClusterStatus cluster)
    {
        var isNew = cluster.Runs.Any(run => run.StartedAt <= cluster.CreatedAt);
        return cluster.Conditions.Any(condition => condition.IsGrave && condition.Key.Split('/') switch
        {
            ["quorum"] => true,
            ["etcd", _, "quorum"] => !isNew,
            _ => false,
        });
    }

    private static string OfFault(ClusterStatus cluster) => cluster.ApiServer is null ? Unreachable : Degraded;

    private static string ApartFromQuorum(ClusterStatus cluster)
    {
        if (cluster.Problem is not null)
            return Broken;
        if (cluster.Conditions is [{ Key: RecordsKey }])
            return Behind;

        var isWell = cluster.Conditions.Any(condition => condition.IsTrue)
            && !cluster.Conditions.Any(condition => condition.HarmsHealth);
        if (isWell && cluster.Apply is null)
            return Healthy;

        // A run takes nodes and etcd members away on purpose, unless it only reads.
        var run = cluster.Runs
            .Where(run => ClusterWorkflows.ExplainsChanges(run.Definition))
            .FirstOrDefault(run => !ClusterWorkflows.Does(run.Definition, Duties.SaveData));
        if (run is not null)
            return run.Status == RunLine.UnderWay ? Changing : Incomplete;
        if (isWell)
            return Incomplete;

        if (cluster.Nodes.All(node => node.Address is null))
            return NotBuilt;

        return OfFault(cluster);
    }
}
