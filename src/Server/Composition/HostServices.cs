using Masterplan.Activities.Backups;
using Masterplan.Activities.Certificates.KeyRings;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Cloud.Selftest;
using Masterplan.Activities.Clusters.Apply;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Composition;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Frames;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale.Http;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Apply;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Clusters.Health;
using Masterplan.Operations.Clusters.Leaving;
using Masterplan.Operations.Clusters.Runbooks;
using Masterplan.Operations.Clusters.Selftest;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Hooks;
using Masterplan.Operations.Messaging;
using Masterplan.Operations.Monitoring.Notifications;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Monitoring.Support;
using Masterplan.Operations.Plans;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Incidents;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Runs.Webhooks;
using Masterplan.Operations.Schedules;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Steering;
using Masterplan.Operations.Triggers;
using Masterplan.Operations.Workflows;
using Masterplan.Rehearsal.Nodes.Client;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Execution;
using Masterplan.Runtime.Execution.Hosts;
using Masterplan.Runtime.Hosting;
using Masterplan.Server.Api;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Server.Formats;

namespace Masterplan.Server.Composition;

internal static class HostServices
{
    /// <summary>Mirrors are often in private networks, and only admins can configure them.</summary>
    private static readonly OutboundConnections Mirrors = new(allowsPrivate: true);

    public static IServiceCollection AddMasterplan(this IServiceCollection services, HostSetup setup) => services
        .AddSingleton(setup)
        .AddSingleton(setup.Folder)
        .AddSingleton(HostClock.Choose(Settings.Read(HostClock.Setting), setup.Store.IsShared,
            setup.Cloud is null ? null : CloudChoice.FromEnvironment()))
        .AddStores(setup.Folder, setup.Store, setup.FiresSchedules, setup.Begin)
        .AddClusters()
        .AddRecordWriter(setup.Store)
        .AddRuns()
        .AddCloud(setup.Cloud)
        .AddSingleton(VolumesOf(setup.Folder, setup.Store))
        .AddBucketKey()
        .AddSingleton(new SimulatedStorage(Path.Combine(setup.Folder.Root, "rehearsal", "buckets")))
        .AddMessages(setup.Store)
        .AddSingleton<IStepSecrets, StepSecrets>()
        .AddSingleton<ICannedResponses, CannedResults>()
        .AddSingleton<Activities.Workflows.Runbooks.ICannedPrograms, CannedResults>()
        .AddSingleton<Activities.Workflows.Runbooks.ICannedObjects, CannedResults>()
        .AddRunEndings()
        .AddSelftest()
        .AddSingleton<HealthRequests>()
        .AddSingleton<Activities.Health.IHealthRequests>(provider => provider.GetRequiredService<HealthRequests>())
        .AddSingleton<IRunAnnouncer, RunWebhooks>()
        .AddSingleton(ConnectionsOfOwnActivities)
        .AddSingleton<IWebhookSender, WebhookSender>()
        .AddSingleton<INotificationSender, NotificationSender>()
        .AddSingleton<IProblemReports, ProblemReports>()
        .AddSingleton<WebhookAddress>()
        .AddSingleton<WebhookRuns>()
        .AddSingleton(_ => Release.OfProgram())
        .AddSingleton<ShippedWorkflows>()
        .AddSingleton<IAbandonedBodyHandler, ProgramCleanup>()
        .AddSingleton<IAbandonedBodyHandler, BodyEnds>()
        .AddSingleton<OwnCancels>()
        .AddSingleton<IActivitySkipHandler, GateCleanup>()
        .AddSingleton<IActivitySkipHandler, MoveCleanup>()
        .AddSingleton<IActivitySkipHandler, RunEnds>()
        .AddHooks();

    public static IServiceCollection AddStores(this IServiceCollection services, DataFolder folder, StoreSettings settings,
        bool firesSchedules = false, Task? begin = null) => services
        .AddSecrets(KeyRing.Folder(folder))
        .AddWorkflowRuntime(new RuntimeOptions
        {
            DatabasePath = folder.Database,
            PostgresConnection = settings.Postgres,
            IsExclusive = !settings.IsShared,
            ActivityFolder = Settings.Variable("MASTERPLAN_ACTIVITIES") is { Length: > 0 } own ? Path.GetFullPath(own) : null,
            FaultOnIncident = true,
            InheritedInput = CallingRun.InheritedInput,
            CurrentStarter = () => Caller.Current?.ToJson(),
            Frames = SafeguardRules.FramesOf,
            NamingInput = "Node",
            PublishingCheck = ClusterSource.Check,
            DocumentCheck = (document, kinds) => RunbookChecks.Of(document, kinds).Concat(MarkChecks.Faults(document)),
            CallChecks = [OpenEndpoints.Faults, JoinChecks.Faults],
            SuspendsWith = step => RunbookChecks.Covers(step) || ClusterActivity.IsOwn(step),
            CauseOf = CauseOf,
            ExpandsReferences = (step, input) => InputReferences.UseOf(step, input) == ReferenceUse.ByRuntime,
            FiresSchedules = firesSchedules,
            // Only a server fires schedules. A command reports the fault, and ends.
            WaitsWhileReadOnly = firesSchedules,
            Begin = begin ?? Task.CompletedTask,
            AllowPrivateAddresses = Settings.Read("MASTERPLAN_ALLOW_PRIVATE_ADDRESSES") == "true",
            Transport = Surroundings.Current.Transport,
        })
        .AddActivities(typeof(LaunchCoreOsNode).Assembly)
        .AddTables<ClusterDatabase>()
        .AddSingleton(Format11.Migration)
        .AddSingleton<AuditKey>()
        .AddSingleton<AuditLog>()
        .AddSingleton<AccessStore>()
        .AddSingleton<KeyUses>()
        .AddSingleton<Persons>()
        .AddSingleton<Accounts>();

