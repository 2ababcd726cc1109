using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;

namespace Masterplan.Operations.Clusters.Selftest;

/// <summary>Starts the teardown when a self-test's run ends or is cancelled, so that no drawing can lack it.</summary>
internal sealed class SelftestEnds(IServiceProvider services, SelftestBook book, TimeProvider clock)
    : IWorkflowCancellationHandler
{
    /// <summary>The stages that a run of each workflow must pass.</summary>
    private static readonly Dictionary<string, IReadOnlyList<string>> StagesOf = new(StringComparer.Ordinal)
    {
        [WorkflowIds.Selftest] = Stages.Tests,
        [WorkflowIds.SelftestTeardown] = Stages.Ending,
    };

    public Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken) =>
        EndAsync(instance, isCancelled: true, cancellationToken);

    public Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken) =>
        EndAsync(instance, isCancelled: false, cancellationToken);

    public async Task<string?> MissedAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (await FindAsync(instance, cancellationToken) is not { } test)
            return null;

        var ended = test with { AreTestsOver = true, EndedAt = clock.GetUtcNow() };
        var missed = StageResult.FirstMissed(ended, StagesOf[instance.DefinitionId]);
        return missed is null ? null : $"the stage '{missed.Stage}' has not passed";
    }

    private async Task EndAsync(WorkflowInstance instance, bool isCancelled, CancellationToken token)
    {
        if (await FindAsync(instance, token) is not { } test)
            return;

        if (StagesOf[instance.DefinitionId].Contains(Stages.Teardown))
        {
            await book.ChangeAsync(test.Cluster, record => record with { EndedAt = clock.GetUtcNow() }, token);
            return;
        }

        // From now on, no test starts an operation.
        await book.ChangeAsync(
            test.Cluster, record => record with { AreTestsOver = true, IsCancelled = isCancelled }, token);

        var starting = services.GetRequiredService<RunStarting>();
        var run = await starting.StartOwedAsync(SelftestRuns.RequestOf(WorkflowIds.SelftestTeardown, test), token);
        await book.ChangeAsync(test.Cluster, record => record with { TeardownRun = run }, token);
    }

    private async Task<SelftestRecord?> FindAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (!StagesOf.ContainsKey(instance.DefinitionId) || instance.ParentInstanceId is not null)
            return null;

        var test = await book.FindAsync(cancellationToken);
        return test is { EndedAt: null } && test.Cluster == instance.CorrelationId ? test : null;
    }
}
