using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Masterplan.Rehearsal.Virtual;

/// <summary>Takes the place of Kestrel in a virtual process. Signals to the real process do not stop it.</summary>
internal sealed class MemoryServer : IServer, IHostLifetime
{
    private const string Socket = "http://unix:";
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private readonly MemoryNetwork _network;
    private readonly TimeProvider _clock;
    private readonly string[] _urls;
    private readonly List<MemoryListener> _listeners = [];

    private MemoryServer(VirtualProcess process, string[] urls)
    {
        (_network, _clock, _urls) = (process.Network, process.Clock, urls);
        var addresses = new ServerAddressesFeature();
        Array.ForEach(urls, addresses.Addresses.Add);
        Features.Set<IServerAddressesFeature>(addresses);
    }

    public IFeatureCollection Features { get; } = new FeatureCollection();

    /// <summary>Does nothing in a real process. Semicolons separate the URLs.</summary>
    public static void UseIfVirtual(IServiceCollection services, string urls)
    {
        if (VirtualProcess.Running is not { } process)
            return;
        var server = new MemoryServer(process, urls.Split(';'));
        services.RemoveAll<IServer>().AddSingleton<IServer>(server).AddSingleton<IHostLifetime>(server);
    }

    public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull
    {
        foreach (var url in _urls)
            _listeners.Add(_network.Serve(AddressOf(url), features => ServeAsync(application, features)));
        return Task.CompletedTask;
    }

    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Answers the requests that have begun, as Kestrel does. Ignores the token, which follows the real clock.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        _listeners.ForEach(_network.Refuse);
        for (var waited = TimeSpan.Zero; waited < Grace && _listeners.Exists(_network.IsServing); waited += Pause)
            await Task.Delay(Pause, _clock, CancellationToken.None);
        Dispose();
    }

    public void Dispose()
    {
        _listeners.ForEach(listener => listener.Dispose());
        _listeners.Clear();
    }

    /// <summary>A socket gets an empty file, whose mode its owner sets.</summary>
    private static string AddressOf(string url)
    {
        if (!url.StartsWith(Socket, StringComparison.Ordinal))
            return MemoryNetwork.AddressOf(new(url));
        File.WriteAllBytes(url[Socket.Length..], []);
        return url[Socket.Length..];
    }

    private static async Task ServeAsync<TContext>(IHttpApplication<TContext> application, IFeatureCollection features)
        where TContext : notnull
    {
        var context = application.CreateContext(features);
        try
        {
            await application.ProcessRequestAsync(context);
        }
        finally
        {
            application.DisposeContext(context, null);
        }
    }
}
