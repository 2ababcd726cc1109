using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>A part has its own locks, changes and goal. People see and steer it through its apply.</summary>
internal sealed class ApplyParts(IServiceProvider services, IWorkflowInstances instances, ReservationBook reservations)
    : IWorkflowCancellationHandler
{
    public async Task<bool> IsPartAsync(WorkflowInstance run, CancellationToken cancellationToken) =>
        ClusterWorkflows.MayBePart(run)
        && ClusterWorkflows.IsPart(run, [await instances.GetAsync(run.RootInstanceId, cancellationToken)]);

    /// <summary>An edited workflow may have left one out.</summary>
    public async Task<ApplyRun?> FirstUndoneAsync(
        string apply, IReadOnlyList<ApplyRun> expected, CancellationToken cancellationToken)
    {
        if (expected.Count == 0)
            return null;

        var children = await instances.DescendantsAsync(apply, cancellationToken);
        var done = children
            .Where(child =>
                ClusterWorkflows.MayBePart(child) && child.SubStatus == WorkflowSubStatus.Finished)
            .Select(child => child.DefinitionId)
            .ToList();
        return expected.FirstOrDefault(run => !done.Remove(run.Workflow));
    }

    /// <summary>A rollback or recovery cancels only the part. The rest of the spec must not follow it.</summary>
    public async Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (!await IsPartAsync(instance, cancellationToken))
            return;

        var runtime = services.GetRequiredService<IWorkflowRuntime>();
        await runtime.CancelAsync(instance.RootInstanceId, cancellationToken);
    }

    /// <summary>A bootstrap with a file replaces a half-applied spec.</summary>
    public async Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (instance is not { ParentInstanceId: null, CorrelationId: { } cluster })
            return;
        if (!instance.Does(Duties.ConfigureCluster) || UnappliedSpec.Find(reservations, cluster) is null)
            return;

        var input = RunInput.Of(await instances.GetAsync(instance.Id, cancellationToken));
        if (!SpecText.IsBlank(input.Text(BootstrapOperation.Spec)))
            UnappliedSpec.Forget(reservations, cluster);
    }
}
