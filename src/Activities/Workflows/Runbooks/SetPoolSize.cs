using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Runbooks;

[Activity("Masterplan", "Actions",
    "Adds or removes workers until a pool has this many. It runs the operation worker-add or worker-remove, and waits for its end.",
    DisplayName = "Set pool size")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
[GeneralStep]
public sealed class SetPoolSize : NamedClusterActivity, IPreviewed, IGivesVerdict, IMayFail, ISafeguard
{
    // Nullable, because a missing total must not count as 0.
    [Required]
    [Input(DisplayName = "Workers", Order = -9, Description = "The total number of workers in the pool.")]
    public Input<int?> Workers { get; set; } = default!;

    [Input(DisplayName = "Pool", Order = -8, Description = "Empty takes the pool 'worker'.")]
    public Input<string> Pool { get; set; } = new("");

    [Output(DisplayName = "Run", Description = "The id of the operation's run; empty if it was refused.")]
    public Output<string> RunId { get; set; } = default!;

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    StepVerdict IGivesVerdict.Verdict => new(StepVerdict.Done, IMayFail.Port);

    /// <summary>An operation that is still under way at the step's deadline has not failed.</summary>
    bool ISafeguard.IsGuarding(ActivityExecutionContext context) => OperationCall.IsUnderWay(context);

    Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var (operation, inputs) = Choose(scope);
        scope.Context.Set(RunId, "");
        return scope.WalkOperationAsync(operation, inputs);
    }

    /// <summary>worker-add completes a pool that already has this size, but refuses a total of 0.</summary>
    internal static string OperationFor(int held, int wanted) =>
        wanted < held || wanted == 0 ? WorkflowIds.WorkerRemove : WorkflowIds.WorkerAdd;

    protected override async Task<Progress> AttemptAsync(ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var call = new OperationCall(context, (run, problem) => End(context, run, problem));
        if (OperationCall.IsUnderWay(context))
        {
            var progress = await call.FollowAsync(cancelsIfSuspended: false, cancellationToken);
            return progress == Progress.Done ? await CheckMachinesAsync(await EnterAsync(context, cancellationToken)) : progress;
        }

        // Another run may change the pool while this step waits for it, so each attempt chooses again.
        var scope = await EnterAsync(context, cancellationToken);
        var (operation, inputs) = Choose(scope);
        return await call.StartAsync(call.RequestFor(operation, scope.Cluster, inputs), scope, cancellationToken);
    }

    private static Progress Failed(string problem) => Progress.No(new(IMayFail.Port, problem) { Warns = true });

    /// <summary>A cancelled removal leaves workers without machines in the spec, and worker-remove launches none.</summary>
    private async Task<Progress> CheckMachinesAsync(ClusterScope scope)
    {
        var missing = new List<string>();
        foreach (var worker in scope.Plan.WorkersOf(PoolOf(scope)).Take(scope.Context.Get(Workers) ?? 0))
        {
            if (await scope.FindInstanceAsync(worker.Name) is null)
                missing.Add(worker.Name);
        }

        return missing.Count == 0
            ? Progress.Done
            : Failed($"These workers have no machine: {string.Join(", ", missing)}. Set the same size again to launch them.");
    }

    private string PoolOf(ClusterScope scope) => ClusterPlan.PoolName(scope.Context.GetText(Pool).Trim());

    private (string Operation, JsonObject Inputs) Choose(ClusterScope scope)
    {
        if (scope.Context.Get(Workers) is not (>= 0 and var wanted))
            throw new StepInputException("'Workers' needs the total number, 0 or more.") { Input = "Workers" };

        var pool = PoolOf(scope);
        var held = scope.Plan.WorkersOf(pool).Count;
        return (OperationFor(held, wanted), new() { ["workers"] = wanted, ["pool"] = pool });
    }

    private Progress End(ActivityExecutionContext context, string run, string problem)
    {
        context.Set(RunId, run);
        return problem.Length == 0 ? Progress.Done : Failed(problem);
    }
}
