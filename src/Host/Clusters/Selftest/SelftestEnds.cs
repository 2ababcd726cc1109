using Masterplan.Activities.Records;
using Masterplan.Activities.Selftest;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Host.Clusters.Selftest;

/// <summary>Starts the teardown when a self-test's run ends or is cancelled, so that no drawing can lack it.</summary>
internal sealed class SelftestEnds(IServiceProvider services, SelftestBook book, TimeProvider clock)
    : IWorkflowCancellationHandler
{
    public Task OnCancellingAsync(WorkflowInstance instance, CancellationToken cancellationToken) =>
        EndAsync(instance, isCancelled: true, cancellationToken);

    public Task OnEndingAsync(WorkflowInstance instance, CancellationToken cancellationToken) =>
        EndAsync(instance, isCancelled: false, cancellationToken);

    public async Task<string?> MissedAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        if (await FindAsync(instance, cancellationToken) is not { } test)
            return null;

        var missed = instance.DefinitionId == WorkflowIds.Selftest
            ? StageResult.FirstMissed(test with { AreTestsOver = true }, Stages.Tests)
            : StageResult.FirstMissed(test with { EndedAt = clock.GetUtcNow() }, Stages.Ending);
        return missed is null ? null : $"the stage '{missed.Stage}' has not passed";
    }

    private async Task EndAsync(WorkflowInstance instance, bool isCancelled, CancellationToken token)
    {
        if (await FindAsync(instance, token) is not { } test)
            return;

        if (instance.DefinitionId == WorkflowIds.SelftestTeardown)
        {
            await book.ChangeAsync(test.Cluster, record => record with { EndedAt = clock.GetUtcNow() }, token);
            return;
        }

        // From now on, no test starts an operation.
        await book.ChangeAsync(
            test.Cluster, record => record with { AreTestsOver = true, IsCancelled = isCancelled }, token);

        var runtime = services.GetRequiredService<IWorkflowRuntime>();
        var run = await runtime.StartAsync(SelftestRuns.RequestOf(WorkflowIds.SelftestTeardown, test), token);
        await book.ChangeAsync(test.Cluster, record => record with { TeardownRun = run }, token);
    }

    private async Task<SelftestRecord?> FindAsync(WorkflowInstance instance, CancellationToken cancellationToken)
    {
        var isOfSelftest = instance.DefinitionId is WorkflowIds.Selftest or WorkflowIds.SelftestTeardown;
        if (!isOfSelftest || instance.ParentInstanceId is not null)
            return null;

        var test = await book.FindAsync(cancellationToken);
        return test is { EndedAt: null } && test.Cluster == instance.CorrelationId ? test : null;
    }
}
