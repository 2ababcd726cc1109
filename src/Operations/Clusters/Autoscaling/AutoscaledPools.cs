using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Instances;
using Masterplan.Exoscale.InstanceTypes;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Workers;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Clusters.Autoscaling;

/// <summary>What a cluster's autoscaler may see and change: its worker pools with limits. Every change is a run.</summary>
internal sealed class AutoscaledPools(
    ClusterRegistry registry, ResourceLedger ledger, RunStarting starting, ActiveRuns active, IWorkflowInstances instances, IClouds clouds,
    AuditLog audit)
{
    public Task<ClusterPlan> PlanAsync(string cluster, CancellationToken cancellationToken) =>
        registry.PlanAsync(cluster, cancellationToken);

    public async Task<IReadOnlyList<AutoscaledPool>> ListAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        var work = await active.ReadAsync(plan.Name, cancellationToken);
        var run = work.Runs.FirstOrDefault(run => Operation.Find(run.Workflow) is WorkerAddOperation or WorkerRemoveOperation);
        var whole = run is null ? null : await instances.GetAsync(run.Id, cancellationToken);
        var isFrozen = CalendarRule.ScaleDown.IsFrozen(plan.Spec.Maintenance, audit.Now);
        return [.. plan.Spec.PoolsOfWorkers().Where(pool => pool.Pool.Autoscale.IsOn())
            .Select(pool => AutoscaledPool.Of(plan, pool.Name, pool.Pool, whole, work) with { IsFrozen = isFrozen })];
    }

    public async Task<AutoscaledPool> FindAsync(ClusterPlan plan, string name, CancellationToken cancellationToken) =>
        (await ListAsync(plan, cancellationToken)).FirstOrDefault(pool => pool.Name == name)
        ?? throw new ConfigurationException($"Cluster '{plan.Name}'", "", $"It has no pool '{name}' with limits.");

    /// <summary>Null if the cluster has no such worker.</summary>
    public async Task<PlannedNode?> FindWorkerAsync(ClusterPlan plan, string providerId, CancellationToken cancellationToken)
    {
        var held = await HeldAsync(plan, cancellationToken);
        var name = held.FirstOrDefault(entry => ClusterPlan.ProviderId(entry.ResourceId!) == providerId)?.Name;
        return plan.Workers.FirstOrDefault(node => node.Name == name);
    }

    public async Task<IReadOnlyList<(string Node, string ProviderId, InstanceState State)>> InstancesAsync(
        AutoscaledPool pool, CancellationToken cancellationToken)
    {
        var held = await HeldAsync(pool.Plan, cancellationToken);
        var found = await CloudLists.InstancesAsync(clouds.Zone(pool.Plan.Spec.Zone), held, cancellationToken);
        var states = found.ToDictionary(instance => instance.Id.ToString(), instance => instance.State);
        return
        [
            .. from entry in held
               where pool.Nodes.Contains(entry.Name) && states.ContainsKey(entry.ResourceId!)
               let state = pool.Leaving.Contains(entry.Name) ? InstanceState.Destroying : states[entry.ResourceId!]
               select (entry.Name, ClusterPlan.ProviderId(entry.ResourceId!), state),
        ];
    }

    public async Task<InstanceType> InstanceTypeAsync(AutoscaledPool pool, CancellationToken cancellationToken)
    {
        var types = await clouds.Zone(pool.Plan.Spec.Zone).InstanceTypes.ListAsync(cancellationToken);
        return types.First(type => type.Name == pool.Spec.FullInstanceType());
    }

    public async Task GrowAsync(AutoscaledPool pool, int more, CancellationToken cancellationToken)
    {
        if (more < 1 || more > pool.Spec.Autoscale.Max - pool.Target)
            throw pool.Refuse($"It cannot get {more} more workers: it has {pool.Target} of at most {pool.Spec.Autoscale.Max}.");
        var total = pool.Target + more;
        await StartAsync(pool, WorkflowIds.WorkerAdd, $"Grow pool {pool.Name} to {total}", cancellationToken,
            (WorkerAddOperation.Workers, total), (WorkerAddOperation.Pool, pool.Name));
    }

    public async Task RemoveAsync(AutoscaledPool pool, IReadOnlyCollection<string> nodes, CancellationToken cancellationToken)
    {
        if (nodes.FirstOrDefault(node => !pool.Nodes.Contains(node)) is { } foreign)
            throw pool.Refuse($"'{foreign}' is not one of its workers.");
        var staying = nodes.Except(pool.Leaving).ToList();
        if (staying.Count == 0)
            return;
        if (pool.IsFrozen)
            throw pool.Refuse("No worker is removed today, because of maintenance.freezes.");
        if (pool.Target - staying.Count < pool.Spec.Autoscale.Min)
            throw pool.Refuse(
                $"It cannot lose {string.Join(", ", staying)}: it has {pool.Target} workers and needs {pool.Spec.Autoscale.Min}.");
        await StartRemovalAsync(pool, staying, cancellationToken);
    }

    /// <summary>Gives up workers without an instance, such as those of a cancelled run, even below the minimum. The autoscaler scales
    /// nothing before that has succeeded, and adds new ones after it.</summary>
    public async Task LowerAsync(AutoscaledPool pool, int fewer, CancellationToken cancellationToken)
    {
        var missing = pool.Nodes.Except((await InstancesAsync(pool, cancellationToken)).Select(instance => instance.Node)).ToList();
        if (fewer < 1 || fewer > missing.Count)
            throw pool.Refuse($"It cannot give up {fewer} workers: {missing.Count} have no instance.");
        await StartRemovalAsync(pool, missing.TakeLast(fewer), cancellationToken);
    }

    private Task StartRemovalAsync(AutoscaledPool pool, IEnumerable<string> nodes, CancellationToken cancellationToken)
    {
        var names = string.Join(", ", nodes);
        var removal = Operation.Of<WorkerRemoveOperation>();
        return StartAsync(pool, removal.Id, $"Remove {names}", cancellationToken, (WorkerRemoveOperation.Nodes, names));
    }

    private async Task<IReadOnlyList<LedgerEntry>> HeldAsync(ClusterPlan plan, CancellationToken cancellationToken) =>
        [.. (await ledger.ListAsync(plan.Name, cancellationToken)).Where(entry => entry is { Kind: ResourceKinds.Instance, IsMade: true })];

    private async Task StartAsync(AutoscaledPool pool, string definitionId, string what, CancellationToken cancellationToken,
        params (OperationInput, object?)[] more)
    {
        var cluster = pool.Plan.Name;
        var input = RunInput.Of(cluster, more);
        // A lost master is a warning in these runs. Suspended, they would stop all scaling.
        input.Values["Unattended"] = true;
        input.Values[UsersRuns.UnattendedKey] = true;
        var autoscaler = new Requester.Automation($"cluster-autoscaler of {cluster}", what) { Reason = what };
        // Two equal requests at the same time want one run.
        var request = new RunRequest(new(definitionId) { Input = input.Values }) { Rejoins = true };
        await starting.StartAsync(autoscaler, request, cancellationToken);
    }
}

