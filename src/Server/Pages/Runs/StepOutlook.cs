using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Server.Pages.Runs;

/// <summary>
/// The steps of a container that one instance is at, and those that it can still reach. The store cannot answer this: it has a step
/// only after its first attempt, and nothing of a branch that was not taken.
/// </summary>
internal sealed record StepOutlook(string Instance, IReadOnlyCollection<string> Due, IReadOnlyCollection<string> Ahead)
{
    /// <summary>The executions are those of the container's own steps.</summary>
    public static StepOutlook Of(string instance, JsonObject container, IEnumerable<ActivityExecutionRecord> executions, bool isRunning)
    {
        var steps = StepGraph.Nested(container).Select(StepGraph.IdOf).ToList();
        var links = StepGraph.Connections(container).ToList();
        var last = executions.GroupBy(one => one.ActivityId).ToDictionary(all => all.Key, all => all.MaxBy(one => one.StartedAt)!);
        if (last.Count == 0)
        {
            var first = steps.Except(links.Select(link => link.To)).ToList();
            return new(instance, isRunning && first.Count == 1 ? first : [], steps);
        }

        if (StepGraph.TypeOf(container) is not ("Elsa.Flowchart" or "Elsa.Sequence" or "Elsa.If"))
            return new(instance, [], steps);

        var reached = links.Where(link => IsUnderWay(link, last)).Select(link => link.To).ToHashSet();
        var current = last.Keys.Where(step => last[step].Status != ActivityStatus.Completed).Union(reached).ToList();
        var successors = links.ToLookup(link => link.From, link => link.To);

        // A step that another branch also leads to may wait for that branch.
        var due = reached.Where(step => isRunning && !Reachable(current.Except([step]), successors).Contains(step));
        return new(instance, [.. due], Reachable(current, successors));
    }

    /// <summary>Whether the run has taken the connection, and its target is not stored yet.</summary>
    private static bool IsUnderWay(StepLink link, Dictionary<string, ActivityExecutionRecord> last)
    {
        if (last.GetValueOrDefault(link.From) is not { Status: ActivityStatus.Completed } source)
            return false;
        var outcomes = source.Outcomes is null ? [StepLink.Done] : JsonSerializer.Deserialize<string?[]>(source.Outcomes)!;
        var isTaken = link.Outcome is null || outcomes.Contains(link.Outcome);
        return isTaken && (!last.TryGetValue(link.To, out var target) || target.CompletedAt < source.StartedAt);
    }

    private static HashSet<string> Reachable(IEnumerable<string> from, ILookup<string, string> successors)
    {
        var found = from.ToHashSet();
        var open = new Queue<string>(found);
        while (open.TryDequeue(out var step))
        {
            foreach (var next in successors[step].Where(found.Add))
                open.Enqueue(next);
        }

        return found;
    }
}
