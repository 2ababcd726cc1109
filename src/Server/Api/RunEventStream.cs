using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;

namespace Masterplan.Server.Api;

internal sealed class RunEventStream(IRunHistory history, IWorkflowInstances instances, IWorkflowRuntime runtime, IRunEvents events,
    FollowedRuns followed, UsersRuns usersRuns, TimeProvider clock)
{
    /// <summary>A client that sends this id has read everything.</summary>
    public const string EndId = "end";

    /// <summary>Starts after the lines that are already stored.</summary>
    public const long FromNow = -1;
    private const int Batch = 500;
    private const string Started = "Started";

    /// <summary>A large run has hundreds of events a second. After a pause, one query reads many of them.</summary>
    private const int ManyInstances = 20;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Null for an unknown run and for a child run.</summary>
    public async Task<IResult?> OpenAsync(string run, long position, ClaimsPrincipal user, CancellationToken cancellationToken) =>
        await instances.FindAsync(run, cancellationToken) is { IsRoot: true }
            ? new LiveResult((stream, token) => WriteAsync(new Reader(stream, run, user) { Position = position }, token)) : null;

    private async Task WriteAsync(Reader reader, CancellationToken cancellationToken)
    {
        followed.Readers[reader] = reader.Run;
        await using var signal = new RunSignal(events, reader.Notice, clock);
        try
        {
            await WriteAsync(reader, signal, cancellationToken);
        }
        catch (RuntimeException exception)
        {
            // The store has failed, and with it the run.
            await reader.Stream.SendAsync("failure", null, new Refusal(exception.Message, ExitCodes.Of(exception)), cancellationToken);
        }
        finally
        {
            followed.Readers.TryRemove(reader, out _);
        }
    }

    private async Task WriteAsync(Reader reader, RunSignal signal, CancellationToken cancellationToken)
    {
        if (reader.Position == FromNow)
            await reader.Stream.SendAsync("begin", (reader.Position = await LastAsync(reader.Run, cancellationToken)).ToString(),
                new { run = reader.Run }, cancellationToken);
        Task<WorkflowInstance>? stop = null;
        Task<bool>? rung = null;
        var isNotified = false;
        while (true)
        {
            // Asked before the lines are read, so that none is missed at the end. An end also completes the wait for a stop.
            var isOver = stop is not { IsCompleted: false }
                && await instances.GetAsync(reader.Run, cancellationToken) is { FinishedAt: not null };
            var isNew = await SendNewAsync(reader, cancellationToken);
            if (isOver)
            {
                await reader.Stream.SendAsync("end", EndId, RunLine.Of(await instances.GetAsync(reader.Run, cancellationToken), 0),
                    cancellationToken);
                return;
            }

            // Completes when the run cannot continue by itself. The client is notified once, until something happens again.
            if (stop is null || isNew && isNotified)
                (stop, isNotified) = (runtime.WaitAsync(reader.Run, cancellationToken), false);
            rung ??= signal.WaitAsync(EventStream.Heartbeat, cancellationToken);
            if (await Task.WhenAny(isNotified ? [rung] : [stop, rung]) == stop)
            {
                isNotified = true;
                await SendStopAsync(reader.Stream, await stop, cancellationToken);
                continue;
            }

            // Events that store no line must not keep the stream silent.
            if (!await rung || reader.Stream.IsBeatDue)
                await reader.Stream.BeatAsync(cancellationToken);
            else if (reader.Nodes.Count > ManyInstances)
                await Task.WhenAny(stop, Task.Delay(Pause, clock, cancellationToken));
            rung = null;
        }
    }

    /// <summary>A start is stored only with the end of its step, but people want to see it at once. Returns whether lines were
    /// stored.</summary>
    private async Task<bool> SendNewAsync(Reader reader, CancellationToken cancellationToken)
    {
        var isNew = false;
        IReadOnlyList<JournalLine> lines;
        do
        {
            lines = await history.LinesAsync(reader.Run, reader.Position, Batch, cancellationToken);
            foreach (var line in lines)
                if (line.EventName != Started || reader.Shown.Add(line.ActivityInstanceId))
                    reader.Stream.Add("step", line.Position.ToString(),
                        RunEventLine.Of(line, await NodeAsync(reader, line.InstanceId, cancellationToken)).For(reader.User));
            await reader.Stream.FlushAsync(cancellationToken);
            if (lines is [.., var last])
                (reader.Position, isNew) = (last.Position, true);
        }
        while (lines.Count == Batch);
        while (reader.Begun.TryDequeue(out var begun))
            if (reader.Shown.Add(begun.ActivityInstanceId!))
            {
                var start = RunEventLine.Of(begun, await NodeAsync(reader, begun.InstanceId, cancellationToken));
                await reader.Stream.SendAsync("step", null, start.For(reader.User), cancellationToken);
            }

        return isNew;
    }

    private async Task SendStopAsync(EventStream stream, WorkflowInstance run, CancellationToken cancellationToken)
    {
        if (run.FinishedAt is null)
            await stream.SendAsync("stopped", null,
                RunLine.Of(run, (await instances.IncidentsAsync(run.Id, cancellationToken: cancellationToken)).Count), cancellationToken);
    }

    private async Task<long> LastAsync(string run, CancellationToken cancellationToken)
    {
        long position = 0;
        while (await history.LinesAsync(run, position, Batch, cancellationToken) is [.., var last])
            position = last.Position;
        return position;
    }

    private async Task<string> NodeAsync(Reader reader, string instance, CancellationToken cancellationToken)
    {
        if (reader.Nodes.TryGetValue(instance, out var node))
            return node;

        var run = await instances.GetAsync(instance, cancellationToken);
        node = RunDetail.NodeOf(run);
        return reader.Nodes[instance] = node == run.DefinitionId ? await usersRuns.WorkflowNameAsync(run, cancellationToken) : node;
    }

    private sealed class Reader(EventStream stream, string run, ClaimsPrincipal user)
    {
        public ClaimsPrincipal User => user;

        public EventStream Stream => stream;

        public string Run => run;

        public long Position { get; set; }

        public Dictionary<string, string> Nodes { get; } = new(StringComparer.Ordinal);

        public HashSet<string> Shown { get; } = new(StringComparer.Ordinal);

        public ConcurrentQueue<RunEvent> Begun { get; } = new();

        public bool Notice(RunEvent happened)
        {
            if (happened.RootInstanceId != run)
                return false;
            if (happened is { EventName: Started, ActivityInstanceId: not null })
                Begun.Enqueue(happened);
            return true;
        }
    }
}

