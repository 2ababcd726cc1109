using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Server.Pages;

namespace Masterplan.Server.Composition;

/// <summary>
/// Waits for PostgreSQL at the start of a server. Meanwhile, it answers probes and callers at the server's addresses with the cause.
/// As the last hosted service, it frees these addresses just before the server takes them.
/// </summary>
internal sealed class DatabaseWait(HostSetup setup, string postgres) : IHostedService, IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _gate = new(1);
    private readonly PeriodicTimer _timer = new(Period, TimeProvider.System);
    private volatile StoreOutage? _outage;
    private WebApplication? _listener;
    private Task _watching = Task.CompletedTask;

    public Task UntilAcceptedAsync(CancellationToken cancellationToken) => PostgresAccess.WaitAsync(
        postgres, Timeout.InfiniteTimeSpan, Console.Error.WriteLine, ShowAsync, TimeProvider.System, cancellationToken);

    /// <summary>A server may accept connections and still fail, as on a full disk. The status logs what it explains.</summary>
    public async Task UntilOpenAsync(IStoreStatus status, Func<Task> open, CancellationToken cancellationToken)
    {
        _watching = WatchAsync(status);
        while (true)
            try
            {
                await open();
                return;
            }
            catch (Exception e) when (DatabaseOutage.Of(e, status) is { } outage)
            {
                await ShowAsync(outage.Reason);
                await Task.Delay(Period, TimeProvider.System, cancellationToken);
            }
    }

    public async Task StartAsync(CancellationToken cancellationToken) => await DisposeAsync();

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Interlocked.Exchange(ref _listener, null) is not { } listener)
            return;
        await listener.StopAsync(new CancellationToken(canceled: true));
        await listener.DisposeAsync();
    }

    /// <summary>The writer waits for the database without failing.</summary>
    private async Task WatchAsync(IStoreStatus status)
    {
        while (await _timer.WaitForNextTickAsync())
            if (status.Outage is { } outage)
                await ShowAsync(outage.Reason);
    }

    private async Task ShowAsync(string reason)
    {
        await _gate.WaitAsync();
        try
        {
            _outage = new(_outage?.Since ?? TimeProvider.System.GetUtcNow(), reason);
            if (_listener is null)
                await (_listener = Build()).StartAsync();
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Commands on this machine report the database themselves, so the data folder's socket stays closed.</summary>
    private WebApplication Build()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddSingleton<IHostLifetime, CommandLifetime>();
        var urls = setup.Urls.Split(';').Where(url => !url.StartsWith("http://unix:", StringComparison.Ordinal));
        MasterplanHost.Listen(builder, string.Join(';', urls), setup.Certificate);
        var app = builder.Build();
        app.Run(context => HealthEndpoints.BeforeStart(context, _outage!).ExecuteAsync(context));
        return app;
    }
}