    private static OwnConnections ConnectionsOfOwnActivities(IServiceProvider services) =>
        new(GuardedRequests.Create(services.GetRequiredService<RuntimeOptions>()))
        {
            MockOf = services.GetRequiredService<ICannedResponses>().FindAsync,
        };

    /// <summary>The image sets this variable. With PostgreSQL, the data folder holds nothing that must last.</summary>
    private static RequiredVolumes VolumesOf(DataFolder data, StoreSettings store)
    {
        if (Settings.Read("MASTERPLAN_REQUIRE_VOLUMES") != "true")
            return new([]);

        var keys = KeyRing.Folder(data).FullName;
        return store.IsShared ? new([keys]) : new([data.Root, keys]);
    }

    /// <summary>The values of a shipped workflow come from the spec, or have passed the checks of its start.</summary>
    private static string? CauseOf(ActivityExecutionContext step, Exception fault)
    {
        var isShipped = step.GetService<Release>()?.Find(step.WorkflowExecutionContext.DefinitionId) is not null;
        var cause = IncidentCauses.Of(step, fault);
        if (!isShipped)
            cause = ValueOrigin.Of(step, fault) ?? cause;

        return cause is null ? null : Causes.Write(cause);
    }

    private static IServiceCollection AddRunEndings(this IServiceCollection services) => services
        .AddSingleton<IWorkflowCancellationHandler, ProgramCleanup>()
        .AddSingleton<IWorkflowCancellationHandler, RunEnds>()
        .AddSingleton<IWorkflowCancellationHandler, RunGoals>()
        .AddSingleton<IWorkflowCancellationHandler, GateCleanup>()
        .AddSingleton<IWorkflowCancellationHandler, MoveCleanup>()
        .AddSingleton<IWorkflowCancellationHandler, HealthJobCleanup>()
        .AddSingleton<IWorkflowCancellationHandler, ApplyParts>()
        .AddSingleton<Generations>()
        .AddSingleton<IGenerations>(provider => provider.GetRequiredService<Generations>())
        .AddSingleton<IWorkflowCancellationHandler, BucketRecords>();

    private static IServiceCollection AddSelftest(this IServiceCollection services) => services
        .AddSingleton<SelftestBook>()
        .AddSingleton<SelftestRuns>()
        .AddSingleton<IAccountProblems, AccountProblems>()
        .AddSingleton<IWorkflowCancellationHandler, SelftestEnds>();

    /// <summary>These handlers come last, so that an owed hook finds its node uncordoned.</summary>
    private static IServiceCollection AddHooks(this IServiceCollection services) => services
        .AddSingleton<HookBook>()
        .AddSingleton<HookRunner>()
        .AddSingleton<HookEnds>()
        .AddSingleton<IHookRuns, HookStarter>()
        .AddSingleton<IWorkflowCancellationHandler, HookEnds>()
        .AddSingleton<IAbandonedBodyHandler, HookEnds>()
        .AddSingleton<IActivitySkipHandler, HookEnds>();

    /// <summary>PostgreSQL writes side by side.</summary>
    private static IServiceCollection AddRecordWriter(this IServiceCollection services, StoreSettings settings) =>
        settings.IsShared ? services : services.AddSingleton<RecordWriter, SharedRecordWriter>();

    private static IServiceCollection AddBucketKey(this IServiceCollection services) =>
        Settings.BucketKey() is { } key ? services.AddSingleton(key) : services;

    /// <summary>Without a broker, hosts find everything in the database.</summary>
    private static IServiceCollection AddMessages(this IServiceCollection services, StoreSettings settings) =>
        settings.RabbitMq is { } address ? services.AddBroker(address) : services;

