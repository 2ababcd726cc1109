using Masterplan.Operations.Runs;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;

namespace Masterplan.Simulator.Aiming;

/// <summary>Counts the runs of the given workflows, in all histories of a simulation.</summary>
internal sealed class Tally
{
    private readonly SortedDictionary<string, WorkflowCount> _counts = new(StringComparer.Ordinal);

    /// <summary>A workflow that is used as an activity has no run of its own, only a type of step.</summary>
    private readonly Dictionary<string, WorkflowCount> _embedded = new(StringComparer.Ordinal);

    public Tally(IEnumerable<WorkflowFile> files)
    {
        Given = [.. files.Select(file => file.Parse(faults: [])).OfType<ParsedFile>()];
        foreach (var file in Given)
            _counts[file.Id] = new(file.Id) { Unreached = [.. file.Steps.Where(step => RunStep.IsStep($"{step["type"]}"))] };
        foreach (var step in Given.SelectMany(file => file.Steps))
        {
            if (Find(References.Text(step["workflowDefinitionId"]) ?? "") is { } count)
            {
                _embedded[$"{step["type"]}"] = count;
                count.Unreached.Clear();
            }
        }
    }

    public IReadOnlyList<ParsedFile> Given { get; }

    public IReadOnlyCollection<WorkflowCount> Counts => _counts.Values;

    public WorkflowCount? Find(string workflow) => _counts.GetValueOrDefault(workflow);

    public void Follow(RunWatch runs)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        runs.Happened += happened =>
        {
            if (happened.EventName == "Started")
                Find(happened.DefinitionId)?.Unreached.RemoveAll(step => $"{step["id"]}" == happened.ActivityId);
            if (Find(happened.DefinitionId) is { } own)
                Count(own, happened.InstanceId, happened.EventName == "WorkflowFinished");
            if (_embedded.GetValueOrDefault(happened.ActivityType ?? "") is { } embedded)
                Count(embedded, happened.ActivityInstanceId!, happened.EventName == "Completed");
        };

        void Count(WorkflowCount count, string run, bool hasSucceeded)
        {
            if (seen.Add(run))
                count.Ran++;
            if (hasSucceeded)
                count.Succeeded++;
        }
    }
}

internal sealed class WorkflowCount(string workflow)
{
    public string Workflow => workflow;

    public int Ran { get; set; }

    public int Succeeded { get; set; }

    /// <summary>The ids of the steps that have begun in an aimed history.</summary>
    public HashSet<string> Reached { get; } = new(StringComparer.Ordinal);

    /// <summary>The steps that have begun in no history. Those of an embedded workflow are not followed.</summary>
    public List<JsonObject> Unreached { get; init; } = [];

    /// <summary>The ids of the steps at which the host was killed.</summary>
    public HashSet<string> Struck { get; } = new(StringComparer.Ordinal);
}
