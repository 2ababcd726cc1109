using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.Resources;
using Masterplan.Rehearsal.Cloud.State;
using Masterplan.Rehearsal.ElasticIps;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Formats;
using Masterplan.Rehearsal.Latencies;
using Masterplan.Rehearsal.Machines;
using Masterplan.Rehearsal.Processes;
using Masterplan.Rehearsal.Virtual;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Hosting;

namespace Masterplan.Rehearsal;

internal sealed class RunningRehearsal : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly FileStream _claim;

    private RunningRehearsal(WebApplication app, FileStream claim, RehearsalDescription description) =>
        (_app, _claim, Description) = (app, claim, description);

    public RehearsalDescription Description { get; }

    public static async Task<RunningRehearsal> StartAsync(
        RehearsalOptions options, IRehearsalModule module, CancellationToken cancellationToken = default)
    {
        var folder = new StateFolder(options.Folder);
        var claim = Claim(folder);
        try
        {
            StateFormat.Migrate(folder);
            var registration = await RehearsalRegistration.OfAsync(folder, options, Surroundings.Current.Clock, cancellationToken);
            var app = Build(options, module, folder, registration);
            await ResumeAsync(app, cancellationToken);
            registration.Publish();
            return new(app, claim, registration.Description);
        }
        catch
        {
            await claim.DisposeAsync();
            throw;
        }
    }

    internal IServiceProvider Services => _app.Services;

    /// <summary>In a virtual process, its time is that of the clock, and all rehearsals have the same addresses.</summary>
    public static Task<RunningRehearsal> StartAsync(VirtualProcess process, RehearsalOptions options) =>
        process.RunAsync(() => StartAsync(options with { Speed = 1, Addresses = new(block: 1) }, new SimulatedNodesModule()));

    public Task WaitAsync(CancellationToken cancellationToken = default) => _app.WaitForShutdownAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        await _claim.DisposeAsync();
    }

    private static FileStream Claim(StateFolder folder)
    {
        try
        {
            return new(folder.ServeLock, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e)
        {
            throw new InvalidOperationException($"Another process already serves the rehearsal in '{folder.Path}'.", e);
        }
    }

    private static WebApplication Build(RehearsalOptions options, IRehearsalModule module, StateFolder folder,
        RehearsalRegistration registration)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Logging.AddSimpleConsole(c => c.SingleLine = true).SetMinimumLevel(LogLevel.Warning)
            // Otherwise each request gets a trace and a log scope.
            .AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Listen(IPAddress.Parse(registration.Addresses.Api), RehearsalAddresses.Port, l => l.Protocols = HttpProtocols.Http1);
        });
        MemoryServer.UseIfVirtual(builder.Services, registration.Addresses.Endpoint);
        builder.Services.AddRoutingCore();
        builder.Services.Configure<HostOptions>(h => h.ShutdownTimeout = TimeSpan.FromSeconds(3));
        AddServices(builder.Services, options, folder, registration);
        module.AddServices(builder.Services);
        var app = builder.Build();
        app.UseRouting();
        RehearsalEndpoints.Map(app);
        module.MapRoutes(app);
        return app;
    }

    private static async Task ResumeAsync(WebApplication app, CancellationToken cancellationToken)
    {
        var services = app.Services;
        var running = services.GetRequiredService<InstanceEffects>().Running();
        await services.GetRequiredService<IMachines>().RestoreAsync(running, cancellationToken);
        services.GetRequiredService<Forwarders>().Start();
        var queue = services.GetRequiredService<OperationQueue>();
        if (services.GetServices<IFirewall>().Any())
            queue.Changed += services.GetRequiredService<SecurityPolicy>().Apply;
        queue.Resume(services.GetServices<IResource>());
        await app.StartAsync(cancellationToken);
    }

    private static void AddServices(
        IServiceCollection services,
        RehearsalOptions options,
        StateFolder folder,
        RehearsalRegistration registration)
    {
        var (clock, description) = (Surroundings.Current.Clock, registration.Description);
        services.AddSingleton(clock).AddSingleton(options).AddSingleton(folder).AddSingleton(registration);
        services.AddSingleton(new Pace(options.Speed, clock));
        services.AddSingleton(new FaultPlan(options.Faults, options.Seed));
        services.AddSingleton(_ => new LatencyLog(folder.Latencies));
        services.AddSingleton(_ => new CloudState(folder.Journal, clock));
        services.AddSingleton(registration.Addresses);
        services.AddSingleton(provider =>
            new SignatureCheck(description.ApiKey, description.ApiSecret, clock) { Faults = provider.GetRequiredService<FaultPlan>() });
        services.AddSingleton(provider =>
            new RoleCheck(description.ApiKey, provider.GetRequiredService<CloudState>(), provider.GetRequiredService<FaultPlan>()));
        services.AddSingleton(new UserDataCheck(description.ApiSecret));
        services.AddSingleton<OperationQueue>().AddSingleton<Forwarders>().AddSingleton<SecurityPolicy>().AddSingleton<ApiFaults>()
            .AddSingleton<CloudEndpoint>();
        services.AddSingleton<QuotaLimits>().AddSingleton<AddressPool>();
        foreach (var resource in typeof(IResource).Assembly.GetTypes()
            .Where(type => type.IsClass && type.IsAssignableTo(typeof(IResource))))
            services.AddSingleton(resource).AddSingleton(provider => (IResource)provider.GetRequiredService(resource));
    }
}

