using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>
/// A run that a limited caller has continued may change only that caller's clusters, until somebody else continues it.
/// No check of the request could ensure that, because a workflow may compute its clusters or call other workflows.
/// </summary>
internal sealed class SteeringLimits(ReservationBook reservations, IWorkflowInstances instances) : IRecordsOfRuns
{
    private const string Kind = "limit";

    /// <summary>The run's starter, without the clusters that the last one who continued the run may not change.</summary>
    public Caller? RightsOf(string root, Caller? starter)
    {
        if (Find(root) is not { Clusters: { } allowed } steerer)
            return starter;

        var clusters = (starter?.Clusters ?? allowed).Intersect(allowed).ToList();
        return new(steerer.Name, (starter ?? steerer).Person, clusters) { OpenEndpoint = starter?.OpenEndpoint };
    }

    public Caller? Find(string root) => reservations.Find<Limit>(KeyOf(root))?.Steerer;

    /// <summary>A caller without a limit lifts that of the run.</summary>
    public void Set(string root, Caller? steerer)
    {
        if (steerer?.Clusters is not null)
            reservations.Save(KeyOf(root), new Limit(root, steerer));
        else if (Find(root) is not null)
            reservations.Delete(KeyOf(root));
    }

    public async Task<bool> HasAnyAsync(CancellationToken token) => (await ListAsync(token)).Count > 0;

    /// <summary>The hooks of an ended run may still start, so its limit stays as long as the run is stored.</summary>
    public async Task DeleteOldAsync(CancellationToken token)
    {
        foreach (var limit in await ListAsync(token))
        {
            if (await instances.FindAsync(limit.Run, token) is null)
                reservations.Delete(KeyOf(limit.Run));
        }
    }

    private Task<IReadOnlyList<Limit>> ListAsync(CancellationToken token) => reservations.ListAsync<Limit>("", Kind, token);

    private static ReservationKey KeyOf(string root) => new("", Kind, root);

    private sealed record Limit(string Run, Caller Steerer);
}
