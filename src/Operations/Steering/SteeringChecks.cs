using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Steering;

/// <summary>What must hold before a run continues.</summary>
internal sealed class SteeringChecks(
    IWorkflowInstances instances, WorkflowAccess workflows, SecondPerson secondPerson, ActiveRuns active)
{
    /// <summary>The checks of a retry, a skip and a resume.</summary>
    public async Task CheckAsync(RunAction action, string run, Requester requester, CancellationToken token)
    {
        if (!requester.IsAdmin)
            await RefuseAdminsOperationAsync(run, token);

        if (action.Name == "skip")
        {
            if (requester is Requester.Sender sender)
                await workflows.CheckSkipAsync(sender.User, run, token);
            await secondPerson.CheckSkipAsync(run, token);
        }

        await RefuseConflictsAsync(run, token);
    }

    /// <summary>An operator may not continue an operation that only an admin may start.</summary>
    public async Task<bool> NeedsAdminAsync(string run, CancellationToken token)
    {
        var root = await instances.GetAsync((await instances.GetAsync(run, token)).RootInstanceId, token);
        return Operation.Find(root.DefinitionId)?.RefusalOfOperator(RunInput.Of(root)) is not null;
    }

    public async Task RefuseAdminsOperationAsync(string run, CancellationToken token)
    {
        if (await NeedsAdminAsync(run, token))
            throw new AdminOnlyException($"continue run '{run}', because only an admin may start it");
    }

    public async Task RefuseConflictsAsync(string id, CancellationToken token)
    {
        var root = (await instances.GetAsync(id, token)).RootInstanceId;
        var ofClusters = await active.ListAsync(null, token);
        var concerned = ofClusters.Where(run => run.Id == id || run.RootInstanceId == id || run.Id == root).ToList();

        // A user's run is not among those of all clusters.
        var own = await instances.FindAsync(root, token);
        if (concerned.Count == 0 && own is not null && RunLine.ClusterOf(own) is { } cluster)
            concerned.Add(own with { CorrelationId = cluster });

        foreach (var run in concerned)
        {
            var work = await active.ReadAsync(run.CorrelationId!, token);
            if (work.ObstacleToContinue(run.Id) is { } other)
                throw new AlreadyRunningException(run.DefinitionId, run.CorrelationId, other.Id, other.Workflow);
        }
    }
}
