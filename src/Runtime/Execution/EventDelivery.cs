using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;

namespace Masterplan.Runtime.Execution;

internal static class EventDelivery
{
    /// <summary>Resumes all steps that wait for an addressed event, or keeps the event for the next one.</summary>
    public static async Task DeliverAsync(WorkflowExecutionContext workflow, ActivityInvoker invoker, string name, WorkItemRow item)
    {
        var hash = EventPublication.HashOf(name);
        var waiting = workflow.BookmarkList.FindAll(bookmark => bookmark.Hash == hash);
        foreach (var bookmark in waiting.TakeWhile(_ => workflow.FinishReason == FinishReason.None))
            await invoker.ResumeAsync(bookmark, RuntimeJson.Deserialize<Dictionary<string, object?>>(item.Payload!));

        if (waiting.Count == 0 && (AddressedEvents.IsByInstance(item) || MayWaitFor(workflow, name)))
            workflow.Inbox.Keep(name, item.Payload!);
    }

    /// <summary>Unrelated workflows can share a correlation id, such as a cluster's name.</summary>
    private static bool MayWaitFor(WorkflowExecutionContext workflow, string name)
    {
        var steps = workflow.Graph.Nodes.Select(node => node.Activity).ToList();
        var targets = steps.OfType<Flowchart>().SelectMany(chart => chart.Connections).Select(connection => connection.Target);
        return steps.OfType<Event>()
            .Where(step => !workflow.IsTrigger(step) || targets.Contains(step.Id))
            .Any(step => step.EventName?.Expression is { } given && (given.Type != "Literal" || name.Equals(given.Value)));
    }
}