internal static class RehearsalEndpoints
{
    internal static void Map(IEndpointRouteBuilder routes)
    {
        foreach (var pattern in new[] { "/v2/{**path}", "/{zone}/v2/{**path}" })
            routes.Map(pattern, (HttpContext context, CloudEndpoint endpoint) => endpoint.HandleAsync(context));
        routes.MapGet("/rehearsal/status", Status);
        routes.MapGet("/rehearsal/latencies", (LatencyLog latencies, int? since) => Page(latencies, Math.Max(0, since ?? 0)));
        routes.MapGet("/rehearsal/mutations", (CloudState state) => Mutations.Of(state));
        routes.MapPost("/rehearsal/faults", Switch);
    }

    private static RehearsalStatus Status(RehearsalRegistration registration, CloudState state, FaultPlan faults,
        LatencyLog latencies) => new(
        registration.Description.Endpoint,
        registration.Description.Speed,
        [.. faults.Names.Order()],
        faults.Seed,
        Environment.ProcessId,
        registration.Uptime.TotalSeconds,
        Counts(state),
        Mutations.Of(state),
        latencies.All.Count);

    private static Dictionary<string, int> Counts(CloudState state)
    {
        lock (state.Gate)
        {
            return new()
            {
                ["instances"] = state.Instances.Count,
                ["securityGroups"] = state.SecurityGroups.Count,
                ["antiAffinityGroups"] = state.AntiAffinityGroups.Count,
                ["elasticIps"] = state.ElasticIps.Count,
                ["volumes"] = state.Volumes.Count,
                ["volumeSnapshots"] = state.VolumeSnapshots.Count,
                ["iamRoles"] = state.IamRoles.Count,
                ["apiKeys"] = state.ApiKeys.Count,
                ["sshKeys"] = state.SshKeys.Count,
                ["templates"] = state.Templates.Count,
                ["pendingOperations"] = state.Operations.All.Count(o => o.IsPending),
            };
        }
    }

    private static LatencyPage Page(LatencyLog latencies, int since)
    {
        var entries = latencies.Since(since);
        return new(entries, since + entries.Count);
    }

    private static IResult Switch(FaultSwitch wanted, FaultPlan faults, RehearsalRegistration registration)
    {
        try
        {
            faults.Switch(wanted.Names, wanted.Seed ?? faults.Seed);
        }
        catch (ArgumentException e)
        {
            return Results.BadRequest(new { e.Message });
        }

        registration.Update(d => d with { Faults = [.. faults.Names.Order()], Seed = faults.Seed });
        return Results.NoContent();
    }
}
