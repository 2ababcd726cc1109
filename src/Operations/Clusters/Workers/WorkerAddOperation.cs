using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Clusters.Workers;
using Masterplan.Operations.Runs.Goals;
using Masterplan.Operations.Setup;

[assembly: Operation(typeof(WorkerAddOperation))]

namespace Masterplan.Operations.Clusters.Workers;

internal sealed class WorkerAddOperation : Operation
{
    public static OperationInput Workers { get; } =
        new("Workers", InputKind.Number, "The new total number of workers, at least the current number.")
        {
            ValueName = "N",
            IsRequired = true,
            Label = "Total number of workers",
        };

    public static OperationInput Pool { get; } = new("Pool", InputKind.Text, "The workers' pool (default: worker).")
    {
        ValueName = "POOL",
        IsLater = true,
        Neutral = ClusterPlan.PoolName(null),
    };

    public override string Id => WorkflowIds.WorkerAdd;

    public override string Command => Id;

    public override string Summary => "Add workers up to a total number.";

    public override string SummaryOfForm => "Add or remove workers, to reach a total number.";

    public override string Label => "Workers";

    public override string Page => "workers";

    public override int Rank => 20;

    public override IReadOnlyList<OperationInput> Inputs => [Workers, Pool];

    public override bool Disrupts => false;

    public override Footprint Footprint => Footprint.Routine with
    {
        Needs = Parts.WorkerCount,
        Keeps = Parts.WorkerCount | Parts.WorkerList,
        Duties = Duties.AddWorkers,
    };

    /// <summary>Null if the pool has the number of workers that the input names.</summary>
    public static async Task<string?> MissedTotalAsync(OperationScope scope)
    {
        var plan = await scope.PlanAsync();
        var workers = plan.WorkersOf(scope.Input.Text(Pool)).Count;
        if (workers == scope.Input.Number(Workers))
            return null;

        return $"cluster '{scope.Cluster}' has {Plural.Of(workers, "worker")}";
    }

    public override async Task CheckAsync(OperationScope scope)
    {
        var workers = scope.Input.Number(Workers) ?? 0;
        if (workers < 1)
        {
            throw new ConfigurationException($"The workers of cluster '{scope.Cluster}'", Workers.Path,
                $"{workers} is too few. Enter the total number of workers, 1 or more.");
        }

        await scope.KnownAsync();
        await BootstrapOperation.CheckSpecAsync(scope, new("") { Workers = workers, Pool = scope.Input.Text(Pool) });
    }

    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        [new(MissedTotalAsync), LiveGoals.Joined(plan => plan.WorkersOf(scope.Input.Text(Pool)).TakeLast(1))];

    public override async Task<IReadOnlyList<string>> ChangesAsync(OperationScope scope)
    {
        var pool = ClusterPlan.PoolName(scope.Input.Text(Pool));
        var held = (await scope.PlanAsync()).WorkersOf(pool).Count;
        return [$"workers: {held} -> {scope.Input.Number(Workers)}", $"pool: {pool}"];
    }

    public override async Task<IReadOnlyList<FormField>> FieldsAsync(OperationScope scope)
    {
        var plan = await scope.PlanAsync();
        var total = FormField.Of(Workers);
        if (plan.Spec.WorkerPools.Count == 0)
            return [total with { Value = $"{plan.Workers.Count}" }];

        var pools = plan.Spec.PoolsOfWorkers().Select(pool => pool.Name).ToList();
        var labels = pools.ToDictionary(pool => pool, pool => Describe(plan, pool), StringComparer.Ordinal);
        var choice = FormField.Of(Pool) with { Kind = FieldKind.Choice, Options = pools, Labels = labels };
        return [choice, total with { Label = "Total number of workers in this pool" }];
    }

    /// <summary>The form takes any total, so a lower one removes workers.</summary>
    public override async Task<OperationPlan> PlanAsync(OperationScope scope, FormValues form)
    {
        var pool = form[Pool.FormName];
        var held = (await scope.PlanAsync()).WorkersOf(pool).Count;
        if (!int.TryParse(form[Workers.FormName], out var total) || total == held)
        {
            throw new ConfigurationException($"The workers of cluster '{scope.Cluster}'", Workers.FormName,
                $"Enter another number than {held}.");
        }

        var input = RunInput.Of(scope.Cluster, (Workers, total));
        if (pool.Length > 0)
            input.Values[Pool.Name] = pool;
        if (total < held)
            return new(Of<WorkerRemoveOperation>(), input, []);

        var added = total - held;
        var effect = added == 1
            ? "1 worker is created and joins the cluster."
            : $"{added} workers are created and join the cluster.";
        return new(this, input, [effect]);
    }

    private static string Describe(ClusterPlan plan, string pool)
    {
        var workers = Plural.Of(plan.WorkersOf(pool).Count, "worker");
        return $"{pool} ({workers})";
    }
}
