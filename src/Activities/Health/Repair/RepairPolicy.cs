using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Health.Repair;

/// <summary>Decides which worker is repaired at this moment, and how far its repair may go.</summary>
internal sealed class RepairPolicy(ClusterSpec spec, DateTimeOffset now)
{
    public const string Frozen = "No machine is rebooted or replaced today, because of maintenance.freezes.";
    private const string NoWitness = "No other worker is Ready, so the fault may be on the path to the API, and not in the machine.";
    private const string Braked = "Too many other workers have stopped being Ready.";
    private static readonly TimeSpan Day = TimeSpan.FromHours(24);
    private static readonly TimeSpan LongestTurn = TimeSpan.FromMinutes(30);
    public static readonly TimeSpan PauseAfterFailure = TimeSpan.FromHours(1);

    /// <summary>Many dead workers probably have one cause outside of them. All of several always do, whatever the spec allows.</summary>
    public bool IsBraked(FailedNodes health)
    {
        var unhealthy = health.Workers.Count;
        var isTooMany = unhealthy * 100 > (unhealthy + health.ReadyWorkers) * spec.Repair.MaxUnhealthyPercent;
        return unhealthy > 1 && (isTooMany || health.ReadyWorkers == 0);
    }

    public bool IsOverdue(DateTimeOffset? since) => now - since >= TimeSpan.FromMinutes(spec.Repair.AfterMinutes);

    /// <summary>No reboot or upgrade keeps a worker away for that long.</summary>
    public List<UnhealthyNode> HeldTooLong(FailedNodes health) =>
        [.. health.Held.Where(worker => IsOverdue(worker.ChangedAt + LongestTurn))];

    public bool IsLimitReached(RepairRecord record) => record.Counted.Values.Count(began => now - began < Day) >= spec.Repair.PerDay;

    /// <summary>After a silent API or the brake, the workers' time starts again, because they return one by one.</summary>
    public void Observe(RepairRecord record, FailedNodes? health)
    {
        var before = record.UnhealthySince.ToDictionary(StringComparer.Ordinal);
        if (health is null)
        {
            record.SilentSince ??= now;
            record.UnhealthySince.Clear();
            return;
        }

        record.SilentSince = null;
        record.BrakedSince = IsBraked(health) ? record.BrakedSince ?? now : null;
        record.UnhealthySince.Clear();
        foreach (var node in record.BrakedSince is null ? health.Masters.Concat(health.Workers) : health.Masters)
        {
            // The node may have been Ready between two checks.
            var since = before.GetValueOrDefault(node.Name, now);
            record.UnhealthySince[node.Name] = node.ChangedAt > since && node.ChangedAt <= now ? node.ChangedAt.Value : since;
        }

        if (health.Masters.All(master => master.Name != record.Master?.Node))
            record.Master = null;
        foreach (var node in record.Failed.Keys.Where(node => health.Worker(node) is null).ToList())
            record.Failed.Remove(node);
        foreach (var (run, _) in record.Counted.Where(repair => now - repair.Value >= Day).ToList())
            record.Counted.Remove(run);
    }

    public List<UnhealthyNode> Overdue(RepairRecord record, IEnumerable<UnhealthyNode> nodes) =>
        [.. nodes.Where(node => record.UnhealthySince.TryGetValue(node.Name, out var since) && IsOverdue(since))];

    /// <summary>The worker that has waited longest. Those whose repair has failed come last.</summary>
    public UnhealthyNode? Next(RepairRecord record, FailedNodes health)
    {
        if (!spec.Repair.Enabled || IsBraked(health) || IsLimitReached(record))
            return null;
        return Overdue(record, health.Workers)
            .Where(worker => !record.Failed.TryGetValue(worker.Name, out var failure) || now - failure.At >= PauseAfterFailure)
            .OrderBy(worker => record.Failed.GetValueOrDefault(worker.Name)?.At)
            .ThenBy(worker => record.UnhealthySince[worker.Name])
            .FirstOrDefault();
    }

    /// <summary>Null if it may be rebooted. The pods of a machine that answers may still work, and need the API to start again.</summary>
    public string? ObstacleToReboot(FailedNodes health, bool answers) => Obstacle(health, needsWitness: answers);

    /// <summary>Null if it may be replaced.</summary>
    public string? ObstacleToReplace(FailedNodes health, bool hasMachine) => Obstacle(health, needsWitness: hasMachine);

    private string? Obstacle(FailedNodes health, bool needsWitness)
    {
        if (CalendarRule.Repair.IsFrozen(spec.Maintenance, now))
            return Frozen;
        if (IsBraked(health))
            return Braked;
        return needsWitness && health.ReadyWorkers == 0 ? NoWitness : null;
    }
}
