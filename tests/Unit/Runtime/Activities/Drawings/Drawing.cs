using System.Text.Json.Nodes;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.Verdicts;
using static Masterplan.Runtime.Tests.Flow;

namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>A flowchart that begins with its first step.</summary>
internal sealed record Drawing(List<Step> Steps, List<Line> Lines)
{
    public const string ChildId = "child";
    public const int Items = 2;

    public Step this[string id] => Steps.First(step => step.Id == id);

    public JsonObject ToJson(string id = "Chart")
    {
        var chart = Chart([.. Steps.Select(step => step.ToJson())], [.. Lines.Select(line => line.ToString())]);
        chart["id"] = id;
        chart["start"] = Steps[0].Id;
        return chart;
    }

    public override string ToString() => $"{string.Join(' ', Steps)} | {string.Join(' ', Lines)}";

    /// <summary>Removes steps, connections and settings for as long as the drawing still fails.</summary>
    public async Task<Drawing> ShrinkAsync(Func<Drawing, Task<bool>> fails)
    {
        foreach (var smaller in Smaller())
            if (await fails(smaller))
                return await smaller.ShrinkAsync(fails);
        return this;
    }

    private IEnumerable<Drawing> Smaller()
    {
        foreach (var step in Steps.Where(step => step.Body is not null))
            yield return step.Body!;
        foreach (var step in Steps.Where(_ => Steps.Count > 1))
            yield return Without(step);
        foreach (var line in Lines)
            yield return this with { Lines = [.. Lines.Except([line])] };
        foreach (var step in Steps)
            foreach (var simpler in Simpler(step))
                yield return this with { Steps = Steps.ConvertAll(other => other == step ? simpler : other) };
    }

    private static IEnumerable<Step> Simpler(Step step)
    {
        if (step.Kind != Kind.Work)
            yield return step with { Kind = Kind.Work, Body = null, CleanUp = null };
        if (step.Mode != "None")
            yield return step with { Mode = "None" };
        foreach (var body in step.Body?.Smaller() ?? [])
            yield return step with { Body = body };
        foreach (var cleanUp in step.CleanUp?.Smaller() ?? [])
            yield return step with { CleanUp = cleanUp };
    }

    private Drawing Without(Step step)
    {
        var bridges =
            from before in Lines
            from after in Lines
            where before.To == step.Id && after.From == step.Id && after.Port != "Again"
            select before with { To = after.To };
        return new([.. Steps.Except([step])], [.. Lines.Union(bridges).Where(line => line.From != step.Id && line.To != step.Id)]);
    }
}

internal sealed record Line(string From, string Port, string To)
{
    public override string ToString() => Port == "Done" ? $"{From}->{To}" : $"{From}:{Port}->{To}";
}

internal enum Kind
{
    Work,
    Fork,
    Join,
    Wait,
    Child,
    Fault,
    ForEach,
    Break,
    End,
    Always,
    Limited,
    FailRun,
    Names,
    Tolerant,
}

/// <summary>The plan has the outcomes of each execution, as in <c>Again,Yes+Done</c>. Its last entry repeats.</summary>
internal sealed record Step(string Id, Kind Kind, string Mode = "None", string Plan = "Done", Drawing? Body = null)
{
    public Drawing? CleanUp { get; init; }

    public bool IsAlways => Kind is Kind.Always or Kind.Limited;

    public bool IsLoop => Kind is Kind.ForEach or Kind.Names or Kind.Tolerant;

    public static string[] OutcomesOf(string plan, int execution)
    {
        var entries = plan.Split(',');
        return entries[Math.Min(execution, entries.Length - 1)].Split('+', StringSplitOptions.RemoveEmptyEntries);
    }

    public JsonObject ToJson()
    {
        var json = Kind switch
        {
            Kind.Fork => Fork(Id, "Yes", "No"),
            Kind.Join => Join(Id, Mode switch { "Merge" or "Converge" => "WaitAll", "Race" or "Cascade" => "WaitAny", _ => "WaitAllActive" }),
            Kind.Wait => Event(Id, Id),
            Kind.Child => Activity(
                "Elsa.DispatchWorkflow", Id, ("workflowDefinitionId", Literal(Drawing.ChildId)), ("waitForCompletion", Literal(true))),
            Kind.ForEach => Activity("Elsa.ForEach", Id, ("items", Literal(new JsonArray(1, 2))), ("body", Body!.ToJson($"Chart{Id}"))),
            Kind.Names or Kind.Tolerant => Activity(
                "Test.TwoNames", Id, ("continuePastFailures", Literal(Kind == Kind.Tolerant)), ("body", Body!.ToJson($"Chart{Id}"))),
            Kind.Always or Kind.Limited =>
                Always(Id, Body!.ToJson($"Chart{Id}"), CleanUp?.ToJson($"CleanUp{Id}"), Kind == Kind.Limited ? "1d" : ""),
            Kind.FailRun => Activity("Masterplan.FailRun", Id, ("message", Literal("No"))),
            Kind.Break or Kind.End => Activity($"Elsa.{Kind}", Id),
            _ => Activity("Test.PlannedStep", Id, ("plan", Literal(Plan)), ("failsOnce", Literal(Kind == Kind.Fault))),
        };
        if (Kind != Kind.Join || Mode == "Cascade")
            json["customProperties"] = new JsonObject { ["mergeMode"] = Mode };
        return json;
    }

    public override string ToString()
    {
        string[] settings = [$"{Kind}", Mode, Plan, $"{Body}", CleanUp is null ? "" : $"then {CleanUp}"];
        return $"{Id}({string.Join(' ', settings.Except(["Work", "None", "Done", ""]))})";
    }
}

/// <summary>The loop of 'For each cluster', without clusters.</summary>
[Activity("Test", "Test")]
[FlowNode("Done", "Failed")]
public sealed class TwoNames : NameLoop
{
    public override Input<bool> ContinuePastFailures { get; set; } = new(false);

    public override Output<object> Results { get; set; } = default!;

    public override Output<string> Error { get; set; } = default!;

    protected override string Subject => "Name";

    protected override Task<List<string>> SelectAsync(ActivityExecutionContext context) => Task.FromResult<List<string>>(["a", "b"]);
}

[Activity("Test", "Test")]
[FlowNode("Done", "Yes", "No", "Again", "Failed", "Timed out")]
public sealed class PlannedStep : Activity, IMayFail
{
    public Output<string> Error { get; set; } = default!;

    public Input<string> Plan { get; set; } = new("Done");

    public Input<bool> FailsOnce { get; set; } = new(false);

    protected override ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        if (context.Get(FailsOnce) && context.State.Retries == 0)
            throw new InvalidOperationException(nameof(FailsOnce));
        var execution = context.WorkflowExecutionContext.GetProperty<int>(Id);
        context.WorkflowExecutionContext.SetProperty(Id, execution + 1);
        context.CancellationToken.ThrowIfCancellationRequested();
        return context.CompleteActivityWithOutcomesAsync(Step.OutcomesOf(context.Get(Plan)!, execution));
    }
}
