using Masterplan.Activities.Kubernetes.Drain;

namespace Masterplan.Host.Clusters;

/// <summary>What a run would destroy, in sentences. The terminal and the browser show them before they ask.</summary>
internal sealed class RunLosses(IServiceProvider services, ClusterRegistry registry, ResourceLedger ledger, IKubernetesClients kubernetes,
    BackupHistory backups, TimeProvider clock)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static IReadOnlyList<string> Workflows { get; } = ["cluster-teardown", "cluster-restore", "master-replace", "worker-remove"];

    /// <summary>The input must have passed the checks of a start.</summary>
    public async Task<IReadOnlyList<string>> ReadAsync(string workflow, RunInput input, CancellationToken cancellationToken)
    {
        if (!Workflows.Contains(workflow))
            return [];
        var plan = await registry.PlanAsync(input.Text(ClusterWorkflows.Cluster), cancellationToken);
        return workflow switch
        {
            "cluster-teardown" => await OfTeardownAsync(plan, input.Flag(ClusterWorkflows.DeleteVolumes), cancellationToken),
            "cluster-restore" => await OfRestoreAsync(plan, input.Text(ClusterWorkflows.Backup), cancellationToken),
            "master-replace" => await OfReplacementAsync(plan, input.Text(ClusterWorkflows.Node), cancellationToken),
            _ => await OfRemovalAsync(plan, input.LeavingWorkers(plan), cancellationToken),
        };
    }

    private async Task<IReadOnlyList<string>> OfTeardownAsync(ClusterPlan plan, bool deletesVolumes, CancellationToken cancellationToken)
    {
        var held = await ledger.ListAsync(plan.Name, cancellationToken);
        var instances = held.Count(entry => entry.Kind == ResourceKinds.Instance);
        var saved = (await backups.ListAsync(plan.Name, cancellationToken)).Count;
        var fate = deletesVolumes ? "is deleted with its data" : "stays, and costs money";
        var volumes = await LookAsync("The volumes", async token =>
        {
            var found = await ClusterVolumes.ListAsync(services.GetRequiredService<IClouds>().Zone(plan.Spec.Zone), plan, token);
            return [.. found.Select(volume => $"The {volume} {fate}.")];
        }, cancellationToken);
        List<string> lines =
        [
            $"Every instance of cluster '{plan.Name}' is deleted with its disk ({instances} in all).",
            $"Its addresses, keys and backups ({saved}) are deleted too. This cannot be undone.",
            .. volumes,
        ];
        if (plan.Spec.Backup.Bucket.Length > 0)
            lines.Add($"The copies in bucket '{plan.Spec.Backup.Bucket}' stay.");
        return lines;
    }

    private async Task<IReadOnlyList<string>> OfRestoreAsync(ClusterPlan plan, string id, CancellationToken cancellationToken)
    {
        var backup = BackupHistory.Describe(await backups.FindAsync(plan.Name, id, cancellationToken));
        return [$"Cluster '{plan.Name}' returns to backup {backup}. Later changes are lost.", .. ClusterWorkflows.EffectsOfRestore];
    }

    private async Task<IReadOnlyList<string>> OfReplacementAsync(ClusterPlan plan, string master, CancellationToken cancellationToken) =>
    [
        $"The instance {master} is deleted with its disk and created again. It gets a new address.",
        "The cluster works with the other masters meanwhile.",
        .. await OfDrainsAsync(plan, [master], cancellationToken),
    ];

    private async Task<IReadOnlyList<string>> OfRemovalAsync(
        ClusterPlan plan, IReadOnlyList<string> workers, CancellationToken cancellationToken)
    {
        if (workers.Count == 0)
            return [];
        var machines = workers is [var only]
            ? $"{only} is drained and deleted with everything on it."
            : $"{string.Join(", ", workers)} are drained and deleted with everything on them.";
        return [machines, .. await OfDrainsAsync(plan, workers, cancellationToken)];
    }

    private Task<IReadOnlyList<string>> OfDrainsAsync(ClusterPlan plan, IReadOnlyList<string> nodes, CancellationToken cancellationToken) =>
        LookAsync("The pods", async token =>
        {
            var api = await kubernetes.FindReadyAsync(plan, await ledger.ListAsync(plan.Name, token), token)
                ?? throw new KubernetesException("No API server is ready.", isTransient: true);
            var losses = new List<string>();
            foreach (var node in nodes)
                losses.AddRange(DrainPlan.Losses(await api.PodsOnAsync(node, token)));
            return losses;
        }, cancellationToken);

    /// <summary>A broken cluster must not prevent its repair, so a failed look becomes a sentence.</summary>
    private async Task<IReadOnlyList<string>> LookAsync(
        string subject, Func<CancellationToken, Task<IReadOnlyList<string>>> look, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return await look(either.Token);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            var why = limit.IsCancellationRequested ? $"No answer came within {Patience.TotalSeconds:0} s." : exception.Message;
            return [$"{subject} could not be listed, so more may be lost: {why}"];
        }
    }
}