/// <summary>A pool with the size that it has after the run under way, and the workers that this run removes.</summary>
internal sealed record AutoscaledPool(
    ClusterPlan Plan, string Name, WorkersSpec Spec, int Target, IReadOnlyList<string> Nodes, IReadOnlyList<string> Leaving)
{
    public bool IsFrozen { get; init; }

    private bool MayGrow { get; init; }

    private bool MayShrink { get => field && !IsFrozen; init; }

    /// <summary>The limits allow no change that another run excludes. Otherwise, the autoscaler would drain nodes before it is
    /// refused.</summary>
    public (int Min, int Max) Limits
    {
        get
        {
            var max = MayGrow ? Spec.Autoscale.Max : Target;
            var min = MayShrink ? Spec.Autoscale.Min : Target;
            return MayGrow ? (min, Math.Max(min, max)) : (Math.Min(min, max), max);
        }
    }

    public static AutoscaledPool Of(ClusterPlan plan, string name, WorkersSpec spec, WorkflowInstance? run, ClusterWork work) =>
        Planned(plan, name, spec, run) with
        {
            MayGrow = work.Obstacle(WorkflowIds.WorkerAdd) is null,
            MayShrink = work.Obstacle(Operation.Of<WorkerRemoveOperation>().Id) is null,
        };

    private static AutoscaledPool Planned(ClusterPlan plan, string name, WorkersSpec spec, WorkflowInstance? run)
    {
        var nodes = plan.WorkersOf(name).Select(node => node.Name).ToList();
        if (run is null)
            return new(plan, name, spec, nodes.Count, nodes, []);
        var input = RunInput.Of(run);
        if (run.Does(Duties.AddWorkers))
        {
            var isOfThisPool = ClusterPlan.PoolName(input.Text(WorkerAddOperation.Pool)) == name;
            var total = isOfThisPool ? input.Number(WorkerAddOperation.Workers) : null;
            return new(plan, name, spec, total ?? nodes.Count, nodes, []);
        }

        var leaving = WorkerRemoveOperation.Leaving(plan, input).Intersect(nodes).ToList();
        return new(plan, name, spec, nodes.Count - leaving.Count, nodes, leaving);
    }

    public ConfigurationException Refuse(string why) => new($"Pool '{Name}' of cluster '{Plan.Name}'", "", why);
}
