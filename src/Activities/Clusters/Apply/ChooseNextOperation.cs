using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Apply;

[Activity("Masterplan", "Clusters",
    "Checks the next operation of an apply with its caller's role, and waits until it may start.",
    DisplayName = "Choose next operation")]
public sealed class ChooseNextOperation : NamedClusterActivity, IPreviewed
{
    private static readonly StepProperty<int> ChosenProperty = new("ChosenOperations");

    [Output(DisplayName = "Operation", Description = "The id of its workflow; empty after the last one.")]
    public Output<string> Operation { get; set; } = default!;

    [Output(DisplayName = "Inputs", Description = "The inputs of its workflow, as JSON.")]
    public Output<string> Inputs { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var course = context.GetService<IApplyCourse>()
            ?? throw new ConfigurationException("The step", "", "It needs Masterplan's own server.");

        var run = context.WorkflowExecutionContext;
        var chosen = run.Get(ChosenProperty);
        Answer(context, await course.NextAsync(run.Id, chosen, cancellationToken));
        run.Set(ChosenProperty, chosen + 1);
        return Progress.Done;
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        // A fault must end the loop.
        var context = scope.Context;
        Answer(context, null);

        context.TryGetWorkflowInput<string>("Spec", out var spec);
        var course = scope.Service<IApplyCourse>();
        Answer(context, await course.PreviewNextAsync(scope.Preview!, spec ?? "", scope.CancellationToken));
    }

    private void Answer(ActivityExecutionContext context, NextOperation? next)
    {
        context.Set(Operation, next?.Workflow ?? "");
        context.Set(Inputs, JsonSerializer.Serialize(next?.Inputs));
    }
}

/// <summary>The operations of an apply, one by one. Null follows the last.</summary>
internal interface IApplyCourse
{
    Task<NextOperation?> NextAsync(string run, int index, CancellationToken cancellationToken);

    Task<NextOperation?> PreviewNextAsync(Preview preview, string spec, CancellationToken cancellationToken);
}

internal sealed record NextOperation(string Workflow, IDictionary<string, object?> Inputs);
