using Masterplan.Activities.Backups;
using Masterplan.Activities.Certificates;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>The unfinished runs of clusters, and what may start beside them.</summary>
internal sealed class ActiveRuns(
    IServiceProvider services,
    IWorkflowInstances instances,
    ClusterRegistry registry,
    ReservationBook reservations,
    UsersRuns usersRuns,
    TimeProvider clock)
    : IClusterRuns
{
    /// <summary>A run waits if none of its steps has begun for this long, in the cloud's time.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Oldest first, with the runs that schedules dispatched, without soaks, their applies, and asking runs.
    /// Users' runs come last.
    /// Without a cluster, those of all, but not users' runs.
    /// </summary>
    public async Task<IReadOnlyList<WorkflowInstance>> ListAsync(string? cluster, CancellationToken cancellationToken)
    {
        var runs = await UnfinishedAsync(cluster, ClusterWorkflows.Ids, cancellationToken);
        var ofUsers = cluster is null ? [] : await usersRuns.ListAsync(cluster, cancellationToken);
        var asking = await AskingAsync(runs, cancellationToken);
        var soaking = runs.Where(IsSoaking).SelectMany(run => runs.Where(one => one == run || ClusterWorkflows.IsPart(run, [one])));
        return [.. runs.Except(asking).Except(soaking), .. ofUsers];
    }

    /// <summary>
    /// A restore or teardown that waits for its approval before its first change blocks nothing.
    /// </summary>
    public async Task<List<WorkflowInstance>> AskingAsync(string cluster, CancellationToken token) =>
        await AskingAsync(await UnfinishedAsync(cluster, ClusterWorkflows.Ids, token), token);

    public async Task<string?> FindSoakingAsync(string cluster, CancellationToken cancellationToken)
    {
        var upgrades = await UnfinishedAsync(cluster, [WorkflowIds.Upgrade], cancellationToken);
        return upgrades.FirstOrDefault(IsSoaking)?.Id;
    }

    /// <summary>The applies whose upgrades are soaking. They block only another apply.</summary>
    public async Task<List<WorkflowInstance>> SoakingAppliesAsync(string? cluster, CancellationToken cancellationToken)
    {
        var runs = await UnfinishedAsync(cluster, [WorkflowIds.Upgrade, WorkflowIds.Apply], cancellationToken);
        return runs.FindAll(apply => runs.Exists(run => ClusterWorkflows.IsPart(run, [apply]) && IsSoaking(run)));
    }

    public bool IsSoaking(WorkflowInstance run)
    {
        if (!run.Does(Duties.Soak))
            return false;

        try
        {
            var upgrade = services.GetRequiredService<UpgradeRecords>().Find(run.CorrelationId!);
            return upgrade?.WaitingRun == run.Id;
        }
        catch (SecretException)
        {
            // The cluster's status reports it.
            return false;
        }
    }

    public async Task<bool> IsHaltedAsync(string run, CancellationToken cancellationToken)
    {
        var instance = await instances.GetAsync(run, cancellationToken);
        var described = await DescribeAsync(instance, [], cancellationToken);
        return described.Pace == RunPace.Halted;
    }

    public bool Excludes(string starting, string active) => ClusterWorkflows.Excludes(starting, active);

    public async Task<bool> IsAttendedAsync(string run, CancellationToken cancellationToken)
    {
        var followed = services.GetRequiredService<FollowedRuns>();
        return services.GetRequiredService<HostSetup>().IsServing
            || followed.Contains(run)
            || followed.Contains((await instances.GetAsync(run, cancellationToken)).RootInstanceId);
    }

    /// <summary>Oldest first, and backups last. Includes users' runs that reserve nothing.</summary>
    public async Task<IReadOnlyList<RunLine>> LinesAsync(string? cluster, CancellationToken cancellationToken)
    {
        var active = await ListAsync(cluster, cancellationToken);
        var ofUsers = await usersRuns.WorkingOnAsync(cluster, cancellationToken);
        var lines = new List<RunLine>();
        var soaking = await SoakingAppliesAsync(cluster, cancellationToken);
        var shown = active.Where(run => !ClusterWorkflows.IsPart(run, active)).Concat(soaking);
        foreach (var run in shown.UnionBy(ofUsers, run => (run.Id, run.CorrelationId)))
        {
            var incidents = await instances.IncidentsAsync(run.Id, cancellationToken: cancellationToken);
            lines.Add(RunLine.Of(run, incidents.Count));
        }

        // A paused child holds up its root, and only its own ID resumes it.
        var paused = new InstanceFilter { Status = WorkflowStatus.Running, IsPaused = true };
        var children = lines.Count == 0 ? [] : (await instances.ListAsync(paused, cancellationToken)).Items;
        foreach (var child in children.ExceptBy([.. lines.Select(line => line.Id)], run => run.Id))
        {
            if (lines.Find(line => line.Id == child.RootInstanceId || line.Root == child.RootInstanceId) is { } root)
                lines.Add(RunLine.Of(child, incidents: 0) with { Cluster = root.Cluster });
        }

        var complete = await services.GetRequiredService<RunClouds>().CompleteAsync(lines, cancellationToken);
        return [.. complete.OrderBy(line => ClusterWorkflows.Does(line.Definition, Duties.SaveData))];
    }

    public async Task<bool> IsOverAsync(string run, CancellationToken cancellationToken) =>
        await instances.FindAsync(run, cancellationToken) is not { FinishedAt: null };

    public async Task<bool> HasInputAsync(string run, string input, CancellationToken cancellationToken) =>
        await instances.FindAsync(run, cancellationToken) is { } found && RunDetail.Input(found, input) is not null;

    public async Task<bool> IsAnyUnderWayAsync(string cluster, CancellationToken cancellationToken)
    {
        var runs = await ListAsync(cluster, cancellationToken);
        return runs
            .Select(run => run.DefinitionId)
            .Where(ClusterWorkflows.ExplainsChanges)
            .Any(workflow => !ClusterWorkflows.FootprintOf(workflow).IsInBackground);
    }

    public async Task<bool> MayStartAsync(string workflow, string cluster, CancellationToken cancellationToken)
    {
        var work = await ReadAsync(cluster, cancellationToken);
        return work.Obstacle(workflow) is null;
    }

    public async Task<IReadOnlyList<ActiveRun>> ActiveAsync(string cluster, CancellationToken cancellationToken)
    {
        var work = await ReadAsync(cluster, cancellationToken);
        return [.. work.Runs.Where(run => run.Footprint.Reach != Reach.Watching)];
    }

    public async Task<IReadOnlyList<SuspendedRun>> SuspendedAsync(string workflow, CancellationToken cancellationToken)
    {
        var runs = await ListAsync(null, cancellationToken);
        var suspended = new List<SuspendedRun>();
        foreach (var run in runs.Where(run => run.DefinitionId == workflow && !run.IsPaused))
        {
            List<WorkflowInstance> tree = [run, .. await instances.DescendantsAsync(run.Id, cancellationToken)];
            var incidents = await instances.OpenIncidentsAsync(cancellationToken);
            var first = incidents.FirstOrDefault(incident => tree.Exists(member => member.Id == incident.InstanceId));
            if (first is not null)
                suspended.Add(new(run.Id, run.CorrelationId!, $"Step '{first.DisplayName}' failed: {first.Message}"));
        }

        return suspended;
    }

    public Task CancelAsync(string run, CancellationToken cancellationToken) =>
        services.GetRequiredService<OwnCancels>().CancelAsync(run, cancellationToken);

    /// <summary>A sentence for each run that a start of this workflow would cancel.</summary>
    public async Task<IReadOnlyList<string>> CancelledByAsync(
        string workflow, string cluster, CancellationToken cancellationToken)
    {
        var work = await ReadAsync(cluster, cancellationToken);
        return [.. work.Ask(workflow).Cancels.Select(run => $"Run '{run.Id}' of '{run.Workflow}' is cancelled.")];
    }

    public async Task<ClusterWork> ReadAsync(string cluster, CancellationToken cancellationToken)
    {
        var active = await ListAsync(cluster, cancellationToken);
        var plan = active.Count == 0 ? null : await FindPlanAsync(cluster, cancellationToken);
        var masters = plan?.Masters.Select(master => master.Name).ToList() ?? [];

        var runs = new List<ActiveRun>();
        foreach (var run in active)
        {
            var described = await DescribeAsync(run, masters, cancellationToken);
            if (active.Any(other => ClusterWorkflows.IsPart(other, [run])))
                described = described with { Footprint = Footprint.Watching, BusyNodes = [] };
            runs.Add(described);
        }

        if (plan is null)
            return new(new(runs) { HasMasters = false, HasWorkers = false });

        var nodes = await registry.NodesAsync(cluster, cancellationToken);
        var situation = Situation.Of(runs, plan, nodes, reservations, clock.GetUtcNow());
        var hasBusyNodes = runs.Exists(run => run.BusyNodes.Count > 0);
        return new(situation)
        {
            RenewsEveryNode = hasBusyNodes && await RenewsEveryNodeAsync(cancellationToken),
        };
    }

    private async Task<List<WorkflowInstance>> AskingAsync(
        IEnumerable<WorkflowInstance> runs, CancellationToken token)
    {
        var asking = new List<WorkflowInstance>();
        foreach (var run in runs)
        {
            if (ClusterWorkflows.FootprintOf(run.DefinitionId).Reach is not (Reach.Alone or Reach.Final))
                continue;

            var all = await services.GetRequiredService<ApprovalBook>().ListAsync(run.CorrelationId, token);
            var asks = all.Any(one => one is { Step: not null, Decision: not Approval.Approved } && one.Instance == run.Id);
            var locks = services.GetRequiredService<DisruptionLock>();
            if (asks && !await locks.IsHeldByAsync(run.Id, token))
                asking.Add(run);
        }

        return asking;
    }

    private async Task<List<WorkflowInstance>> UnfinishedAsync(
        string? cluster, IReadOnlyList<string> workflows, CancellationToken cancellationToken)
    {
        var filter = new InstanceFilter
        {
            CorrelationId = cluster,
            DefinitionIds = workflows,
            Status = WorkflowStatus.Running,
            Ascending = true,
            Take = int.MaxValue,
        };

        var page = await instances.ListAsync(filter, cancellationToken);
        return [.. page.Items.Where(run => run.CorrelationId is not null)];
    }

    private async Task<bool> RenewsEveryNodeAsync(CancellationToken cancellationToken)
    {
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var published = await definitions.FindAsync(WorkflowIds.Renewal, VersionOptions.Published, cancellationToken);
        if (published is null)
            return true;

        return !HasStep(published.Document["root"], $"Masterplan.{nameof(ChooseNodesToRenew)}");
    }

    private static bool HasStep(JsonNode? node, string type) => node switch
    {
        JsonObject step => $"{step["type"]}" == type || step.Any(member => HasStep(member.Value, type)),
        JsonArray steps => steps.Any(step => HasStep(step, type)),
        _ => false,
    };

    private async Task<ClusterPlan?> FindPlanAsync(string cluster, CancellationToken cancellationToken)
    {
        try
        {
            return await registry.PlanAsync(cluster, cancellationToken);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            // The cluster is new or broken.
            return null;
        }
    }

    private async Task<ActiveRun> DescribeAsync(
        WorkflowInstance run, List<string> masters, CancellationToken cancellationToken)
    {
        List<WorkflowInstance> tree = [run, .. await instances.DescendantsAsync(run.Id, cancellationToken)];
        var unfinished = tree.FindAll(member => member.FinishedAt is null);

        // The outermost holder says what happens to the node.
        var reserved = await NodeReservation.ListAsync(reservations, run.CorrelationId ?? "", cancellationToken);
        var held =
            from member in unfinished
            join reservation in reserved on member.Id equals reservation.Holder
            select new BusyNode(reservation.Node, member.DefinitionId);
        var busy = held.DistinctBy(node => node.Name);

        var described = ClusterWorkflows.RunOf(run.Id, run.DefinitionId, RunPace.Working, [.. busy]);
        if (unfinished.Exists(member => member.IsPaused || member.IncidentCount > 0))
            return described with { Pace = RunPace.Halted, IsStoppingEtcd = await IsStoppingEtcdAsync(unfinished, cancellationToken) };
        if (described.IsBackup || !await IsQuietAsync(tree, cancellationToken))
            return described;

        // A defragmentation, and a step on a master, continue without taking the disruption lock again.
        if (masters.Exists(described.IsAt))
            return described with { IsQuiet = true };

        return described with { Pace = RunPace.Waiting };
    }

    private async Task<bool> IsStoppingEtcdAsync(List<WorkflowInstance> unfinished, CancellationToken cancellationToken)
    {
        foreach (var restore in unfinished.Where(member => member.Does(Duties.RestoreData)))
        {
            var steps = await instances.ExecutionsAsync(restore.Id, isCompleted: false, cancellationToken: cancellationToken);
            if (steps.Any(step => step.ActivityType == $"Masterplan.{nameof(RestoreEtcd)}"))
                return true;
        }

        return false;
    }

    private async Task<bool> IsQuietAsync(List<WorkflowInstance> tree, CancellationToken cancellationToken)
    {
        var since = clock.GetUtcNow() - (services.GetService<Tempo>() ?? new()).ToReal(Quiet);
        if (tree.Exists(member => (member.FinishedAt ?? member.CreatedAt) > since))
            return false;

        foreach (var member in tree.Where(member => member.FinishedAt is null))
        {
            var steps = await instances.ExecutionsAsync(
                member.Id, isCompleted: false, cancellationToken: cancellationToken);
            if (steps.Count == 0 || steps.Any(step => step.StartedAt > since))
                return false;
        }

        return true;
    }
}
