using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities;

[Activity("Elsa", "Workflows", "Execute a set of activities in sequence.")]
public sealed class Sequence : Activity, IVariableContainer, IScope, IHidden
{
    private const string IndexKey = "CurrentIndex";

    public ICollection<Variable> Variables { get; set; } = [];

    public ICollection<Activity> Activities { get; set; } = [];

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context) => NextAsync(context);

    private ValueTask OnChildCompletedAsync(ActivityCompletedContext completed) =>
        completed.ChildContext is { ActivityDescriptor.IsTerminal: true, Activity: not FailRun }
            ? completed.TargetContext.CompleteActivityAsync()
            : NextAsync(completed.TargetContext);

    private async ValueTask NextAsync(ActivityExecutionContext context)
    {
        var index = context.GetProperty<int>(IndexKey);
        context.SetProperty(IndexKey, index + 1);
        await context.ScheduleOrCompleteAsync(Activities.ElementAtOrDefault(index), OnChildCompletedAsync);
    }
}

[Activity("Elsa", "Workflows", "Execute a set of activities in parallel.")]
public sealed class Parallel : Activity, IVariableContainer, IScope, IHidden
{
    public ICollection<Variable> Variables { get; set; } = [];

    public ICollection<Activity> Activities { get; set; } = [];

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        if (Activities.Count == 0)
            await context.CompleteActivityAsync();
        foreach (var activity in Activities)
            context.Schedule(activity, OnChildCompletedAsync);
    }

    private static ValueTask OnChildCompletedAsync(ActivityCompletedContext completed) =>
        completed.TargetContext.Children.Count > 0 ? ValueTask.CompletedTask : completed.TargetContext.CompleteActivityAsync();
}
