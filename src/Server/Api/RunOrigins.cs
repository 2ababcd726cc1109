using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Schedules;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;
using Microsoft.EntityFrameworkCore;

namespace Masterplan.Server.Api;

/// <summary>Finds out who started a run, and why: a user or key from the audit log, else the run's trigger.</summary>
internal sealed class RunOrigins(IDbContextFactory<ClusterDatabase> databases, IWorkflowInstances instances, TimeProvider clock)
{
    private const string Schedule = "a schedule";
    private const int MostKept = 20_000;

    /// <summary>The audit log names a run when the request that started it has ended, which a short run may precede.</summary>
    private static readonly TimeSpan Settled = TimeSpan.FromMinutes(1);

    /// <summary>For the clocks of several hosts, which write the same audit log.</summary>
    private static readonly TimeSpan Skew = TimeSpan.FromHours(1);

    /// <summary>A search may read much of the audit log, and a live page asks for many runs every few seconds.</summary>
    private readonly ConcurrentDictionary<string, RunOrigin> _kept = new(StringComparer.Ordinal);

    /// <summary>Takes the whole name or whole words of it, so "ada" finds "ada (command line)". Triggers count as schedules.</summary>
    public static bool Matches(string? who, string wanted)
    {
        if (who is null)
            return false;

        var names = who.StartsWith($"{TriggerStarter.Prefix} ", StringComparison.Ordinal) ? $"{who} {Schedule}" : who;
        return AsWords(names).Contains(AsWords(wanted), StringComparison.OrdinalIgnoreCase);

        static string AsWords(string text) =>
            $" {string.Join(' ', text.Split([' ', '(', ')'], StringSplitOptions.RemoveEmptyEntries))} ";
    }

    public async Task<RunOrigin> FindAsync(WorkflowInstance run, CancellationToken cancellationToken) =>
        (await FindAsync([run], cancellationToken))[run.Id];

    /// <summary>By the ids of the runs. The audit log is read once for all of them.</summary>
    public async Task<Dictionary<string, RunOrigin>> FindAsync(
        IReadOnlyList<WorkflowInstance> runs, CancellationToken cancellationToken)
    {
        if (_kept.Count >= MostKept)
            _kept.Clear();

        var origins = new Dictionary<string, RunOrigin>(StringComparer.Ordinal);
        foreach (var run in runs)
        {
            if (_kept.TryGetValue(run.Id, out var origin))
                origins[run.Id] = origin;
        }

        var unknown = runs.Where(run => !origins.ContainsKey(run.Id)).ToList();
        if (unknown.Count == 0)
            return origins;

        var roots = await RootsAsync(unknown, cancellationToken);
        var audited = await AuditedAsync(roots, cancellationToken);
        foreach (var run in unknown)
        {
            var root = roots.GetValueOrDefault(run.RootInstanceId);
            origins[run.Id] = await OriginAsync(run, root, audited.GetValueOrDefault(run.RootInstanceId), cancellationToken);
            if (clock.GetUtcNow() - run.CreatedAt > Settled)
                _kept[run.Id] = origins[run.Id];
        }

        return origins;
    }

    private async Task<Dictionary<string, WorkflowInstance>> RootsAsync(List<WorkflowInstance> runs, CancellationToken cancellationToken)
    {
        var roots = runs.FindAll(run => run.IsRoot);
        foreach (var id in runs.Select(run => run.RootInstanceId).Except(roots.ConvertAll(root => root.Id)))
        {
            if (await instances.FindAsync(id, cancellationToken) is { } root)
                roots.Add(root);
        }

        var complete = await instances.WithFiringsAsync(roots, cancellationToken);
        return complete.ToDictionary(root => root.Id, StringComparer.Ordinal);
    }

    private async Task<RunOrigin> OriginAsync(
        WorkflowInstance run, WorkflowInstance? root, RunOrigin? audited, CancellationToken cancellationToken)
    {
        if (run is { IsRoot: true, ParentInstanceId: { } parent })
            return new($"run {parent}", null);
        if (root is null)
            return new(null, null);
        if (root.DefinitionId == WorkflowIds.LoadBalancers)
            return new("Masterplan", "A Service of type LoadBalancer changed");

        var origin = audited ?? new(await TriggerAsync(root, cancellationToken), null);
        var isScheduled = root.CorrelationId is null && RunLine.MayIdle.Contains(root.DefinitionId) && run.ParentInstanceId == root.Id;
        return isScheduled ? origin with { Why = await OccasionAsync(run, cancellationToken) } : origin;
    }

    private async Task<string?> OccasionAsync(WorkflowInstance run, CancellationToken cancellationToken) => run.DefinitionId switch
    {
        WorkflowIds.ScheduledBackup => "The backup was due",
        WorkflowIds.Drill => "The restore test was due",
        WorkflowIds.Renewal => "Certificates were about to expire",
        WorkflowIds.Maintenance => "An OS update waited for a reboot",
        WorkflowIds.Patch => "A patch of Kubernetes was due",
        WorkflowIds.MasterRepair => "A master was not ready",
        WorkflowIds.WorkerRepair => $"{await NodeAsync(run, cancellationToken) ?? "A worker"} was not ready",
        _ => null,
    };

    private async Task<string?> NodeAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        var phases = await instances.ListAsync(new() { ParentInstanceId = run.Id, Take = 1 }, cancellationToken);
        var phase = phases.Items is [var last] ? await instances.FindAsync(last.Id, cancellationToken) : null;
        return phase is null ? null : RunDetail.Input(phase, "Node");
    }

    /// <summary>Requests that steer a run are recorded with its id too, but they begin after its start.</summary>
    private async Task<Dictionary<string, RunOrigin>> AuditedAsync(
        Dictionary<string, WorkflowInstance> roots, CancellationToken cancellationToken)
    {
        var found = new Dictionary<string, RunOrigin>(StringComparer.Ordinal);
        if (roots.Count == 0)
            return found;

        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var rows = database.Audit.AsNoTracking();
        if (roots.Keys.ToList() is [var only])
            rows = rows.Where(row => row.Json.Contains(only));

        var oldest = roots.Values.Min(root => root.CreatedAt) - Skew;
        await foreach (var row in rows.OrderByDescending(row => row.Id).AsAsyncEnumerable().WithCancellation(cancellationToken))
        {
            var entry = RuntimeJson.Deserialize<AuditEntry>(row.Json)!;
            foreach (var id in entry.Run?.Split(' ') ?? [])
            {
                if (entry.At <= roots.GetValueOrDefault(id)?.CreatedAt)
                    found.TryAdd(id, RunOrigin.Of(entry));
            }

            // The line of an outcome has the time of its request, and may be written much later.
            if (found.Count == roots.Count || (row.Intent is null && entry.At < oldest))
                break;
        }

        return found;
    }

    private async Task<string?> TriggerAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        if (ScheduleFiring.Of(run) is not null)
            return Schedule;

        var steps = await instances.ExecutionsAsync(run.Id, cancellationToken: cancellationToken);
        return steps.FirstOrDefault(step => step.ActivityType is not ("Elsa.Workflow" or "Elsa.Flowchart"))?.ActivityType switch
        {
            "Elsa.Cron" or "Elsa.Timer" or "Elsa.StartAt" => Schedule,
            "Elsa.HttpEndpoint" => "an HTTP request",
            _ => null,
        };
    }
}
