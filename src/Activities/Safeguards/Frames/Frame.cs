using System.Text.Json.Serialization;
using Masterplan.Activities.Safeguards.Coordination;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Frames;

/// <summary>
/// Runs a body between safeguards that no drawing contains.
/// Stored runs refer to the ids of these steps, so they must stay.
/// </summary>
public abstract class Frame : Activity, IFrame, IUnplanned
{
    /// <summary>The id of the workflow that this frame surrounds.</summary>
    public string Around { get; set; } = "";

    public ICollection<string> Drawn { get; set; } = [];

    [Port]
    public IActivity? Body { get; set; }

    [JsonIgnore]
    public abstract IEnumerable<IActivity> Steps { get; }

    /// <summary>The frame leaves these to a drawing that has them, because its author may need steps before them.</summary>
    private protected abstract IEnumerable<IActivity> Drawable { get; }

    bool IFrame.RunsInBatches => SafeguardRules.Turns.ContainsKey(Around);

    bool IFrame.StandsInFor(string type) => !Drawn.Contains(type) && Drawable.Any(step => step.Type == type);

    bool IComposite.Supplies(IActivity step, string input) => false;

    ValueTask IComposite.ScheduleAsync(ActivityExecutionContext context) => ExecuteAsync(context);

    private protected static string InputOf(ActivityExecutionContext context, string name) =>
        context.TryGetWorkflowInput<string>(name, out var value) ? value?.Trim() ?? "" : "";

    private protected static AcquireDisruptionLock LockStep(string id, TimeSpan deadline) => new()
    {
        Id = id,
        Purpose = new("work on each node"),
        Deadline = new(deadline),
    };

    /// <summary>The purpose may name the inputs {Node} and {Version}.</summary>
    private protected static void NotePurpose(ActivityExecutionContext context, string purpose)
    {
        foreach (var input in (string[])["Node", "Version"])
            purpose = purpose.Replace($"{{{input}}}", InputOf(context, input), StringComparison.Ordinal);

        context.Set(AcquireDisruptionLock.PurposeKey, purpose);
    }

    /// <summary>All steps and the body. The order is the same on each call.</summary>
    private protected abstract (IActivity? Step, bool IsDue)[] OrderOf(ActivityExecutionContext context);

    private protected ValueTask BeginAsync(ActivityExecutionContext context)
    {
        var order = OrderOf(context);
        if (Body is null || !context.WorkflowExecutionContext.Get(new StepProperty<bool>(IFrame.IsLateKey)))
            return ContinueAsync(context, order);

        var fromBody = order.SkipWhile(item => item.Step != Body);
        return ContinueAsync(context, Body is Frame ? fromBody : fromBody.Skip(1));
    }

    private protected ValueTask ContinueAfterAsync(ActivityCompletedContext completed)
    {
        var (context, step) = (completed.TargetContext, completed.ChildContext.Activity);
        var rest = OrderOf(context).SkipWhile(item => item.Step != step).Skip(1);
        return ContinueAsync(context, rest);
    }

    private protected abstract ValueTask ScheduleAsync(ActivityExecutionContext context, IActivity step);

    private protected virtual ValueTask EndAsync(ActivityExecutionContext context) =>
        context.CompleteActivityAsync();

    private ValueTask ContinueAsync(
        ActivityExecutionContext context, IEnumerable<(IActivity? Step, bool IsDue)> rest)
    {
        var next = rest
            .Where(item => item.IsDue)
            .Select(item => item.Step)
            .OfType<IActivity>()
            .Except(Drawable.Where(step => Drawn.Contains(step.Type)))
            .FirstOrDefault();
        return next is null ? EndAsync(context) : ScheduleAsync(context, next);
    }
}
