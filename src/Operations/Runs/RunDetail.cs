using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Authoring.Verdicts;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Runs;

internal sealed record RunDetail(RunLine Run, IReadOnlyList<RunStep> Steps, IReadOnlyList<Incident> Incidents,
    IReadOnlyList<string> Changes)
{
    private const string AttemptFailed = "Attempt failed";
    private const string Waiting = "Waiting";
    private const string MissedResult = "Missed";
    private const string Warning = "Warning";
    private const int MostOutput = 500;

    /// <summary>The outermost run that this one is part of. Null for a run of its own.</summary>
    public string? Root { get; init; }

    /// <summary>The version of the run's workflow.</summary>
    public int Version { get; init; }

    /// <summary>Why the run was started, and what its start has asked to change. Null if that is not known.</summary>
    public string? Reason { get; init; }

    /// <summary>What the workflow should have changed, and has not.</summary>
    public string? Missed { get; init; }

    /// <summary>Why the run's workflow or state cannot be loaded. Such a run can still be cancelled.</summary>
    public string? Blocked { get; init; }

    /// <summary>The run was cancelled or has failed, and ends after its clean-up.</summary>
    public bool IsCleaningUp { get; init; }

    /// <summary>What the run left unchanged, and what else people should know.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>A sentence about this run or each child that waits in the queue of a singleton.</summary>
    public IReadOnlyList<string> Queued { get; init; } = [];

    /// <summary>The operations that the run's steps have started. Their changes count as the run's too.</summary>
    public IReadOnlyList<StartedOperation> Operations { get; init; } = [];

    /// <summary>The workflow's outputs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, object?>? Outputs { get; init; }

    /// <summary>The last response that the workflow has written.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HttpAnswer? Answer { get; init; }

    /// <summary>The warnings, after a handled failure that none of them names.</summary>
    [JsonIgnore]
    public IEnumerable<string> Notices =>
        Run.HandledFailure is { } failure && !Warnings.Any(warning => failure.Contains(warning, StringComparison.Ordinal))
            ? Warnings.Prepend(failure)
            : Warnings;

    [JsonIgnore]
    public IEnumerable<Incident> Open => Incidents.Where(incident => incident.ResolvedAt is null);

    /// <summary>Why the run is suspended, or has ended without success.</summary>
    [JsonIgnore]
    public string? Problem
    {
        get
        {
            if (Run.Status == "succeeded" || !(Run.IsOver || Open.Any()))
                return null;
            if (Missed is not null)
                return Missed;
            if (Run.SkippedBecause is not null)
                return Run.Delay;
            if (Run.IsTimedOut)
                return Incidents.Last(IsTimeLimit).Message;

            if (Run.Status == "failed" && Incidents.FirstOrDefault(IsOwnVerdict) is { } verdict)
                return verdict.Message;

            var incident = Open.FirstOrDefault() ?? Incidents.Reverse().FirstOrDefault();
            return incident is null
                ? $"Run '{Run.Id}' has ended as {Run.Status}."
                : $"Step '{incident.DisplayName}' failed: {incident.Message}";
        }
    }

    public static Task<RunTree> ReadTreeAsync(IRunHistory history, string run, CancellationToken cancellationToken) =>
        history.TreeAsync(run, [AttemptFailed, Waiting, MissedResult, Warning, IAbandonedBodyHandler.EndingEvent], cancellationToken);

    public static RunDetail Of(RunTree tree, IReadOnlyList<string> changes)
    {
        var nodes = tree.Instances.ToDictionary(instance => instance.Id, NodeOf, StringComparer.Ordinal);
        var attempts = tree.Journal.Where(entry => entry.EventName != Warning)
            .ToLookup(entry => entry.ActivityInstanceId, StringComparer.Ordinal);
        var due = tree.Due.Where(bookmark => bookmark.ActivityInstanceId is not null)
            .ToLookup(bookmark => bookmark.ActivityInstanceId!, bookmark => bookmark.DueAt, StringComparer.Ordinal);
        var own = tree.Incidents.Where(incident => incident.RootInstanceId == tree.Instances[0].RootInstanceId);
        var line = RunLine.Of(tree.Instances[0], own.Count(incident => incident.ResolvedAt is null));
        var isTimedOut = line.Status == "failed" && own.Any(incident => incident.InstanceId == line.Id && IsTimeLimit(incident));
        return new(
            line with { IsIdle = tree.Instances is [var only] && RunLine.MayBeIdle(only), IsTimedOut = isTimedOut },
            [.. tree.Executions.Where(execution => RunStep.IsStep(execution.ActivityType))
                .Select(execution => Step(execution, nodes[execution.InstanceId], [.. attempts[execution.Id]], due[execution.Id].Min()))],
            tree.Incidents,
            changes)
        {
            Root = tree.Instances[0].IsRoot ? null : tree.Instances[0].RootInstanceId,
            Version = tree.Instances[0].Version,
            Blocked = tree.Blocked,
            IsCleaningUp = !line.IsOver && tree.Journal.Any(entry => entry.EventName == IAbandonedBodyHandler.EndingEvent),
            Missed = tree.Journal.FirstOrDefault(entry => entry.EventName == MissedResult)?.Message,
            Warnings = [.. tree.Journal.Where(entry => entry.EventName == Warning).Select(entry => entry.Message ?? "").Distinct()],
        };
    }

    /// <summary>The node, else the cluster, else the workflow.</summary>
    public static string NodeOf(WorkflowInstance instance) =>
        Input(instance, "Node") ?? RunLine.OwnClusterOf(instance) ?? Input(instance, RunInput.ClusterName) ?? instance.DefinitionId;

    public static string? Input(WorkflowInstance instance, string name) =>
        instance.Input.TryGetValue(name, out var value) && value?.ToString() is { Length: > 0 } text ? text : null;

    /// <summary>The error of the step's last attempt.</summary>
    public static string? ErrorOf(ActivityExecutionRecord execution) => Text(JournalOf(execution), "Error");

    /// <summary>A text that the step has written into its journal.</summary>
    public static string? Noted(ActivityExecutionRecord execution, string key) => Text(JournalOf(execution), key);

    public static bool IsSkipped(ActivityExecutionRecord execution) => JournalOf(execution)?[DurableActivity.SkippedKey] is not null;

    public static bool IsTimeLimit(Incident incident) => incident.IsOf<RunTimedOutException>();

    public static string Shortened(string text) => text.Length > MostOutput ? $"{text[..MostOutput]}…" : text;

    private bool IsOwnVerdict(Incident incident) =>
        incident.InstanceId == Run.Id && incident.IsOf<RunFailedException>();

    private static JsonObject? JournalOf(ActivityExecutionRecord execution) =>
        execution.Payload is null ? null : JsonNode.Parse(execution.Payload) as JsonObject;

    private static string? Output(ActivityExecutionRecord execution)
    {
        var values = execution.ActivityType.StartsWith("Masterplan.", StringComparison.Ordinal) ? null
            : execution.ActivityType == "Elsa.WriteLine" ? execution.Inputs : execution.Outputs;
        var isOfElsa = execution.ActivityType.StartsWith("Elsa.", StringComparison.Ordinal);
        var named = JsonNode.Parse(values ?? "{}")!.AsObject();
        var text = string.Join("; ", named.Select(value => isOfElsa ? $"{value.Value}" : $"{value.Key}: {value.Value}"));
        return text.Length == 0 ? null : Shortened(text);
    }

    private static RunStep Step(
        ActivityExecutionRecord execution, string node, IReadOnlyList<JournalEntry> attempts,
        DateTimeOffset? next)
    {
        var journal = JournalOf(execution);
        var isUnderWay = execution.Status == ActivityStatus.Running;
        return new RunStep
        {
            Node = Text(journal, Turn.NodeKey.Name) ?? RunStep.PlaceOf(Text(journal, Turn.ClusterKey.Name), node),
            Name = execution.DisplayName,
            Status = execution.Status.ToString().ToLowerInvariant(),
            StartedAt = execution.StartedAt,
            CompletedAt = execution.CompletedAt,
            Attempts = [.. attempts.Select(entry => entry.Message ?? "")],
            AttemptErrors = [.. attempts.Select(FailureOf)],
            IsSkipped = journal?[DurableActivity.SkippedKey] is not null,
            BadOutcome = Text(journal, StepVerdict.JournalKey),
            Tries = journal?["Attempt"] is JsonValue tries && tries.GetValueKind() == JsonValueKind.Number ? tries.GetValue<int>() : 1,
            Error = execution.Status is ActivityStatus.Running or ActivityStatus.Faulted ? Text(journal, "Error") : null,
            Waiting = isUnderWay && journal?["Error"] is null ? Text(journal, Waiting) : null,
            NextAttemptAt = isUnderWay ? next : null,
            Output = Text(journal, ProgramResult.OutputKey) ?? Output(execution),
            Instance = execution.InstanceId,
            Execution = execution.Id,
        };
    }

    private static string? FailureOf(JournalEntry entry) => entry.EventName == AttemptFailed
        ? Text(JsonNode.Parse(entry.Payload ?? "{}") as JsonObject, "Error") ?? entry.Message
        : null;

    private static string? Text(JsonObject? journal, string member) => journal?[member]?.ToString() is { Length: > 0 } text ? text : null;
}