    private static IServiceCollection AddRuns(this IServiceCollection services) => services
        .AddSteering()
        .AddSingleton<UsersRuns>()
        .AddSingleton<ILossApprovals, LossApprovals>()
        .AddSingleton<IUsersRuns>(provider => provider.GetRequiredService<UsersRuns>())
        .AddSingleton<ActiveRuns>()
        .AddSingleton<IClusterRuns>(provider => provider.GetRequiredService<ActiveRuns>())
        .AddSingleton<IApplyCourse, ApplyCourse>()
        .AddSingleton<ApplyParts>()
        .AddSingleton(provider => new PlanFiles(provider.GetRequiredService<CurrentKey>().ForProofs.CreateProtector(KeyRingSetup.Purpose)))
        .AddSingleton<RecentPlans>()
        .AddSingleton<IOperations, WorkflowOperations>()
        .AddSingleton<UpgradeCheck>()
        .AddSingleton<ClusterStatusReader>()
        .AddSingleton<UnfinishedWork>()
        .AddSingleton<LostRuns>()
        .AddSingleton<DismissedRuns>()
        .AddSingleton<TriedRemedies>()
        .AddSingleton<ClusterWatch>()
        .AddSingleton<KnownSecrets>()
        .AddSingleton<BackupHistory>()
        .AddSingleton<RunClouds>()
        .AddSchedules()
        .AddSingleton<RunOrigins>()
        .AddSingleton<RunLists>()
        .AddSingleton<ApprovalDesk>()
        .AddSingleton<SecondPerson>()
        .AddSingleton<ClusterKubeconfig>()
        .AddSingleton<WrittenKeys>()
        .AddSingleton<ClusterLocks>()
        .AddSingleton<RunEnds>()
        .AddSingleton<IUnreservedChanges, RunEnds>()
        .AddSingleton<BootstrapPreviews>()
        .AddSingleton<RunPreviews>()
        .AddSingleton<IOperationPlans>(services => services.GetRequiredService<RunPreviews>())
        .AddSingleton<StepTests>()
        .AddSingleton<WorkflowWalk>()
        .AddSingleton<IWorkflowWalk>(provider => provider.GetRequiredService<WorkflowWalk>())
        .AddSingleton<UnpublishedWorkflows>(provider => provider.GetRequiredService<ShippedWorkflows>().UnpublishedAsync)
        .AddSingleton<RunDetails>()
        .AddSingleton<RunSummaries>();

    private static IServiceCollection AddSteering(this IServiceCollection services) => services
        .AddSingleton<RunStarting>()
        .AddSingleton<IOwedRuns>(provider => provider.GetRequiredService<RunStarting>())
        .AddSingleton<RunSteering>()
        .AddSingleton<IRunRights>(provider => provider.GetRequiredService<RunSteering>())
        .AddSingleton<IRunRetries>(provider => provider.GetRequiredService<RunSteering>())
        .AddSingleton<Receipts>()
        .AddSingleton<RunAccess>()
        .AddSingleton<WorkflowAccess>()
        .AddSingleton<StartChecks>()
        .AddSingleton<ClusterChecks>()
        .AddSingleton<SteeringChecks>()
        .AddSingleton<InputCorrections>()
        .AddSingleton<SteeringLimits>();

    private static IServiceCollection AddSchedules(this IServiceCollection services) => services
        .AddSingleton<ScheduleBoard>()
        .AddSingleton<SchedulePlans>()
        .AddSingleton<SpecTriggers>()
        .AddSingleton<TriggerStarter>()
        .AddSingleton<ITriggerStarter>(provider => provider.GetRequiredService<TriggerStarter>());

    /// <summary>The host awaits the endpoint before anything that needs it is resolved.</summary>
    private static IServiceCollection AddCloud(this IServiceCollection services, CloudLink? cloud)
    {
        services.AddSingleton<CloudCallLog>();
        if (cloud is null)
            return services;
        services.AddSingleton<Action<ExoscaleCall>>(provider => provider.GetRequiredService<CloudCallLog>().Add);
        services.AddCloud(_ => cloud.Endpoint.GetAwaiter().GetResult(),
            provider => new LeaseGuard(provider.GetRequiredService<IHostLease>()));
        services.AddSingleton(_ => new Activities.Nodes.Artifacts.PinnedDownloads(Mirrors.CreateHandler()));
        return cloud.IsRehearsal ? services.AddRehearsalNodes() : services.AddNodes(Mirrors.CreateHandler());
    }
}

public sealed class LeaseLapsedException(string what)
    : MasterplanException($"{what} was not sent: this host was held up for longer than its lease of the run lasts, and another host may "
        + "have taken it over. The step runs again where the run is.", isTransient: true)
{
    public override int ExitCode => 11;
}

/// <summary>Refuses a change in the cloud if this host may have lost the run that wants it.</summary>
internal sealed class LeaseGuard(IHostLease lease) : DelegatingHandler
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        request.Method == HttpMethod.Get || lease.IsHeld
            ? base.SendAsync(request, cancellationToken)
            : throw new LeaseLapsedException($"{request.Method} {request.RequestUri}");
}
