using System.Reflection;
using Masterplan.Runtime.Activities;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Definitions.Assemblies;
using Masterplan.Runtime.Definitions.Expressions;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Execution.Hosts;
using Masterplan.Runtime.Execution.Triggers;
using Masterplan.Runtime.Previews;
using Masterplan.Runtime.Runs;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Runtime.Store.Migrations;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Masterplan.Runtime.Hosting;

public static class RuntimeServiceCollectionExtensions
{
    /// <summary>
    /// Adds the runtime, its built-in activities, and a hosted service that executes runs. The database opens when the host starts or on
    /// first use.
    /// </summary>
    public static IServiceCollection AddWorkflowRuntime(this IServiceCollection services, RuntimeOptions options)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton(options);
        services.AddLogging();
        AddStore(services);
        services.AddActivities(typeof(RuntimeOptions).Assembly);
        AddEngine(services);
        AddFacade(services);
        return services;
    }

    public static IServiceCollection AddActivities(this IServiceCollection services, Assembly assembly) =>
        services.AddSingleton(ActivitySource.Of(assembly));

    /// <summary>Keeps the context's tables in the runtime's database.</summary>
    public static IServiceCollection AddTables<TContext>(this IServiceCollection services)
        where TContext : DbContext => services
        .AddPooledDbContextFactory<TContext>((provider, builder) => provider.GetRequiredService<StoreEngine>().Configure(builder))
        .AddSingleton(provider =>
            new TableSet(typeof(TContext), provider.GetRequiredService<IDbContextFactory<TContext>>().CreateDbContext));

    private static void AddStore(IServiceCollection services) => services
        .AddSingleton<StoreAvailability>()
        .AddSingleton<IStoreStatus>(provider => provider.GetRequiredService<StoreAvailability>())
        .AddSingleton(provider => new Schema(
            provider.GetServices<TableSet>().Select(set => set.Context.Assembly), provider.GetServices<CodeMigration>()))
        .AddSingleton<RuntimeStore>()
        .AddSingleton<ISharedStore>(provider => provider.GetRequiredService<RuntimeStore>())
        .AddSingleton(provider => CreateEngine(provider.GetRequiredService<RuntimeOptions>()))
        .AddTables<RuntimeDbContext>();

    private static StoreEngine CreateEngine(RuntimeOptions options)
    {
        if (options.PostgresConnection is { } connection)
            return new PostgresEngine(connection, options.WaitsWhileReadOnly);

        return new SqliteEngine(options.DatabasePath, flushes: options.WriteTime is null);
    }

    private static void AddEngine(IServiceCollection services)
    {
        services.AddSingleton<RunQueue>();
        services.AddSingleton<RunEventHub>();
        services.AddSingleton<StoreHealth>();
        services.AddSingleton<DueTimer>();
        services.AddSingleton<ClockSetBack>();
        services.AddSingleton<Schedules>();
        services.AddSingleton<TriggerNotifications>();
        services.AddSingleton<TriggerIndexer>();
        services.AddSingleton<PublicationBackfill>();
        services.AddSingleton<EndpointClosing>();
        services.AddSingleton<WorkWatch>();
        services.AddSingleton<HostLease>();
        services.AddSingleton<HostMeter>();
        services.AddSingleton<IHostLease>(provider => provider.GetRequiredService<HostLease>());
        services.AddSingleton<HostNotifications>();
        services.AddSingleton<IHostMessageReceiver, HostMessageReceiver>();
        services.AddSingleton<ExecutionServices>();
        services.AddSingleton<ConcurrencyLimit>();
        services.AddSingleton<RunLimits>();
        services.AddSingleton<VersionChanges>();
        services.AddSingleton<ISharedValues, SharedValues>();
        services.AddSingleton<InstanceRunner>();
        services.AddSingleton<ChildDispatcher>();
        services.AddSingleton<HttpSender>();
        services.AddSingleton<JavaScriptEngine>();
        services.AddSingleton<ExpressionChecker>();
        services.AddSingleton<DefinitionChanges>();
        services.AddSingleton<ActivityFolder>();
        services.AddSingleton<DeclinedRuns>();
        services.AddSingleton<WorkflowActivities>();
        services.AddSingleton<DefinitionReader>();
        services.AddSingleton<WorkflowGraphs>();
        services.AddSingleton<IHostedService, RuntimeHostedService>();
    }

    private static void AddFacade(IServiceCollection services)
    {
        services.TryAddSingleton<IStandardOutStreamProvider, StandardOutStreamProvider>();
        services.AddSingleton<HttpAnswers>();
        services.AddSingleton<IHttpAnswers>(provider => provider.GetRequiredService<HttpAnswers>());
        services.AddSingleton<IExpressionEvaluator, ExpressionEvaluator>();
        services.AddSingleton<IActivityRegistry, ActivityRegistry>();
        services.AddSingleton<IWorkflowDefinitions, WorkflowDefinitions>();
        services.AddSingleton<IWorkflowPreviews, WorkflowPreviews>();
        services.AddSingleton<IDefinitionCatalog, DefinitionCatalog>();
        services.AddSingleton<IWorkflowInstances, WorkflowInstances>();
        services.AddSingleton<IRunResults, RunWaits>();
        services.AddSingleton<IStartQueues, StartQueues>();
        services.AddSingleton<IRunHistory, RunHistory>();
        services.AddSingleton<IHttpWaits, HttpWaits>();
        services.AddSingleton<IEntryPoints, EntryPoints>();
        services.AddSingleton<IScheduleControl, ScheduleControl>();
        services.AddSingleton<WorkflowRuntime>();
        services.AddSingleton<IWorkflowRuntime>(provider => provider.GetRequiredService<WorkflowRuntime>());
        services.AddSingleton<IRunEvents>(provider => provider.GetRequiredService<RunEventHub>());
    }
}
