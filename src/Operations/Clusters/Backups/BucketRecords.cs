using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;

namespace Masterplan.Operations.Clusters.Backups;

/// <summary>
/// Settles the cluster's records in the cloud and the bucket when a run ends, so that no workflow can lack it.
/// </summary>
internal sealed class BucketRecords(IServiceProvider services, ClusterRegistry registry, TimeProvider clock)
    : IWorkflowCancellationHandler
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken) =>
        UpdateAsync(instance, cancellationToken);

    public async Task<string?> MissedAsync(
        WorkflowInstance instance, Action<string> warn, CancellationToken cancellationToken)
    {
        if (instance.CorrelationId is { } cluster && instance.Does(Duties.ConfigureCluster))
            services.GetRequiredService<LostRuns>().Forget(cluster);

        if (await UpdateAsync(instance, cancellationToken) is { } failure)
            warn($"The bucket lacks the cluster's newest state until the next backup. {failure}");
        return null;
    }

    private async Task<string?> UpdateAsync(WorkflowInstance instance, CancellationToken token)
    {
        if (instance.CorrelationId is not { } cluster || !await MayHaveChangedAsync(instance, cluster, token))
            return null;

        return await SettleAsync(cluster, instance.Id, token);
    }

    /// <summary>Returns the cause of a failure, which the status shows too.</summary>
    public async Task<string?> SettleAsync(string cluster, string run, CancellationToken token)
    {
        var spec = (await registry.FindAsync(cluster, token))?.ReadSpec().LastKnown;
        if (spec is null || services.GetService<IClouds>() is not { } clouds)
            return null;

        using var late = new CancellationTokenSource(Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
        try
        {
            await new ClusterScope(services, run, new(spec), either.Token).SettleRecordsAsync();
            return null;
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, token))
        {
            if (exception is OldRecordsException || BucketAddress.Of(spec, clouds.IsRehearsal) is not { } address)
                return null;

            var cause = late.IsCancellationRequested
                ? $"Bucket '{address}' did not answer."
                : exception.Message;
            await services.GetRequiredService<CopyFailures>().RecordAsync(cluster, cause, token);
            return cause;
        }
    }

    private async Task<bool> MayHaveChangedAsync(
        WorkflowInstance instance, string cluster, CancellationToken token)
    {
        var reach = ClusterWorkflows.FootprintOf(instance.DefinitionId).Reach;
        if (ClusterWorkflows.Ids.Contains(instance.DefinitionId) && reach is Reach.Disruptive or Reach.Alone)
            return true;

        return instance.IsRoot
            && await registry.WasChangedByAsync(cluster, instance.Id, token);
    }
}
