using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Authoring;

/// <summary>The events that have reached a run before it waits for them. Each is a part of the run's state.</summary>
internal sealed class EventInbox(WorkflowExecutionContext workflow)
{
    public const string PartPrefix = "e|";

    private readonly SortedDictionary<string, string> _inputs = new(StringComparer.Ordinal);

    public void Restore(string key, string input) => _inputs[key] = input;

    public void Keep(string name, string input)
    {
        var key = $"{PartPrefix}{workflow.Instance.NextWork():d19}|{name}";
        workflow.Checkpoint.Parts[key] = _inputs[key] = input;
    }

    /// <summary>Returns the input of the oldest event with this name, or null.</summary>
    public Dictionary<string, object?>? Take(string name)
    {
        var (key, input) = _inputs.FirstOrDefault(kept => NameOf(kept.Key) == name);
        if (key is null)
            return null;
        Remove(key);
        return RuntimeJson.Deserialize<Dictionary<string, object?>>(input);
    }

    public void Close()
    {
        foreach (var name in _inputs.Keys.Select(NameOf).Distinct())
            workflow.RootContext.AddExecutionLogEntry("Warning", $"The run received the event '{name}', but ended without using it.");
        _inputs.Keys.ToList().ForEach(Remove);
    }

    private static string NameOf(string key) => key.Split('|', 3)[2];

    private void Remove(string key)
    {
        _inputs.Remove(key);
        workflow.Checkpoint.DeletePart(key);
    }
}
