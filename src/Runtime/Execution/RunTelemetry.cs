using System.Diagnostics;
using System.Diagnostics.Metrics;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Execution;

/// <summary>
/// A run and all that it dispatched form one trace, across hosts and restarts, because its id derives from the run's. Each attempt of an
/// activity is a span.
/// </summary>
internal static class RunTelemetry
{
    public const string Name = "Masterplan.Runtime";

    private static readonly System.Diagnostics.ActivitySource Source = new(Name);
    private static readonly Meter Meter = new(Name);
    private static readonly Histogram<double> Durations = Meter.CreateHistogram<double>(
        "masterplan.activity.duration", "s", "Duration of one attempt of an activity, without waits.");
    private static readonly Counter<long> Ends = Meter.CreateCounter<long>("masterplan.runs.ended", null, "Finished runs by status.");

    public static System.Diagnostics.Activity? Begin(ActivityExecutionContext context, string what)
    {
        var workflow = context.WorkflowExecutionContext;
        var span = !Source.HasListeners() ? null : Source.StartActivity(
            $"{what} {context.Activity.Type}", System.Diagnostics.ActivityKind.Internal,
            Parent(workflow.Instance.RootInstanceId, workflow.Id));
        if (span is null)
            return null;
        Describe(span, workflow.Instance);
        span.SetTag("masterplan.step", context.DisplayName);
        span.SetTag("masterplan.activity", context.Activity.Id);
        span.SetTag("masterplan.attempt", context.State.ExecutionCount);
        if (workflow.InputData.TryGetValue("Node", out var node) && node is string name)
            span.SetTag("masterplan.node", name);
        return span;
    }

    public static void End(System.Diagnostics.Activity? span, ActivityExecutionContext context, TimeSpan took)
    {
        Durations.Record(
            took.TotalSeconds, new KeyValuePair<string, object?>("activity", context.Activity.Type),
            new KeyValuePair<string, object?>("outcome", Outcome(context)));
        // A step that counts its own attempts leaves out its waits.
        if (span is not null && context.JournalData.TryGetValue("Attempt", out var attempt))
            span.SetTag("masterplan.attempt", attempt);
        if (context.Status == ActivityStatus.Faulted)
            span?.SetStatus(ActivityStatusCode.Error, context.Exception?.Message);
        span?.Dispose();
    }

    public static void Ended(InstanceRow instance, DateTimeOffset at)
    {
        Ends.Add(
            1, new KeyValuePair<string, object?>("definition", instance.DefinitionId),
            new KeyValuePair<string, object?>("status", instance.SubStatus.ToString()));
        using var span = Source.StartActivity(
            $"run {instance.DefinitionId}", System.Diagnostics.ActivityKind.Internal,
            Parent(instance.RootInstanceId, instance.ParentInstanceId ?? instance.RootInstanceId), startTime: instance.CreatedAt);
        if (span is null)
            return;
        Describe(span, instance);
        span.SetTag("masterplan.status", instance.SubStatus.ToString());
        if (instance.SubStatus == WorkflowSubStatus.Faulted)
            span.SetStatus(ActivityStatusCode.Error);
        span.SetEndTime(at.UtcDateTime);
    }

    private static void Describe(System.Diagnostics.Activity span, InstanceRow instance)
    {
        span.SetTag("masterplan.run", instance.RootInstanceId);
        span.SetTag("masterplan.instance", instance.Id);
        span.SetTag("masterplan.definition", instance.DefinitionId);
        span.SetTag("masterplan.cluster", instance.CorrelationId);
    }

    private static string Outcome(ActivityExecutionContext context) => context.Status switch
    {
        ActivityStatus.Faulted => "faulted",
        ActivityStatus.Running when context.Bookmarks.Any() => "waiting",
        ActivityStatus.Running => "running",
        _ => "completed",
    };

    private static ActivityContext Parent(string run, string instance) => new(
        ActivityTraceId.CreateFromBytes(Hash(run).AsSpan(0, 16)), ActivitySpanId.CreateFromBytes(Hash(instance).AsSpan(16, 8)),
        ActivityTraceFlags.Recorded, isRemote: true);

    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
