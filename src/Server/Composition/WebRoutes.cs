using Masterplan.Activities.Backups;
using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Operations.Access;
using Masterplan.Operations.Clusters.LoadBalancers;
using Masterplan.Operations.Monitoring.Nodes;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Schedules;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Runtime.Authoring;
using Masterplan.Server.Api;
using Masterplan.Server.Autoscaler;
using Masterplan.Server.Elsa;
using Masterplan.Server.Elsa.Definitions;
using Masterplan.Server.Elsa.Definitions.Files;
using Masterplan.Server.Elsa.Hub;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Elsa.Runs;
using Masterplan.Server.Pages;
using Masterplan.Server.Pages.Manual;
using Masterplan.Server.SignIn;
using Masterplan.Server.Takeovers;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.FileProviders;

namespace Masterplan.Server.Composition;

/// <summary>Only a host that serves has pages, Studio and Elsa's API.</summary>
internal static class WebRoutes
{
    /// <summary>Without WebSockets, Studio polls. nginx gives up a silent request after 60 s.</summary>
    private static readonly TimeSpan LongestPoll = TimeSpan.FromSeconds(25);

    public static IServiceCollection AddWeb(this IServiceCollection services, HostSetup setup)
    {
        services.AddRouting().AddAccess();
        services.AddSingleton<DefinitionModel>().AddSingleton<VersionChecks>().AddSingleton<FirstExecution>();
        services.AddSingleton<StableForm>().AddSingleton<SyncMarks>().AddSingleton<WorkflowSync>().AddSingleton<CalledWorkflows>();
        services.AddSingleton<SavedWorkflows>().AddSingleton<IHostRecords, HostRecords>();
        services.AddSingleton<HttpRoutes>().AddSingleton<RunAnswers>().AddSingleton<WaitingRuns>().AddSingleton<WorkflowRequests>()
            .AddSingleton<ClusterRequests>().AddSingleton<RunEventStream>().AddSingleton<FollowedRuns>().AddSingleton<WorkflowNames>()
            .AddSingleton<NamedAudit>();
        services.AddSingleton<WaitingCallers>().AddSingleton<RunResultReader>().AddSingleton<WaitFilter>();
        services.ConfigureHttpJsonOptions(json => (json.SerializerOptions.DefaultIgnoreCondition,
            json.SerializerOptions.Encoder) = (JsonIgnoreCondition.WhenWritingNull, ElsaJson.Options.Encoder));
        // With the same resolver, the hosts of one process share their serializers.
        services.PostConfigure<Microsoft.AspNetCore.Http.Json.JsonOptions>(
            json => json.SerializerOptions.TypeInfoResolver = JsonSerializerOptions.Web.TypeInfoResolver);
        if (!setup.IsServing)
            return services.WithoutOwnKeys();

        return services.AddPages(setup).WithoutOwnKeys().AddSingleton(provider => provider.GetRequiredService<CurrentKey>().ForProofs);
    }

    /// <summary>Authentication adds Data Protection, whose hosted service would create a key outside the key ring.</summary>
    private static IServiceCollection WithoutOwnKeys(this IServiceCollection services)
    {
        services.AddDataProtection().UseEphemeralDataProtectionProvider();
        services.Remove(services.Single(service => service.ServiceType == typeof(IHostedService)
            && service.ImplementationType?.Assembly == typeof(EphemeralDataProtectionProvider).Assembly));
        return services;
    }

    private static IServiceCollection AddPages(this IServiceCollection services, HostSetup setup)
    {
        if (setup.Store.IsShared)
            services.AddSingleton<KeyRingWatch>().AddHostedService(provider => provider.GetRequiredService<KeyRingWatch>());
        services.AddIdentityProvider(IdentityProvider.FromEnvironment(), LoginEndpoints.Refusal);
        services.AddSingleton(ProxyPatience.Default);
        services.AddConsole();
        services.AddApiDocument();
        if (setup.AutoscalerPort is not null)
            AutoscalerServer.AddTo(services);
        services.AddHostedService<TriggerWatch>().AddHostedService<FreePortWatch>().AddHostedService<ActivityWatch>();
        services.AddServerWatch(setup.Heartbeat);
        services.AddSignalR().AddJsonProtocol(json => json.PayloadSerializerOptions = ElsaJson.Options);
        return services.AddSingleton<ObservedInstances>().AddHostedService<InstanceBroadcast>().AddHostedService<HostGauges>()
            .AddSingleton<FrequentBackupRuns>().AddSingleton<RunDeletion>()
            .AddSingleton(new RetentionSettings()).AddHostedService<RunRetention>().AddHostedService<ServiceWatch>()
            .AddSingleton<IRecordsOfRuns>(provider => provider.GetRequiredService<Receipts>())
            .AddSingleton<IRecordsOfRuns>(provider => provider.GetRequiredService<SteeringLimits>())
            .AddMeasures();
    }

    private static void AddServerWatch(this IServiceCollection services, HeartbeatAddress? heartbeat)
    {
        services.AddSingleton(new ServerWatchSettings(CountsSleep: true)).AddSingleton<OutageReport>().AddSingleton<ServerWatch>();
        services.AddHostedService(provider => provider.GetRequiredService<ServerWatch>());
        if (heartbeat is not null)
            services.AddSingleton(heartbeat).AddSingleton<NotificationSender>().AddHostedService<Heartbeat>();
    }

    public static void MapWeb(this WebApplication app, HostSetup setup)
    {
        if (setup.IsServing)
        {
            app.UseForwardedHeaders(TrustedProxies.Read());
            app.UseSecurityHeaders();
            app.UseRefusalPages();
            app.UseManualFiles();
            app.UseStaticFiles(new StaticFileOptions
            {
                FileProvider = new PhysicalFileProvider(Path.Combine(AppContext.BaseDirectory, "assets")),
                RequestPath = "/assets",
                OnPrepareResponse = context => context.Context.Response.Headers.CacheControl = "no-cache",
            });
            var watch = app.Services.GetRequiredService<ServerWatch>();
            app.UseMiddleware<SlowAnswers>(() => !setup.Store.IsShared || watch.IsAlone);
        }

        app.UseMiddleware<InternalErrors>();
        app.UseDatabaseOutage(app.Services.GetRequiredService<IStoreStatus>());
        app.UseContentTypeCause();
        app.UseBodyLimit();
        app.UseMiddleware<LargeBodies>(LargeBodies.LimiterFor(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes));
        app.UseRouting();
        app.UseAuthentication();
        app.UseCurrentUsers();
        app.UseAudit();
        app.UseCrossSiteGuard();
        app.UseAuthorization();
        app.UseClusterGuard(refusal => new Message("Not allowed", refusal).Answer(StatusCodes.Status403Forbidden));
        app.MapJson().AddEndpointFilter<WaitFilter>().MapApi();
        app.MapJson().MapRunResults();
        WorkflowRequests.Map(app);
        if (setup.IsServing)
            app.MapRest();
    }

    private static RouteGroupBuilder MapJson(this WebApplication app) => app.MapGroup("").AddEndpointFilter<HiddenValuesFilter>();

    private static void MapRest(this WebApplication app)
    {
        app.MapHealth();
        app.MapMeasures();
        app.MapLogin();
        app.MapAccountPage();
        app.MapPages();
        app.MapManual();
        app.MapStudio();
        app.MapJson().AddEndpointFilter<WaitFilter>().MapElsaApi();
        app.MapReference();
        app.MapHub<WorkflowInstanceHub>(WorkflowInstanceHub.Path, hub => hub.LongPolling.PollTimeout = LongestPoll);
    }
}
