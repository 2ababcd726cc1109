using Elsa.Features.Services;
using Elsa.Workflows.Management.Options;
using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Masterplan.Activities.Composition.ElsaServer;

public static class MasterplanModule
{
    private static readonly Type[] Replacements = [typeof(BulkDispatchWorkflows), typeof(Cron), typeof(ExecuteWorkflow)];

    /// <summary>The SQLite file of clusters and secrets is created if needed. Keep the folder of keys away from it.</summary>
    public static IModule UseMasterplan(this IModule elsa, CloudEndpoint cloud, string database, string keys)
    {
        elsa.Services.TryAddSingleton(TimeProvider.System);
        elsa.Services
            .AddDbContextFactory<ClusterDatabase>(options => options.UseSqlite($"Data Source={database}"))
            .AddStartupTask<ClusterTables>()
            .AddSecrets(new DirectoryInfo(keys))
            .AddClusters()
            .AddCloud(_ => cloud)
            .AddNodes(new SocketsHttpHandler())
            .AddSingleton(_ => new OwnConnections(new SocketsHttpHandler { UseCookies = false }))
            .AddSingleton<IClusterRuns, ElsaRuns>()
            .AddWorkflowsProvider<ShippedWorkflows>()
            .AddNotificationHandler<CancelledRuns>()
            .AddSingleton<ZonedCronParser>()
            .PostConfigure<ManagementOptions>(options => options.ActivityTypes.ExceptWith(Replacements.Select(type => type.BaseType!)));
        ElsaSettings.Apply(elsa.Services);
        return elsa
            .UseScheduling(scheduling => scheduling.CronParser = services => services.GetRequiredService<ZonedCronParser>())
            .UseJavaScript()
            .AddActivitiesFrom<LaunchCoreOsNode>();
    }
}