internal sealed record RunStep
{
    /// <summary>Activities that only decide which step is next.</summary>
    private static readonly HashSet<string> Structure = new(
        new[]
        {
            "Workflow", "Flowchart", "Sequence", "Start", "End", "Finish", "Complete", "Fork", "FlowFork", "FlowJoin", "FlowDecision",
            "FlowSwitch", "If", "Switch", "For", "ForEach", "ParallelForEach", "Parallel", "While", "Break", "HttpEndpoint", "Cron",
            "Timer", "StartAt", "Event", "ExecuteWorkflow", "DispatchWorkflow", "BulkDispatchWorkflows", "SetName", "SetVariable",
            "Correlate",
        }.Select(name => $"Elsa.{name}")
            .Append($"Masterplan.{nameof(NodeTurn)}")
            .Append($"Masterplan.{nameof(OperationFrame)}"),
        StringComparer.Ordinal);

    public static bool IsStep(string activityType) => !Structure.Contains(activityType);

    /// <summary>The cluster that a step or its loop names, unless the place of its run is a node of that cluster.</summary>
    public static string PlaceOf(string? cluster, string ofRun) =>
        cluster is null || ofRun.StartsWith($"{cluster}-", StringComparison.Ordinal) && char.IsAsciiDigit(ofRun[^1]) ? ofRun : cluster;

