using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Coordination;

/// <summary>
/// Starts an operation for a step, and follows it. The step's <paramref name="end"/> gets the run and its problem:
/// the run is empty after a refusal, and the problem after a success.
/// </summary>
internal sealed class OperationCall(ActivityExecutionContext context, Func<string, string, Progress> end)
{
    private static readonly StepProperty<string> RunProperty = new("Started");
    private static readonly StepProperty<string> ProblemProperty = new("Problem");

    /// <summary>A suspended run that has taken this long may wait for a person for days.</summary>
    private static readonly TimeSpan LongRun = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan SlowPause = TimeSpan.FromMinutes(2);

    private readonly IOperations _operations = context.GetService<IOperations>()
        ?? throw new ConfigurationException(
            "The step", "", "Only Masterplan's own server starts operations. Use 'Execute Workflow'.");

    public static bool IsUnderWay(ActivityExecutionContext context) =>
        context.Get(RunProperty) is { Length: > 0 };

    public OperationRequest RequestFor(string operation, string cluster, JsonObject inputs)
    {
        var run = context.WorkflowExecutionContext.Id;
        return new(operation, cluster, inputs, $"{run}/{context.Id}", $"run {run}") { Step = (run, context.Id) };
    }

    /// <summary>A new cluster has no scope.</summary>
    public async Task<Progress> StartAsync(OperationRequest request, ClusterScope? scope, CancellationToken token)
    {
        try
        {
            if (scope is not null && _operations.Disrupts(request.Operation))
                await Freeze.PassAsync(scope);

            var start = await _operations.StartAsync(request, token);
            if (start.Run is null)
                return Progress.NotYet(new Cause.RunInTheWay(), start.Obstacle);
            context.Set(RunProperty, start.Run);
            return Working(start.Run);
        }
        catch (ConfigurationException refused)
        {
            return End("", refused.Message);
        }
        catch (NotYetException reason)
        {
            return Freeze.Wait(reason, context.Get(((DurableActivity)context.Activity).Deadline));
        }
    }

    public async Task<Progress> FollowAsync(bool cancelsIfSuspended, CancellationToken token)
    {
        var run = context.Get(RunProperty)!;
        var result = await _operations.ReadAsync(run, token);

        // A cancelled run no longer says why it was suspended, so the problem is stored before the cancel.
        var problem = context.Get(ProblemProperty);
        if (result.IsOver)
            return End(run, result.Problem.Length == 0 ? "" : problem ?? result.Problem);
        if (!result.IsSuspended)
            return Working(run);
        if (!cancelsIfSuspended)
        {
            context.MarkAsStop();
            var pause = DurableActivity.Spent(context) > LongRun ? SlowPause : (TimeSpan?)null;
            return Progress.NotYet(new Cause.OperationOpen(run), $"Run '{run}' is suspended: {result.Problem}", pause);
        }

        if (problem is null)
            context.Set(ProblemProperty, result.Problem);
        else
            await context.GetRequiredService<IClusterRuns>().CancelAsync(run, token);
        return Progress.NotYet($"Run '{run}' is suspended, and will be cancelled");
    }

    private static Progress Working(string run) => Progress.NotYet(new Cause.OperationOpen(run), $"Run '{run}' is under way");

    private Progress End(string run, string problem)
    {
        context.Set(RunProperty, "");
        return end(run, problem);
    }
}
