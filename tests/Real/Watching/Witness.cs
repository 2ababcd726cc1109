using System.Collections.Concurrent;
using Masterplan.Lab;
using Masterplan.Lab.Linux;
using Masterplan.Real.Harness;

namespace Masterplan.Real.Watching;

/// <summary>Uses a cluster all the time: requests on each route, from outside and from a pod on each worker, and numbered writes.</summary>
internal sealed class Witness : IAsyncDisposable
{
    private static readonly Source Writer = new("the writer");

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(300);

    /// <summary>A request without an answer has to end some time. A slow answer is no failure.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly LabCloud _cloud;
    private readonly Timeline _timeline;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<Task, DateTimeOffset> _underWay = new();
    private readonly ConcurrentDictionary<(Source, Route), DateTimeOffset> _firstAnswers = new();
    private readonly ConcurrentDictionary<(string From, Route Route), DateTimeOffset> _lastAnswers = new();
    private readonly ConcurrentQueue<Request> _requests = new();
    private readonly ConcurrentQueue<Write> _writes = new();
    private readonly HashSet<Write> _excused = [];
    private readonly Task _loops;

    public Witness(LabCloud cloud, Client client, Timeline timeline)
    {
        (_cloud, Client, _timeline) = (cloud, client, timeline);
        _loops = Task.WhenAll(Task.Run(RequestAsync), Task.Run(WriteAsync));
    }

    /// <summary>A rotation needs a client with a new kubeconfig.</summary>
    public Client Client { get; set; }

    /// <summary>The acknowledged writes that have to exist, oldest first.</summary>
    public IReadOnlyList<Write> Writes => [.. _writes.Where(write => !_excused.Contains(write))];

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    private IEnumerable<LinuxNode> Workers =>
        _cloud.Nodes.Where(node => node.Machine.Name.Contains("worker", StringComparison.Ordinal));

    /// <summary>
    /// Waits until each route has answered a new request from each place, and earlier requests have ended.
    /// Returns the requests that have ended since the last call.
    /// </summary>
    public async Task<IReadOnlyList<Request>> TakeRequestsAsync()
    {
        var since = Now;
        await Wait.UntilAsync(() => Silent(since).Count == 0, () => $"No answers: {string.Join(", ", Silent(since))}.");
        await Task.WhenAll(_underWay.Where(request => request.Value <= since).Select(request => request.Key));

        var taken = new List<Request>();
        while (_requests.TryDequeue(out var request))
            taken.Add(request);
        return taken;
    }

    public async Task<IReadOnlyList<Write>> LostWritesAsync()
    {
        var acknowledged = Writes;
        return Verdict.Lost(acknowledged, await Client.ReadWritesAsync(_stop.Token));
    }

    /// <summary>Stops expecting the writes that a restore has undone, and returns them.</summary>
    public async Task<IReadOnlyList<Write>> ExcuseUndoneAsync(DateTimeOffset backupBegan, DateTimeOffset restoreEnded)
    {
        var acknowledged = Writes;
        var undone = Verdict.Undone(acknowledged, await Client.ReadWritesAsync(_stop.Token), backupBegan, restoreEnded);
        _excused.UnionWith(undone);
        return undone;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loops;
        await Task.WhenAll(_underWay.Keys);
        _stop.Dispose();
    }

    private List<(string From, Route Route)> Silent(DateTimeOffset since)
    {
        var expected = Workers
            .SelectMany(worker => Enum.GetValues<Route>().Select(route => (worker.Machine.Name, route)))
            .Concat(Source.Outside.Routes.Select(route => (Source.Outside.Name, route)))
            .Append((Writer.Name, Route.Api));
        return [.. expected.Where(way => _lastAnswers.GetValueOrDefault(way) <= since)];
    }

    private async Task RequestAsync()
    {
        var pods = new Dictionary<LinuxNode, Source?>();
        while (await PauseAsync())
        {
            pods = Workers.ToDictionary(node => node, node => pods.GetValueOrDefault(node) is { Exists: true } pod ? pod : Source.On(node));
            foreach (var source in pods.Values.OfType<Source>().Append(Source.Outside))
            {
                foreach (var route in source.Routes)
                    _ = TrackAsync(SendAsync(source, route, token => Client.SendAsync(route, source, token)));
            }
        }
    }

    /// <summary>One write at a time, so that their order is known.</summary>
    private async Task WriteAsync()
    {
        for (var number = 1; await PauseAsync(); number++)
        {
            var name = $"write-{number}";
            var sending = SendAsync(Writer, Route.Api, token => Client.WriteAsync(name, token));
            await TrackAsync(sending);
            if (await sending is { Error: null } request)
                _writes.Enqueue(new(name, request.Began, request.Ended));
        }
    }

    private async Task TrackAsync(Task request)
    {
        _underWay[request] = Now;
        await request;
        _underWay.TryRemove(request, out _);
    }

    private async Task<Request> SendAsync(Source source, Route route, Func<CancellationToken, Task> send)
    {
        var began = Now;
        var error = await ErrorOfAsync(send);
        var request = new Request(route, source.Name, began, Now, error);
        if (error is null)
        {
            _firstAnswers.TryAdd((source, route), request.Ended);
            _lastAnswers.AddOrUpdate((source.Name, route), began, (_, last) => last > began ? last : began);
        }

        // A source accuses only between its first answer and the end of its pod.
        var isProven = _firstAnswers.TryGetValue((source, route), out var first) && first <= began;
        var counts = error is null || (isProven && source.Exists && !_stop.IsCancellationRequested);
        if (counts)
            _requests.Enqueue(request);
        _timeline.Add(began, counts && error is not null ? "FAILED" : "request", $"{request}");
        return request;
    }

    private async Task<string?> ErrorOfAsync(Func<CancellationToken, Task> send)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        patience.CancelAfter(Patience);
        try
        {
            await send(patience.Token);
            return null;
        }
        catch (Exception exception)
        {
            return exception is OperationCanceledException ? "no answer" : exception.GetBaseException().Message;
        }
    }

    private async Task<bool> PauseAsync()
    {
        await Task.Delay(Interval, TimeProvider.System, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !_stop.IsCancellationRequested;
    }
}
