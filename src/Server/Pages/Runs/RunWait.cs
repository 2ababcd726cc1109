using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Server.Pages.Runs;

/// <summary>A step that waits, and for what. Steps of the same name count as one.</summary>
internal sealed record RunWait(string Step, string Reason, DateTimeOffset? Until = null)
{
    public static IEnumerable<RunWait> Of(RunView view)
    {
        var steps = view.Detail.Steps.ToDictionary(step => step.Execution, StringComparer.Ordinal);
        return view.Tree.Executions.Where(execution => execution.Status == ActivityStatus.Running)
            .Select(execution => Of(execution, steps.GetValueOrDefault(execution.Id), view))
            .OfType<RunWait>()
            .DistinctBy(wait => wait.Step);
    }

    private static RunWait? Of(ActivityExecutionRecord execution, RunStep? step, RunView view)
    {
        var name = execution.DisplayName;
        var due = view.Tree.Due.Where(bookmark => bookmark.ActivityInstanceId == execution.Id).Min(bookmark => bookmark.DueAt);
        return (execution.ActivityType, step) switch
        {
            ("Masterplan.WaitForApproval", _) when view.Approvals.Any(approval => approval.IsOpen) => null,
            (_, { Error: { } error }) => new(name, $"{error.TrimEnd('.')}. Next attempt:", due),
            (_, { Waiting: { } reason }) => new(name, reason),
            ("Elsa.Event", _) => new(name, $"Waits for the event '{Input(execution, "EventName")}'."),
            ("Elsa.HttpEndpoint", _) => new(name, $"Waits for a request to '{Input(execution, "Path")}'."),
            ("Elsa.RunTask", _) => new(name, $"Waits for the task '{Input(execution, "TaskName")}'."),
            _ when due is not null => new(name, "Waits until", due),
            _ => null,
        };
    }

    private static string? Input(ActivityExecutionRecord execution, string name) =>
        JsonNode.Parse(execution.Inputs ?? "{}", new() { PropertyNameCaseInsensitive = true })?[name]?.ToString();
}