    /// <summary>The node, or the cluster's name.</summary>
    public required string Node { get; init; }

    public required string Name { get; init; }

    /// <summary><c>running</c>, <c>completed</c>, <c>canceled</c> or <c>faulted</c>.</summary>
    public required string Status { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public DateTimeOffset? CompletedAt { get; init; }

    /// <summary>The step has completed, and had nothing to do.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>Such as <c>Rejected</c>, if the step has completed with a no that its workflow handles.</summary>
    public string? BadOutcome { get; init; }

    /// <summary>Failed attempts and waits, in order.</summary>
    public required IReadOnlyList<string> Attempts { get; init; }

    /// <summary>For each of the attempts: its error, or null if it is a wait.</summary>
    public IReadOnlyList<string?>? AttemptErrors { get; init; }

    /// <summary>The number of attempts that have begun.</summary>
    public int Tries { get; init; }

    public string? Error { get; init; }

    public string? Waiting { get; init; }

    public DateTimeOffset? NextAttemptAt { get; init; }

    /// <summary>The output of a command or Job, or the result of one of Elsa's own activities.</summary>
    public string? Output { get; init; }

    public required string Instance { get; init; }

    public required string Execution { get; init; }

    [JsonIgnore]
    public bool IsUnderWay => CompletedAt is null && Status == "running";
}
