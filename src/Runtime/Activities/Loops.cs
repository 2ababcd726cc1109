using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities;

[Activity("Elsa", "Looping", "Iterate over a sequence of steps between a start and an end number.")]
public sealed class For : Activity, ILoop
{
    private const string NextKey = "Next";

    public Input<int> Start { get; set; } = new(0);

    public Input<int> End { get; set; } = new(0);

    public Input<int> Step { get; set; } = new(1);

    [Input(DefaultValue = true)]
    public Input<bool> OuterBoundInclusive { get; set; } = new(true);

    public Activity? Body { get; set; }

    public Output<object?>? CurrentValue { get; set; }

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context) =>
        NextAsync(context, context.GetProperty<int?>(NextKey) ?? context.Get(Start));

    private ValueTask OnBodyCompletedAsync(ActivityCompletedContext completed) =>
        NextAsync(completed.TargetContext, completed.TargetContext.GetProperty<int>(NextKey));

    private async ValueTask NextAsync(ActivityExecutionContext context, int value)
    {
        var (end, step, inclusive) = (context.Get(End), context.Get(Step), context.Get(OuterBoundInclusive));
        var isWithin = (step >= 0 ? value < end : value > end) || (inclusive && value == end);
        if (Body is null || step == 0 || !isWithin || context.IsBreaking)
        {
            await context.CompleteActivityAsync();
            return;
        }

        context.SetProperty(NextKey, value + step);
        context.Set(CurrentValue, value);
        context.Schedule(Body, OnBodyCompletedAsync, variables: [new Variable("CurrentValue", value, typeof(int))]);
    }
}

[Activity("Elsa", "Looping", "Iterate over a set of values.")]
public sealed class ForEach : Activity, ILoop, IReadsInputsOnce
{
    private const string NextKey = "CurrentIndex";
    private const string OffsetKey = "Offset";

    private string ItemsName => $"{Id}.Items";

    public Input<object> Items { get; set; } = new(new List<object?>());

    public Activity? Body { get; set; }

    public Output<object?>? CurrentValue { get; set; }

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        // A copy, so that later changes of the source do not affect the loop.
        if (context.GetVariable(ItemsName) is null)
            context.DeclareVariable(ItemsName, Values.Items(context.Get(Items)).ToList());
        return NextAsync(context);
    }

    private ValueTask OnBodyCompletedAsync(ActivityCompletedContext completed) => NextAsync(completed.TargetContext);

    private async ValueTask NextAsync(ActivityExecutionContext context)
    {
        var index = context.GetProperty<int>(NextKey);
        var items = context.VisibleBlocks().First(block => block.Variable.Name == ItemsName).Json;
        var start = context.GetProperty<int?>(OffsetKey) ?? ArrayText.StartOf(items, index);
        var end = ArrayText.EndOf(items, start);
        if (Body is null || end == start || context.IsBreaking)
        {
            await context.CompleteActivityAsync();
            return;
        }

        var item = RuntimeJson.Deserialize<object>(items[start..end]);
        context.SetProperty(NextKey, index + 1);
        context.SetProperty(OffsetKey, end + 1);
        context.Set(CurrentValue, item);
        context.Schedule(Body, OnBodyCompletedAsync, ForEach.Variables(item, index));
    }

    internal static IEnumerable<Variable> Variables(object? value, int index) =>
        [new Variable("CurrentValue", value), new Variable("CurrentIndex", index, typeof(int))];
}

[Activity("Elsa", "Looping", "Schedule an activity for each item in parallel.", DisplayName = "Parallel For Each")]
public sealed class ParallelForEach : Activity, ILoop, IReadsInputsOnce, IRunsRoundsAtOnce
{
    public Input<object> Items { get; set; } = new(new List<object?>());

    public Activity? Body { get; set; }

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var items = Values.Items(context.Get(Items)).ToList();
        if (Body is null || items.Count == 0)
        {
            await context.CompleteActivityAsync();
            return;
        }

        for (var i = 0; i < items.Count; i++)
            context.Schedule(Body, OnBodyCompletedAsync, ForEach.Variables(items[i], i));
    }

    private static ValueTask OnBodyCompletedAsync(ActivityCompletedContext completed) =>
        completed.TargetContext.Children.Count > 0 && !completed.TargetContext.IsBreaking
            ? ValueTask.CompletedTask
            : completed.TargetContext.CompleteActivityAsync();
}

[Activity("Elsa", "Looping", "Execute an activity while a given condition evaluates to true.")]
public sealed class While : Activity, ILoop
{
    [Input(AutoEvaluate = false)]
    public Input<bool> Condition { get; set; } = new(false);

    public Activity? Body { get; set; }

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context) => NextAsync(context);

    private ValueTask OnBodyCompletedAsync(ActivityCompletedContext completed) => NextAsync(completed.TargetContext);

    private async ValueTask NextAsync(ActivityExecutionContext context)
    {
        if (Body is null || context.IsBreaking || !Values.To<bool>(context.Evaluate(Condition.Expression, typeof(bool))))
            await context.CompleteActivityAsync();
        else
            context.Schedule(Body, OnBodyCompletedAsync);
    }
}

[Activity("Elsa", "Looping", "Break out of a loop.")]
public sealed class Break : Activity, ITerminal
{
    internal static ActivityExecutionContext? LoopOf(ActivityExecutionContext context) =>
        context.FindParent(parent => parent.Activity is ILoop or IComposite);

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var loop = LoopOf(context);
        if (loop is not null)
            loop.IsBreaking = true;
        await context.CompleteActivityAsync();
        // A composite still has its own steps to finish.
        if (loop?.Activity is ILoop)
            await loop.CompleteActivityAsync();
    }
}
