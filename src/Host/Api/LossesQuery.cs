using System.ComponentModel;
using Microsoft.AspNetCore.Mvc;

namespace Masterplan.Host.Api;

/// <summary>The start whose losses are asked for, with the inputs that its workflow would get.</summary>
internal sealed record LossesQuery
{
    [FromQuery(Name = "workflow"), Description("cluster-teardown, cluster-restore, master-replace or worker-remove.")]
    public string? Workflow { get; init; }

    [FromQuery(Name = "deleteVolumes"), Description("For cluster-teardown: true if the volumes are deleted too.")]
    public string? DeleteVolumes { get; init; }

    [FromQuery(Name = "backup"), Description("For cluster-restore: the backup's id; the latest if unset.")]
    public string? Backup { get; init; }

    [FromQuery(Name = "node"), Description("For master-replace: the master.")]
    public string? Node { get; init; }

    [FromQuery(Name = "workers"), Description("For worker-remove: the total number of workers that stay.")]
    public string? Workers { get; init; }

    [FromQuery(Name = "pool"), Description("For worker-remove: the workers' pool.")]
    public string? Pool { get; init; }

    [FromQuery(Name = "nodes"), Description("For worker-remove: the workers to remove, separated by commas.")]
    public string? Nodes { get; init; }

    public static async Task<IReadOnlyList<string>> AnswerAsync(
        string name, [AsParameters] LossesQuery query, ClusterRuns runs, RunLosses losses, CancellationToken cancellationToken)
    {
        if (query.Workflow is not { } workflow || !RunLosses.Workflows.Contains(workflow))
            throw new RequestRefusedException("workflow", $"'{query.Workflow}' is none of {string.Join(", ", RunLosses.Workflows)}.");
        var input = RunInput.Of(name,
            (ClusterWorkflows.DeleteVolumes, query.DeleteVolumes),
            (ClusterWorkflows.Backup, query.Backup ?? EtcdBackups.Latest),
            (ClusterWorkflows.Node, query.Node),
            (ClusterWorkflows.Workers, query.Workers),
            (ClusterWorkflows.Pool, query.Pool),
            (ClusterWorkflows.Nodes, query.Nodes));
        await runs.CheckAsync(workflow, input, isAdmin: false, cancellationToken);
        return await losses.ReadAsync(workflow, input, cancellationToken);
    }
}
