using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.Backups;

/// <summary>A run that was lost with its database has neither reached its goal nor cleaned up.</summary>
internal sealed class LostRuns(ReservationBook reservations, IWorkflowInstances instances)
{
    public const string Key = "lost-run";

    public const string Cause = "A run on another copy of the state may have stopped halfway.";

    public void Note(string cluster) => reservations.Save(KeyOf(cluster), Cause);

    /// <summary>A bootstrap has brought the cluster to its spec.</summary>
    public void Forget(string cluster) => reservations.Delete(KeyOf(cluster));

    public async Task<IEnumerable<Condition>> FindAsync(ClusterSnapshot snapshot, CancellationToken token)
    {
        var cluster = snapshot.Cluster;
        if ((await FindCordonAsync(snapshot, token) ?? reservations.Find<string>(KeyOf(cluster))) is not { } cause)
            return [];

        const string Effect = "brings the cluster to its spec, and cleans up. Then repeat that run's command";
        var lost = new Condition(Key, "run")
        {
            Kind = ConditionKind.Care, Alert = $"A run of cluster '{cluster}' was lost",
        };
        return [lost.Fails("A run was lost", cause).AdviseCommand($"bootstrap {cluster}", Effect)];
    }

    private static ReservationKey KeyOf(string cluster) => new(cluster, ReservationKinds.LostRun);

    /// <summary>The records look settled if a backup was taken while the run was waiting.</summary>
    private async Task<string?> FindCordonAsync(ClusterSnapshot snapshot, CancellationToken token)
    {
        foreach (var node in snapshot.Nodes.Value?.Values ?? [])
        {
            if (node.GetAnnotation(Cordon.Annotation) is { } run
                && await instances.FindAsync(run, token) is null)
                return $"Node '{node.Name()}' is cordoned for run {run}, which this host does not know.";
        }

        return null;
    }
}
