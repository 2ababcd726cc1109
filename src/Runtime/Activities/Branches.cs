using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities;

[Activity("Elsa", "Branching", "Evaluate a Boolean condition to determine which activity to execute next.")]
public sealed class If : Activity<bool>, IScope
{
    public Input<bool> Condition { get; set; } = new(false);

    public Activity? Then { get; set; }

    public Activity? Else { get; set; }

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var condition = context.Get(Condition);
        context.Set(Result, condition);
        await context.ScheduleOrCompleteAsync(condition ? Then : Else, OnBranchCompletedAsync);
    }

    private static ValueTask OnBranchCompletedAsync(ActivityCompletedContext completed) => completed.TargetContext.CompleteActivityAsync();
}

[Activity("Elsa", "Branching", "Evaluate a set of case conditions and schedule the activity for a matching case.")]
public sealed class Switch : Activity, IScope, IReadsDefinition
{
    [Input(UIHint = InputUIHints.SwitchEditor)]
    public ICollection<SwitchCase> Cases { get; set; } = [];

    public Input<SwitchMode> Mode { get; set; } = new(SwitchMode.MatchFirst);

    public Activity? Default { get; set; }

    public Output<object>? Output { get; set; }

    void IReadsDefinition.Read(JsonObject json, string path, ActivityBuilder builder) =>
        Cases = SwitchCases.Read(json["cases"], $"{path}.cases", builder);

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var matches = SwitchCases.Match(Cases, context.Get(Mode), context);
        var activities = (matches.Count == 0 ? [Default] : matches.Select(match => match.Activity)).OfType<Activity>().ToList();
        if (activities.Count == 0)
            await context.CompleteActivityAsync();
        else
            activities.ForEach(activity => context.Schedule(activity, OnChildCompletedAsync));
    }

    private static ValueTask OnChildCompletedAsync(ActivityCompletedContext completed) =>
        completed.TargetContext.Children.Count > 0 ? ValueTask.CompletedTask : completed.TargetContext.CompleteActivityAsync();
}

internal static class SwitchCases
{
    public static List<SwitchCase> Read(JsonNode? node, string path, ActivityBuilder builder)
    {
        var cases = new List<SwitchCase>();
        for (var i = 0; node is JsonArray list && i < list.Count; i++)
        {
            var json = list[i] as JsonObject ?? [];
            var condition = builder.Scope.ReadExpression(json["condition"], typeof(bool), $"{path}[{i}].condition");
            var activity = json["activity"] is { } child ? builder.Build(child, $"{path}[{i}].activity") : null;
            if (condition is not null)
                cases.Add(new SwitchCase(References.Text(json["label"]) ?? "", condition, activity));
        }

        return cases;
    }

    public static List<SwitchCase> Match(IEnumerable<SwitchCase> cases, SwitchMode mode, ActivityExecutionContext context)
    {
        var matches = cases.Where(candidate => Values.To<bool>(context.Evaluate(candidate.Condition, typeof(bool))));
        return [.. mode == SwitchMode.MatchFirst ? matches.Take(1) : matches];
    }
}

public sealed record SwitchCase(string Label, Expression Condition, Activity? Activity = null);

public enum SwitchMode
{
    MatchFirst,
    MatchAny,
}

[Activity(
    "Elsa", "Branching", "Evaluate a set of case conditions and schedule the activity for a matching case.", DisplayName = "Switch (flow)")]
[FlowNode("Default")]
public sealed class FlowSwitch : Activity, IReadsDefinition, IOffersOutcomes
{
    [Input(UIHint = InputUIHints.FlowSwitchEditor)]
    public ICollection<SwitchCase> Cases { get; set; } = [];

    public Input<SwitchMode> Mode { get; set; } = new(SwitchMode.MatchFirst);

    IReadOnlyCollection<string>? IOffersOutcomes.OfferedOutcomes => Cases.Select(candidate => candidate.Label).Append("Default").ToList();

    void IReadsDefinition.Read(JsonObject json, string path, ActivityBuilder builder) =>
        Cases = SwitchCases.Read(json["cases"], $"{path}.cases", builder);

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var matches = SwitchCases.Match(Cases, context.Get(Mode), context);
        return context.CompleteActivityWithOutcomesAsync(matches.Count == 0 ? ["Default"] : matches.Select(match => match.Label).ToArray());
    }
}

[Activity("Elsa", "Branching", "Evaluate a Boolean condition to determine which path to execute next.", DisplayName = "Decision")]
[FlowNode("True", "False")]
public sealed class FlowDecision : Activity, IRoutes
{
    public Input<bool> Condition { get; set; } = new(false);

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context) =>
        context.CompleteActivityWithOutcomesAsync(context.Get(Condition) ? "True" : "False");
}

[Activity("Elsa", "Branching", "Branch execution into multiple paths.", DisplayName = "Fork (flow)")]
public sealed class FlowFork : Activity, IRoutes, IOffersOutcomes
{
    [Input(UIHint = InputUIHints.DynamicOutcomes)]
    public Input<List<string>> Branches { get; set; } = new(new List<string>());

    IReadOnlyCollection<string>? IOffersOutcomes.OfferedOutcomes =>
        Branches.Expression is { Type: "Literal" or "Object" } expression
            ? Names(Values.Items(expression.Value).Select(item => item?.ToString() ?? ""))
            : null;

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context) =>
        context.CompleteActivityWithOutcomesAsync([.. Names(context.Get(Branches) ?? [])]);

    private static List<string> Names(IEnumerable<string> branches) =>
        branches.Where(branch => branch.Length > 0).DefaultIfEmpty("Done").ToList();
}
