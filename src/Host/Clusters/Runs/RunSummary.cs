using Masterplan.Rehearsal.Latencies;

namespace Masterplan.Host.Clusters.Runs;

internal sealed class RunSummaries(IServiceProvider services, IWorkflowInstances instances, IRunHistory history, ChangeLog changes,
    ClusterRegistry registry, WebhookRuns webhooks, DataFolder folder, RunClouds clouds)
{
    public async Task<RunSummary> ReadAsync(string id, CancellationToken cancellationToken)
    {
        var run = await instances.GetAsync(id, cancellationToken);
        var detail = await RunDetail.ReadAsync(history, changes, id, cancellationToken);
        return new(id, run.DefinitionId, RunLine.ClusterOf(run) ?? "", run.FinishedAt is null ? RunLine.Suspended : detail.Run.Status,
            detail.Changes.Count, 0, await ChainAsync(run, cancellationToken), [.. detail.Open])
        {
            Cloud = (await clouds.CompleteAsync(detail.Run, cancellationToken)).Cloud,
            Blocked = detail.Blocked,
            Missed = detail.Missed,
            Warnings = detail.Warnings,
            Webhook = await webhooks.SettleAsync(id, cancellationToken),
        };
    }

    private async Task<double> ChainAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        // Resolved on use, because a host that only reads has no cloud.
        var waits = services.GetService<CloudEndpoint>() is { } cloud
            ? await RunMarks.WaitsAsync(folder, cloud, run.Id, cancellationToken) : [];
        if (waits.Count == 0)
            return 0;
        var cluster = run.CorrelationId ?? "";
        return Math.Round(run.DefinitionId switch
        {
            "os-maintenance" => waits.Where(wait => wait.Step == LatencySteps.Boot).Sum(wait => wait.Seconds),
            "worker-remove" => WaitChain.OfRemoval(waits),
            "cluster-teardown" => WaitChain.OfTeardown(
                [.. waits.Select(wait => wait.Subject)
                    .Where(name => name.StartsWith(cluster + "-master-", StringComparison.Ordinal)
                        || name.StartsWith(cluster + "-worker-", StringComparison.Ordinal))], waits),
            _ when (await registry.FindAsync(cluster, cancellationToken))?.ReadSpec() is not { Problem: null } => 0,
            "cluster-upgrade" => WaitChain.OfUpgrade(await registry.PlanAsync(cluster, cancellationToken), waits),
            "certificate-renewal" => WaitChain.OfRenewal(await registry.PlanAsync(cluster, cancellationToken), waits),
            _ => WaitChain.OfBuild(await registry.PlanAsync(cluster, cancellationToken), waits),
        }, 1);
    }
}

/// <summary><c>changes</c> counts changing API calls, written files and restarts. <c>waitChainSeconds</c> is the longest chain of waits
/// that the rehearsal imposed, else 0.</summary>
internal sealed record RunSummary(
    string Run, string Definition, string Cluster, string Status, int Changes, double Seconds, double WaitChainSeconds,
    IReadOnlyList<Incident> Incidents)
{
    /// <summary><c>rehearsal</c> or <c>exoscale</c>.</summary>
    public string? Cloud { get; init; }

    public WebhookState? Webhook { get; init; }

    public string? Blocked { get; init; }

    public string? Missed { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Null for the data folder's host.</summary>
    [JsonIgnore]
    public Uri? Server { get; init; }

    [JsonIgnore]
    public int ExitCode => Status switch
    {
        "succeeded" => ExitCodes.Success,
        "suspended" => ExitCodes.Suspended,
        "cancelled" => ExitCodes.Cancelled,
        _ => ExitCodes.Failed,
    };

    [JsonIgnore]
    public string WebhookNote => Webhook switch
    {
        null => "",
        WebhookState.Notified => "The webhook was notified.",
        _ => "The webhook has not answered yet. `./masterplan serve`, or the next command that executes runs of this data folder, "
            + "notifies it.",
    };

    private string There => Server is null ? "" : $" --server {Server}";

    /// <summary>With an empty path, kubectl would use the user's default cluster. With a missing file, it fails.</summary>
    private string Kubectl =>
        $"kubectl --kubeconfig \"$(./masterplan kubeconfig {Cluster} --path{There} || echo no-kubeconfig)\" get nodes";

    [JsonIgnore]
    public string Next => Status switch
    {
        "succeeded" when Definition == "cluster-teardown" && Warnings.Count > 0 =>
            $"Cluster '{Cluster}' is gone, but for what the warnings name.",
        "succeeded" when Definition == "cluster-teardown" =>
            $"Cluster '{Cluster}' is gone; neither the ledger nor the cloud lists anything of it.",
        "succeeded" when Definition == RunWebhooks.DefinitionId => "The webhook was notified.",
        "succeeded" when Definition is "os-maintenance" or "certificate-renewal" && Warnings.Count > 0 =>
            $"The warnings name what is left. Next: ./masterplan status {Cluster}{There}",
        "succeeded" when Definition == "os-maintenance" && Changes == 0 =>
            "No node was rebooted. Either none waits for it, or the rest waits for the next window: "
            + $"`./masterplan runs show {Run}{There}`.",
        "succeeded" when Definition == "cluster-backup" => $"The backup is taken; "
            + $"`./masterplan backup {Cluster} --list{There}` lists all, `./masterplan restore {Cluster}{There}` puts one back.",
        "succeeded" when Changes == 0 => $"Nothing had to change. Next: {Kubectl}",
        "succeeded" => $"Next: {Kubectl}",
        "suspended" when Blocked is not null => $"{RunDetail.CancelAdvice(Run)}{There}",
        "suspended" when Incidents.Count == 0 => $"The run is paused. Continue with: ./masterplan runs resume {Run}{There}",
        "suspended" => $"{IncidentRemedy.Of(Incidents, Cluster)} Then: ./masterplan runs "
            + $"retry {Run}{There}   (or skip, or cancel; details: `./masterplan runs show {Run}{There}`)",
        "failed" when Missed is not null =>
            $"{Missed} If it was changed in Studio, open it there, choose \"Back to the shipped version\", and repeat the command.",
        "cancelled" when Definition == "cluster-restore" && Changes > 0 =>
            "The restore was cancelled, and its locks were released. "
            + $"Bring the cluster to its spec with: ./masterplan bootstrap {Cluster}{There}",
        "cancelled" => "The run was cancelled, and its locks were released. The same command starts a new run.",
        _ => $"See what happened with: ./masterplan runs show {Run}{There}",
    };
}
