using System.Reflection;
using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Server.Formats;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging.Console;

namespace Masterplan.Server.Composition;

internal sealed class MasterplanHost(WebApplication app, Task definitions, DatabaseWait? wait) : IAsyncDisposable
{
    /// <summary>For a database server that is down. A host that serves waits without a limit.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>A host whose workflows are published already knows that by then.</summary>
    private static readonly TimeSpan Settled = TimeSpan.FromMilliseconds(100);

    /// <summary>SQLite blocks threads. A setting in runtimeconfig.json would prevent SSH from adding threads for its ports.</summary>
    private const int FewestThreads = 16;

    public IServiceProvider Services => app.Services;

    public Uri Address => new(app.Urls.First());

    /// <summary>Null if the host answers other processes.</summary>
    public OwnServer? Own => Services.GetRequiredService<IServer>() as OwnServer;

    public static Task<MasterplanHost> CreateAsync(HostSetup setup, CancellationToken cancellationToken) =>
        CreateAsync(setup, replace: null, cancellationToken);

    /// <summary>Tests replace single services.</summary>
    public static async Task<MasterplanHost> CreateAsync(
        HostSetup setup, Action<IServiceCollection>? replace, CancellationToken cancellationToken)
    {
        ThreadPool.GetMinThreads(out var threads, out var others);
        ThreadPool.SetMinThreads(Math.Max(threads, FewestThreads), others);
        var wait = setup is { IsServing: true, Store.Postgres: { } shared } ? new DatabaseWait(setup, shared) : null;
        try
        {
            if (wait is not null)
                await wait.UntilAcceptedAsync(cancellationToken);
            else if (setup.Store.Postgres is { } postgres)
                await PostgresAccess.WaitAsync(postgres, Patience, Console.Error.WriteLine, TimeProvider.System, cancellationToken);
            return await CreateAsync(setup, replace, wait, cancellationToken);
        }
        catch when (wait is not null)
        {
            await wait.DisposeAsync();
            throw;
        }
    }

    public static void Listen(WebApplicationBuilder builder, string urls, ServerCertificate? certificate)
    {
        builder.WebHost.UseKestrelCore().UseUrls(urls).ConfigureKestrel(kestrel =>
        {
            (kestrel.AddServerHeader, kestrel.Limits.MaxRequestBodySize) = (false, Api.BodyLimit.Largest);
            kestrel.ResponseHeaderEncodingSelector = _ => Encoding.UTF8;
        });
        if (certificate is not null)
            builder.WebHost.UseKestrelHttpsConfiguration()
                .ConfigureKestrel(kestrel =>
                    kestrel.ConfigureHttpsDefaults(
                        https => (https.ServerCertificate, https.ServerCertificateChain) = (certificate.Leaf, certificate.Chain)));
    }

    private static async Task<MasterplanHost> CreateAsync(
        HostSetup setup, Action<IServiceCollection>? replace, DatabaseWait? wait, CancellationToken cancellationToken)
    {
        if (setup.Cloud is not null)
            _ = Task.Run(Warmup.Queries, CancellationToken.None);
        var app = Build(setup, replace, wait);
        var definitions = Task.CompletedTask;
        try
        {
            var open = () => OpenAsync(app.Services, setup, cancellationToken);
            await (wait?.UntilOpenAsync(app.Services.GetRequiredService<IStoreStatus>(), open, cancellationToken) ?? open());
            // Without a cloud, they could not run.
            if (setup is { Role: not HostRole.Answers, Cloud: not null })
                definitions = Task.Run(() => ProvideAsync(app, setup.FirstWorkflow, cancellationToken), cancellationToken);
            if (setup is { FirstWorkflow: not null, Begin: { } begin } && VirtualProcess.Running is null)
                _ = Warmup.KubernetesClientAsync(begin);
            if (setup.Cloud is { } cloud)
                await cloud.Endpoint;
            return new(app, definitions, wait);
        }
        catch
        {
            await FinishProvidingAsync(app, definitions);
            await app.DisposeAsync();
            throw;
        }
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (VirtualProcess.Running is null)
        {
            await Task.WhenAny(definitions, Task.Delay(Settled, TimeProvider.System, cancellationToken));
            if (!definitions.IsCompleted)
                Warmup.FirstRequest(app);
        }

        await definitions;
        await app.StartAsync(cancellationToken);
    }

    public Task WaitForShutdownAsync(CancellationToken cancellationToken) => app.WaitForShutdownAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await FinishProvidingAsync(app, definitions);
        await app.StopAsync();
        await app.DisposeAsync();
        if (wait is not null)
            await wait.DisposeAsync();
    }

    private static async Task OpenAsync(IServiceProvider services, HostSetup setup, CancellationToken cancellationToken)
    {
        await StoredData.OpenAsync(services, setup.Folder, setup.Store, cancellationToken);
        if (setup.NeedsKeyRing)
            services.GetRequiredService<KeyRingCheck>().RefuseOther();
        // Sessions need a key before the first secret does.
        if (setup.IsServing)
            services.GetRequiredService<CurrentKey>().ToEncrypt();
    }

    private static Task ProvideAsync(WebApplication app, string? first, CancellationToken cancellationToken)
    {
        var shipped = app.Services.GetRequiredService<ShippedWorkflows>();
        return first is null
            ? shipped.ProvideAsync(cancellationToken)
            : shipped.ProvideForAsync(first, cancellationToken);
    }

    /// <summary>Definitions are written completely.</summary>
    private static async Task FinishProvidingAsync(WebApplication app, Task definitions)
    {
        await definitions.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var shipped = app.Services.GetRequiredService<ShippedWorkflows>();
        await shipped.Providing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static WebApplication Build(HostSetup setup, Action<IServiceCollection>? replace, DatabaseWait? wait)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        // EF Core also logs lost races. Real errors are thrown.
        builder.Logging.AddConsole(console => console.FormatterName = LogLines.FormatterName)
            .AddConsoleFormatter<LogLines, ConsoleFormatterOptions>().SetMinimumLevel(LogLevel.Error)
            .AddFilter("Microsoft.EntityFrameworkCore", LogLevel.None)
            // Skipped and blocked schedules are warnings.
            .AddFilter("Masterplan.Runtime.Execution.Triggers", LogLevel.Warning);
        builder.Services.Configure<ConsoleLifetimeOptions>(lifetime => lifetime.SuppressStatusMessages = true);
        if (setup.OutlivesInterrupt)
            builder.Services.AddSingleton<IHostLifetime, CommandLifetime>();
        builder.Services.Configure<ConsoleLoggerOptions>(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        if (setup.Role != HostRole.Answers)
            Listen(builder, setup.Urls, setup.Certificate);
        builder.AddTelemetry();
        builder.Services.AddMasterplan(setup).AddWeb(setup);
        // Simulations and tests run many hosts on one heap.
        if (VirtualProcess.Running is null && Assembly.GetEntryAssembly()?.GetName().Name == "masterplan")
            builder.Services.AddHostedService<HeapTrimmer>();
        VirtualHost.Adapt(builder.Services, setup);
        replace?.Invoke(builder.Services);
        if (wait is not null)
            builder.Services.AddSingleton<IHostedService>(wait);
        if (setup.Role == HostRole.Answers)
            builder.Services.RemoveAll<IHostedService>().AddSingleton<IServer, OwnServer>();
        var app = builder.Build();
        VirtualHost.ReleaseAfterKill(app);
        app.MapWeb(setup);
        return app;
    }
}
