using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Activities.Scheduling;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs.Reservations;

/// <summary>
/// A user's own workflow declares neither a footprint nor a cluster. The arbiter finds its runs by their
/// reservations. People find them by their tags, which name the clusters that they have worked on.
/// </summary>
internal sealed class UsersRuns(
    IServiceProvider services,
    IWorkflowInstances instances,
    DisruptionLock disruptionLock,
    ReservationBook reservations,
    SteeringLimits limits)
    : IUsersRuns
{
    /// <summary>An input of the runs that triggers, hooks and the autoscaler start, directly or through a step.</summary>
    public const string UnattendedKey = "StartedUnconfirmed";

    private const int MostKept = 2_000;

    /// <summary>The shipped workflows that look for work.</summary>
    private static readonly string[] Watchers = [.. RunLine.MayIdle, WorkflowIds.LoadBalancers];

    /// <summary>Every attempt of every step reports its cluster.</summary>
    private readonly ConcurrentDictionary<(string Run, string Cluster), bool> _recorded = new();

    public static bool Includes(WorkflowInstance run) =>
        !ClusterWorkflows.Ids.Contains(run.DefinitionId) && !Watchers.Contains(run.DefinitionId);

    /// <summary>A person's own input of this name is a string.</summary>
    public static bool IsScheduled(WorkflowInstance run) =>
        run.Input.GetValueOrDefault(ScheduleFiring.InputKey) is IDictionary<string, object?>;

    /// <summary>Whether a schedule, a finding, an HTTP endpoint or an event has started the run.</summary>
    private static bool IsTriggered(WorkflowInstance run) =>
        IsScheduled(run) || run.Input.ContainsKey(HttpRequestData.InputKey) || run.Input.ContainsKey(Event.PayloadKey);

    public async Task RecordClusterAsync(string run, string cluster, CancellationToken cancellationToken)
    {
        if (_recorded.ContainsKey((run, cluster)))
            return;

        var line = await WithAncestorsAsync(run, cancellationToken);
        if (line is [.., var root] && Includes(root))
        {
            if (root.Tags.Count == 0 && IsTriggered(root))
                await CheckNamesAsync(root, cancellationToken);

            // A child that nobody waits for may outlive its root.
            if (line.Count > 1 && Includes(line[0]))
                await instances.TagAsync(run, cluster);
            if (await instances.TagAsync(root.Id, cluster))
                await AuditAsync(root, cluster, cancellationToken);
        }

        if (_recorded.Count >= MostKept)
            _recorded.Clear();
        _recorded[(run, cluster)] = true;
    }

    /// <summary>The runtime starts the runs of schedules and events itself, so their first step on a cluster makes this check.</summary>
    private async Task CheckNamesAsync(WorkflowInstance root, CancellationToken token)
    {
        var workflow = await services.GetRequiredService<IWorkflowDefinitions>().FindByVersionIdAsync(root.DefinitionVersionId, token);
        if (workflow is not null)
            await new WrittenNames(workflow.Document).RequireAsync(RunInput.Of(root).Cluster, services, token);
    }

    public string? RefusalOf(ActivityExecutionContext step, Func<string> cluster)
    {
        // The approver of one stage may let the run ask for the next stage, whose approver then brings other rights.
        var onlyLeadsOn = step.Activity is WaitForApproval or ForEachCluster;
        var rights = onlyLeadsOn ? Caller.Of(step.WorkflowExecutionContext) : RightsOf(step.WorkflowExecutionContext);
        return rights?.Clusters is null ? null : rights.RefusalOf(cluster());
    }

    public Caller? RightsOf(WorkflowExecutionContext run) => limits.RightsOf(run.RootInstanceId, Caller.Of(run));

    public string? StarterOf(ActivityExecutionContext step) => Caller.Of(step.WorkflowExecutionContext)?.Name;

    /// <summary>For a run that continues the work of another one without being its child.</summary>
    public async Task<string?> StarterOfAsync(string run, CancellationToken cancellationToken) =>
        await instances.FindAsync(run, cancellationToken) is { } found
            ? limits.RightsOf(found.RootInstanceId, Caller.Of(found))?.ToJson()
            : null;

    public async Task<bool> IsOfUserAsync(string instance, CancellationToken cancellationToken) =>
        Includes((await WithAncestorsAsync(instance, cancellationToken))[^1]);

    public async Task<bool> IsChildAsync(string instance, CancellationToken cancellationToken)
    {
        var run = await instances.GetAsync(instance, cancellationToken);
        return run.ParentInstanceId is not null;
    }

    public async Task<bool> ObeysFreezesAsync(string instance, CancellationToken cancellationToken)
    {
        var line = await WithAncestorsAsync(instance, cancellationToken);
        if (line is not [.., var root] || !Includes(root) || !IsTriggered(root))
            return false;

        foreach (var run in line)
        {
            var steps = await instances.ExecutionsAsync(run.Id, null, isCompleted: true, cancellationToken);
            if (steps.Any(step => step.ActivityType == $"Masterplan.{nameof(IgnoreFreeze)}"))
                return false;
        }

        return true;
    }

    /// <summary>Whether no person has started it. A check for repairs chooses its own work, even if a person starts it.</summary>
    public async Task<bool> IsUnattendedAsync(string instance, CancellationToken token)
    {
        var line = await WithAncestorsAsync(instance, token);
        var root = line[^1];
        if (root.Input.ContainsKey(UnattendedKey) || IsScheduled(root))
            return true;
        if (!Includes(root))
            return Operation.Find(root.DefinitionId) is null;
        if (root.Input.ContainsKey(HttpRequestData.InputKey))
            return true;

        var steps = await instances.ExecutionsAsync(root.Id, null, isCompleted: true, token);
        return steps.Any(step => step.ActivityType is "Elsa.Event");
    }

    /// <summary>The unfinished runs that have worked on a cluster, or on any, once for each.</summary>
    public async Task<IEnumerable<WorkflowInstance>> WorkingOnAsync(
        string? cluster, CancellationToken cancellationToken)
    {
        var runs = await instances.ListTaggedAsync(cancellationToken);
        var ids = runs.Select(run => run.Id).ToHashSet();
        return
            from run in runs
            where run.IsRoot || !ids.Contains(run.RootInstanceId)
            from tag in run.Tags
            where cluster is null || tag == cluster
            select run with { CorrelationId = tag };
    }

    public async Task<IReadOnlyList<string>> HaltedOnAsync(string cluster, CancellationToken cancellationToken)
    {
        var halted = new List<string>();
        foreach (var run in await WorkingOnAsync(cluster, cancellationToken))
        {
            // An owed hook outlasts its cluster.
            if (run.DefinitionId == RunDetachedHooks.Workflow)
                continue;

            if (run.Tags is [_] && await services.GetRequiredService<ActiveRuns>().IsHaltedAsync(run.Id, cancellationToken))
                halted.Add(run.Id);
        }

        return halted;
    }

    /// <summary>The id of a workflow from Studio is a random number.</summary>
    public async Task<string> WorkflowNameAsync(WorkflowInstance run, CancellationToken cancellationToken)
    {
        if (!Includes(run))
            return run.DefinitionId;

        var catalog = services.GetRequiredService<IDefinitionCatalog>();
        var versions = await catalog.ListAsync(new() { Ids = [run.DefinitionVersionId] }, cancellationToken);
        return versions.Items is [{ Name: { Length: > 0 } name }] ? name : run.DefinitionId;
    }

    /// <summary>The unfinished runs that hold the cluster's disruption lock, or have drained one of its nodes.</summary>
    public async Task<IEnumerable<WorkflowInstance>> ListAsync(string cluster, CancellationToken cancellationToken)
    {
        var holders = DrainReservation.Of(reservations, cluster).ConvertAll(drain => drain.Run);
        if (await disruptionLock.FindAsync(cluster, cancellationToken) is { } holding)
            holders.Add(DisruptionLock.RunOf(holding.Owner));
        if (holders.Count == 0)
            return [];

        var filter = new InstanceFilter { Ids = holders, Status = WorkflowStatus.Running, Take = holders.Count };
        var page = await instances.ListAsync(filter, cancellationToken);

        // A run that a schedule or a request has started may have any correlation id.
        return
            from run in page.Items
            where !ClusterWorkflows.Ids.Contains(run.DefinitionId)
            select run with { CorrelationId = cluster };
    }

    public async Task<List<WorkflowInstance>> WithAncestorsAsync(string run, CancellationToken token)
    {
        var line = new List<WorkflowInstance>();
        var id = run;
        while (id is not null && await instances.FindAsync(id, token) is { } found)
        {
            line.Add(found);
            id = found.ParentInstanceId;
        }

        return line;
    }

    private async Task AuditAsync(WorkflowInstance run, string cluster, CancellationToken cancellationToken)
    {
        // The entry of its start names the cluster.
        if (run.CorrelationId == cluster)
            return;

        var audit = services.GetRequiredService<AuditLog>();
        var workflow = await WorkflowNameAsync(run, cancellationToken);
        await audit.AddAsync(new()
        {
            At = audit.Now,
            Who = IsScheduled(run) ? "a schedule" : $"run {run.Id}",
            What = $"Run '{workflow}'",
            Cluster = cluster,
            Run = run.Id,
            Outcome = "done",
        });
    }
}
