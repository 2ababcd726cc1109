using Masterplan.Activities.Records.Claims;

namespace Masterplan.Host.Clusters.Apply;

/// <summary>A part has its own locks, changes and goal. People see and steer it through its apply.</summary>
internal sealed class ApplyParts(IServiceProvider services, IWorkflowInstances instances, ClaimBook claims)
    : IWorkflowCancellationHandler
{
    /// <summary>Whether it is a part of an apply among these runs.</summary>
    public static bool IsPart(WorkflowInstance run, IEnumerable<WorkflowInstance> among) =>
        MayBePart(run) && among.Any(root => root.Id == run.RootInstanceId && root.DefinitionId == WorkflowIds.Apply);

    /// <summary>The ids of a run and of its parts, oldest first.</summary>
    public static IEnumerable<string> WithParts(RunTree tree) =>
        from run in tree.Instances
        where run.Id == tree.Instances[0].Id || IsPart(run, [tree.Instances[0]])
        orderby run.CreatedAt
        select run.Id;

    public async Task<bool> IsPartAsync(WorkflowInstance run, CancellationToken cancellationToken) =>
        MayBePart(run) && IsPart(run, [await instances.GetAsync(run.RootInstanceId, cancellationToken)]);

    /// <summary>An edited workflow may have left one out.</summary>
    public async Task<ApplyRun?> FirstUndoneAsync(
        string apply, IReadOnlyList<ApplyRun> expected, CancellationToken cancellationToken)
    {
        if (expected.Count == 0)
            return null;

        var children = await instances.DescendantsAsync(apply, cancellationToken);
        var done = children
            .Where(child => MayBePart(child) && child.SubStatus == WorkflowSubStatus.Finished)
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
        if (instance is not { DefinitionId: WorkflowIds.Bootstrap, ParentInstanceId: null, CorrelationId: { } cluster })
            return;
        if (UnappliedSpec.Find(claims, cluster) is null)
            return;

        var input = RunInput.Of(await instances.GetAsync(instance.Id, cancellationToken));
        if (!SpecText.IsBlank(input.Text(BootstrapOperation.Spec)))
            UnappliedSpec.Forget(claims, cluster);
    }

    private static bool MayBePart(WorkflowInstance run) =>
        run is { ParentInstanceId: not null, CorrelationId: not null } && Operation.Ids.Contains(run.DefinitionId);
}
