using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Execution.Hosts;

/// <summary>Collects messages to other hosts and sends them up to 20 times a second. A single host sends nothing.</summary>
internal sealed class HostNotifications : IAsyncDisposable
{
    private const int MaxEvents = 500;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private readonly Lock _lock = new();
    private readonly IHostMessages? _messages;
    private readonly RuntimeOptions _options;
    private readonly ITimer? _timer;
    private readonly List<RunEvent> _events = [];
    private readonly HashSet<string> _runs = [];
    private bool _areDefinitionsChanged;
    private bool _isSet;

    public HostNotifications(RuntimeOptions options, TimeProvider time, IHostMessages? messages = null)
    {
        (_messages, _options) = (messages, options);
        if (!options.IsExclusive)
            _timer = time.CreateTimer(_ => Flush(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void SignalRun(string instanceId) => Add(() => _runs.Add(instanceId));

    /// <summary>Further events are dropped. They only inform viewers, and the store has them all.</summary>
    public void Add(RunEvent runEvent) => Add(() =>
    {
        if (_events.Count < MaxEvents)
            _events.Add(runEvent);
    });

    public void DefinitionsChanged() => Add(() => _areDefinitionsChanged = true);

    /// <summary>Answers a request that may wait at another host. Returns false for a single host.</summary>
    public bool TryAnswer(string requestId, HttpAnswer answer)
    {
        if (_timer is null)
            return false;
        _messages?.Send(new HostMessage { Host = _options.HostName, RequestId = requestId, Answer = answer });
        return true;
    }

    public ValueTask DisposeAsync() => _timer?.DisposeAsync() ?? ValueTask.CompletedTask;

    private void Add(Action add)
    {
        if (_timer is null)
            return;
        lock (_lock)
        {
            add();
            if (_isSet)
                return;
            _isSet = true;
            _timer.Change(Pause, Timeout.InfiniteTimeSpan);
        }
    }

    private void Flush()
    {
        HostMessage message;
        lock (_lock)
        {
            _isSet = false;
            message = new HostMessage
            {
                Host = _options.HostName, Look = [.. _runs], Events = [.. _events], AreDefinitionsChanged = _areDefinitionsChanged,
            };
            _runs.Clear();
            _events.Clear();
            _areDefinitionsChanged = false;
        }

        _messages?.Send(message);
    }
}
