using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Definitions;

namespace Masterplan.Runtime.Execution.Hosts;

internal sealed class HostMessageReceiver(
    RuntimeOptions options, RunQueue queue, RunEventHub events, WorkflowGraphs graphs, DefinitionChanges changes,
    HttpAnswers answers) : IHostMessageReceiver
{
    public void Receive(HostMessage message)
    {
        if (message.Host == options.HostName)
            return;
        foreach (var instance in message.Look)
            queue.Signal(instance);
        foreach (var runEvent in message.Events)
            events.PublishLocally(runEvent);
        if (message.AreDefinitionsChanged)
        {
            graphs.ForgetAll();
            changes.Note();
        }

        if (message is { RequestId: { } request, Answer: { } answer })
            answers.GiveLocally(request, answer);
    }
}

public sealed record HostMessage
{
    /// <summary>Hosts ignore their own messages.</summary>
    public required string Host { get; init; }

    /// <summary>Runs that have work on the host that executes them.</summary>
    public IReadOnlyList<string> Look { get; init; } = [];

    public IReadOnlyList<RunEvent> Events { get; init; } = [];

    public bool AreDefinitionsChanged { get; init; }

    public string? RequestId { get; init; }

    public HttpAnswer? Answer { get; init; }
}

public interface IHostMessageReceiver
{
    void Receive(HostMessage message);
}

/// <summary>
/// Notifies other hosts. A lost or repeated message costs time, but never correctness, because the database is the queue.
/// </summary>
public interface IHostMessages
{
    /// <summary>Returns at once and never throws.</summary>
    void Send(HostMessage message);
}
