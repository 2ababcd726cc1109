using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Clusters",
    "Starts an operation as a run of its own, as soon as no other run of the cluster is in its way, "
    + "and waits for its end. Choose a deadline that covers both.",
    DisplayName = "Run operation")]
[FlowNode(nameof(Succeeded), Failed, StepVerdict.Done)]
public sealed class RunOperation : NamedClusterActivity, ISucceedsInPreview, IGivesVerdict, IMayFail, ISafeguard
{
    private const string Failed = "Failed";
    private const string RunProperty = "Started";
    private const string ProblemProperty = "Problem";

    /// <summary>A suspended run that has taken this long may wait for a person for days.</summary>
    private static readonly TimeSpan LongRun = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan SlowPause = TimeSpan.FromMinutes(2);

    [Required]
    [Input(
        DisplayName = "Operation",
        Description = "The id of the operation's workflow, as cluster-upgrade.")]
    public Input<string> Operation { get; set; } = default!;

    [Input(
        DisplayName = "Inputs",
        Description = "The other inputs as a JSON object, as in {\"version\": \"v1.37.1\"}.",
        UIHint = InputUIHints.MultiLine)]
    public Input<object> Inputs { get; set; } = new("");

    [Input(DisplayName = "Cancel if suspended", DefaultValue = false,
        Description = "Whether a suspended run is cancelled and counts as failed. "
            + "Otherwise, the step waits for a person.")]
    public Input<bool> CancelIfSuspended { get; set; } = new(false);

    [Output(DisplayName = "Succeeded", Description = "Whether the run has succeeded.")]
    public Output<bool> Succeeded { get; set; } = default!;

    [Output(DisplayName = "Problem", Description = "Why the run was refused or has not succeeded.")]
    public Output<string> Problem { get; set; } = default!;

    [Output(DisplayName = "Run", Description = "The run's id; empty if it was refused.")]
    public Output<string> RunId { get; set; } = default!;

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    StepVerdict IGivesVerdict.Verdict => new(nameof(Succeeded), Failed)
    {
        Outputs = [nameof(Succeeded), nameof(Problem)],
    };

    /// <summary>An operation that is still under way at the step's deadline has not failed.</summary>
    bool ISafeguard.IsGuarding(ActivityExecutionContext context) => context.GetProperty<string>(RunProperty) is { Length: > 0 };

    protected override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var operations = context.GetService<IOperations>()
            ?? throw new ConfigurationException(
                "The step", "", "Only Masterplan's own server starts operations. Use 'Execute Workflow'.");
        if (context.GetProperty<string>(RunProperty) is { Length: > 0 } run)
            return await FollowAsync(
                context, run, await operations.ReadAsync(run, cancellationToken), cancellationToken);

        var workflow = context.WorkflowExecutionContext;
        var request = new OperationRequest(
            context.Get(Operation) ?? "",
            ClusterOf(context),
            InputsOf(context),
            $"{workflow.Id}/{context.Id}",
            $"run {workflow.Id}")
        {
            Step = (workflow.Id, context.Id),
        };
        var scope = await IsForNewClusterAsync(context, request, cancellationToken)
            ? null
            : await EnterAsync(context, cancellationToken);
        try
        {
            if (scope is not null && operations.Disrupts(request.Operation))
                await Freeze.PassAsync(scope);

            var start = await operations.StartAsync(request, cancellationToken);
            if (start.Run is null)
                return Progress.NotYet(start.Obstacle);
            context.SetProperty(RunProperty, start.Run);
            return Progress.NotYet(Working(start.Run));
        }
        catch (ConfigurationException refused)
        {
            return End(context, "", refused.Message);
        }
        catch (NotYetException reason)
        {
            return Freeze.Wait(reason, context.Get(Deadline));
        }
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var context = scope.Context;
        End(context, "", "");
        await scope.Service<IWorkflowWalk>()
            .WalkOperationAsync(
                context.Get(Operation) ?? "", InputsOf(context), scope.Preview!, scope.CancellationToken);
    }

    void ISucceedsInPreview.Succeed(ActivityExecutionContext context) => End(context, "", "");

    /// <summary>Without a spec, a misspelt name would build a cluster from the defaults.</summary>
    private static async Task<bool> IsForNewClusterAsync(
        ActivityExecutionContext context, OperationRequest request, CancellationToken cancellationToken)
    {
        var registry = context.GetRequiredService<ClusterRegistry>();
        var hasSpec = request.Inputs.Any(input => SpecSpellings.AreSameField(input.Key, "spec"));
        return hasSpec && await registry.FindAsync(request.Cluster, cancellationToken) is null;
    }

    private static string Working(string run) => $"Run '{run}' is under way";

    private async Task<Progress> FollowAsync(
        ActivityExecutionContext context, string run, OperationResult result, CancellationToken token)
    {
        // A cancelled run no longer says why it was suspended, so the problem is stored before the cancel.
        var problem = context.GetProperty<string>(ProblemProperty);
        if (result.IsOver)
            return End(context, run, result.Problem.Length == 0 ? "" : problem ?? result.Problem);
        if (!result.IsSuspended)
            return Progress.NotYet(Working(run));
        if (!context.Get(CancelIfSuspended))
        {
            context.MarkAsStop();
            var pause = Spent(context) > LongRun ? SlowPause : (TimeSpan?)null;
            return Progress.NotYet($"Run '{run}' is suspended: {result.Problem}", pause);
        }

        if (problem is null)
            context.SetProperty(ProblemProperty, result.Problem);
        else
            await context.GetRequiredService<IClusterRuns>().CancelAsync(run, token);
        return Progress.NotYet($"Run '{run}' is suspended, and will be cancelled");
    }

    private Progress End(ActivityExecutionContext context, string run, string problem)
    {
        context.Set(Succeeded, problem.Length == 0);
        context.Set(Problem, problem);
        context.Set(RunId, run);
        context.SetProperty(RunProperty, "");
        return problem.Length == 0 ? Progress.Done : Progress.No(new(Failed, problem) { Warns = true });
    }

    private JsonObject InputsOf(ActivityExecutionContext context) => ReadInputs(context.GetJson(Inputs));

    internal static JsonObject ReadInputs(object? given)
    {
        var text = given is null or string ? (string?)given : JsonSerializer.Serialize(given);
        try
        {
            return string.IsNullOrWhiteSpace(text) ? [] : JsonSerializer.Deserialize<JsonObject>(text) ?? [];
        }
        catch (JsonException)
        {
            throw new ConfigurationException(
                "The step", "inputs", "It is not a JSON object, such as {\"version\": \"v1.37.1\"}.");
        }
    }
}
