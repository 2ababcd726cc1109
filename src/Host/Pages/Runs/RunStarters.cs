using Microsoft.EntityFrameworkCore;

namespace Masterplan.Host.Pages.Runs;

/// <summary>Finds out who started a run: a user or key from the audit log, else the run's trigger.</summary>
internal sealed class RunStarters(IDbContextFactory<ClusterDatabase> databases, IWorkflowInstances instances)
{
    /// <summary>Null if neither is known.</summary>
    public async Task<string?> FindAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        var root = run.ParentInstanceId is null ? run : await instances.FindAsync(run.RootInstanceId, cancellationToken);
        if (root is null)
            return null;
        return await UserAsync(root, cancellationToken) ?? await TriggerAsync(root, cancellationToken);
    }

    /// <summary>Requests that steer a run are recorded with its id too, but they begin after its start.</summary>
    private async Task<string?> UserAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var lines = database.Audit.Where(row => row.Json.Contains(run.Id)).OrderByDescending(row => row.Id).Select(row => row.Json);
        await foreach (var line in lines.AsAsyncEnumerable().WithCancellation(cancellationToken))
        {
            var entry = RuntimeJson.Deserialize<AuditEntry>(line)!;
            if (entry.At <= run.CreatedAt && entry.Run?.Contains(run.Id, StringComparison.Ordinal) == true)
                return entry.Who;
        }

        return null;
    }

    private async Task<string?> TriggerAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        var steps = await instances.ExecutionsAsync(run.Id, cancellationToken: cancellationToken);
        return steps.FirstOrDefault(step => step.ActivityType is not ("Elsa.Workflow" or "Elsa.Flowchart"))?.ActivityType switch
        {
            "Elsa.Cron" or "Elsa.Timer" or "Elsa.StartAt" => "a schedule",
            "Elsa.HttpEndpoint" => "an HTTP request",
            _ => null,
        };
    }
}