internal sealed record RunEventLine(
    string InstanceId, string Node, string Step, string ActivityId, string ActivityType, string ActivityInstanceId, string Event,
    string? Message, DateTimeOffset Timestamp, JsonObject? Data)
{
    public static RunEventLine Of(JournalLine line, string node) => new(
        line.InstanceId, node, line.DisplayName, line.ActivityId, line.ActivityType, line.ActivityInstanceId, line.EventName, line.Message,
        line.Timestamp, line.Payload is null ? null : JsonNode.Parse(line.Payload) as JsonObject);

    public static RunEventLine Of(RunEvent happened, string node) => new(
        happened.InstanceId, node, happened.DisplayName ?? "", happened.ActivityId ?? "", happened.ActivityType ?? "",
        happened.ActivityInstanceId ?? "", happened.EventName, happened.Message, happened.Timestamp,
        happened.Data is null ? null : JsonNode.Parse(RuntimeJson.Serialize(happened.Data)) as JsonObject);

    public RunEventLine For(ClaimsPrincipal reader) => this with
    {
        Message = Message is null ? null : reader.Shown(Message),
        Data = Data is null ? null : reader.Shown(Data),
    };

    public RunEvent ToEvent(string run) => new()
    {
        EventName = Event,
        InstanceId = InstanceId,
        RootInstanceId = run,
        DefinitionId = "",
        ActivityInstanceId = ActivityInstanceId,
        ActivityId = ActivityId,
        ActivityType = ActivityType,
        DisplayName = Step,
        Message = Message,
        Timestamp = Timestamp,
        Data = Data?.ToDictionary(pair => pair.Key, pair => (object?)pair.Value),
    };
}

internal sealed record Refusal(string Message, int ExitCode);
