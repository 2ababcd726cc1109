using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Tests.Activities.Drawings;

/// <summary>Turns the events of a run into a trace like that of <see cref="RunModel"/>, and makes the same choices.</summary>
internal sealed class RunTrace(int seed)
{
    private readonly Random _choices = new(seed);
    private readonly List<RunEvent> _waiting = [];

    public List<string> Entries { get; } = [];

    public Queue<string> CancelledChildren { get; } = [];

    public bool IsEndless => Entries.Count > 5_000;

    public bool HasWaiting => _waiting.Count > 0;

    public RunEvent ChooseWaiting()
    {
        var chosen = _waiting[_choices.Next(_waiting.Count)];
        _waiting.Remove(chosen);
        return chosen;
    }

    public void Note(RunEvent happened)
    {
        var waited = _waiting.Find(other => other.ActivityInstanceId == happened.ActivityInstanceId);
        _waiting.Remove(waited!);
        switch (happened.EventName)
        {
            case "Suspended" or "Faulted" when happened.ActivityType != "Elsa.Workflow":
                _waiting.Add(happened);
                Entries.Add(happened.ActivityId + (happened.EventName == "Faulted" ? '!' : '?'));
                break;
            case "Completed" when happened.ActivityType is not ("Elsa.Flowchart" or "Elsa.Workflow"):
                Entries.Add(happened.ActivityId!);
                break;
            case "Canceled" when waited?.Data?.GetValueOrDefault("childInstanceId") is string child:
                CancelledChildren.Enqueue(child);
                break;
            case "WorkflowFaulted":
                _waiting.Clear();
                Entries.Add("failed");
                break;
            case "WorkflowFinished":
                Entries.Add("finished");
                break;
        }
    }
}
