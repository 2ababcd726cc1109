using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Safeguards.Coordination;

[Activity("Masterplan", "Clusters",
    "Starts an operation as a run of its own, as soon as no other run of the cluster is in its way, "
    + "and waits for its end. Choose a deadline that covers both.",
    DisplayName = "Run operation")]
[FlowNode(nameof(Succeeded), Failed, StepVerdict.Done)]
public sealed class RunOperation : NamedClusterActivity, ISucceedsInPreview, IGivesVerdict, IMayFail, ISafeguard
{
    private const string Failed = "Failed";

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
    bool ISafeguard.IsGuarding(ActivityExecutionContext context) => OperationCall.IsUnderWay(context);

    protected override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var call = new OperationCall(context, (run, problem) => End(context, run, problem));
        if (OperationCall.IsUnderWay(context))
            return await call.FollowAsync(context.Get(CancelIfSuspended), cancellationToken);

        var request = call.RequestFor(context.Get(Operation) ?? "", ClusterOf(context), InputsOf(context));
        var scope = await IsForNewClusterAsync(context, request, cancellationToken)
            ? null
            : await EnterAsync(context, cancellationToken);
        return await call.StartAsync(request, scope, cancellationToken);
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        var context = scope.Context;
        End(context, "", "");
        await scope.WalkOperationAsync(context.Get(Operation) ?? "", InputsOf(context));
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

    private Progress End(ActivityExecutionContext context, string run, string problem)
    {
        context.Set(Succeeded, problem.Length == 0);
        context.Set(Problem, problem);
        context.Set(RunId, run);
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
