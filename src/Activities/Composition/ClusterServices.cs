using System.Collections.Concurrent;
using Masterplan.Activities.Backups;
using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Backups.Undeletion;
using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Bootstrap;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Health.Diagnosis;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Repair;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Nodes.Ssh;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Safeguards.Approvals;
using Masterplan.Activities.Safeguards.Cleanup;
using Masterplan.Activities.Safeguards.Interlocks;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Upgrades;
using Masterplan.Activities.Upgrades.Patches;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Exoscale.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Composition;

/// <summary>The host adds the tables of <see cref="ClusterDatabase"/>, a clock and <see cref="IClusterRuns"/>.</summary>
internal static class ClusterServices
{
    public static IServiceCollection AddClusters(this IServiceCollection services) => services
        .AddSingleton<RecordWriter>()
        .AddSingleton(provider =>
            new ClusterRegistry(Databases(provider), Clock(provider)) { Writer = Writer(provider) })
        .AddSingleton<ResourceLedger>()
        .AddSingleton<DisruptionLock>()
        .AddSingleton(provider => new ChangeLog(Databases(provider), Clock(provider)) { Writer = Writer(provider) })
        .AddSingleton<ArtifactPins>()
        .AddSingleton<MeshLocks>()
        .AddSingleton(_ => new PinnedDownloads(new SocketsHttpHandler()))
        .AddSingleton<PlanChecks>()
        .AddSingleton<BootstrapPlanner>()
        .AddSingleton<RebootLock>()
        .AddSingleton<EtcdBackups>()
        .AddSingleton(Copies)
        .AddSingleton<CopyFailures>()
        .AddSingleton<DrillReports>()
        .AddSingleton<CopyPlaces>()
        .AddSingleton<BackupReader>()
        .AddSingleton<NotificationChannels>()
        .AddSingleton<Notifier>()
        .AddSingleton<ApprovalBook>()
        .AddSingleton<PatchRecords>()
        .AddSingleton<RepairRecords>()
        .AddSingleton<SavedJournals>()
        .AddSingleton<ReservationBook>()
        .AddSingleton<UpgradeRecords>()
        .AddSingleton<DrainRecords>()
        .AddSingleton<DrainLeftovers>()
        .AddSingleton<RunCleanup>()
        .AddSingleton<UpgradeReview>()
        .AddSingleton<SettingsReview>()
        .AddSingleton<IGate, Safeguards.Gates.Gate>()
        .AddSingleton<IInterlock>(new InterlockCheck(Interlock.Decide))
        .AddSingleton<IPrerequisites, Safeguards.Prerequisites.Prerequisites>()
        .AddSingleton<IWaitDiagnosis, WaitDiagnosis>()
        .AddSingleton<SpecHistory>()
        .AddAccess();

    private static IServiceCollection AddAccess(this IServiceCollection services) => services
        .AddSingleton<HostKeys>()
        .AddSingleton<SshBastions>()
        .AddSingleton(_ => new CertificateFactory(Surroundings.Current.Clock))
        .AddSingleton<ClusterSecrets>()
        .AddSingleton<CertificateInventory>()
        .AddSingleton<IApiRoutes>(provider => provider.GetRequiredService<KubernetesClients>())
        .AddSingleton<IKubernetesClients>(provider => provider.GetRequiredService<KubernetesClients>())
        .AddSingleton(provider => new KubernetesClients(
            provider.GetRequiredService<ClusterSecrets>(), provider.GetService<Tempo>(), address => BastionsFor(provider, address)));

    public static IServiceCollection AddCloud(this IServiceCollection services, Func<IServiceProvider, CloudEndpoint> endpoint,
        Func<IServiceProvider, DelegatingHandler>? guard = null) => services
        .AddSingleton(endpoint)
        .AddSingleton(provider => new Tempo(provider.GetRequiredService<CloudEndpoint>().Speed))
        .AddSingleton<IClouds>(provider =>
            new Clouds(provider.GetRequiredService<CloudEndpoint>(), guard is null ? null : () => guard(provider))
            {
                Observer = provider.GetService<Action<ExoscaleCall>>(),
            });

    public static IServiceCollection AddNodes(this IServiceCollection services, HttpMessageHandler mirrors) => services
        .AddSingleton<INodeConnector, SshConnector>()
        .AddSingleton<IBastions>(provider => provider.GetRequiredService<SshBastions>())
        .AddSingleton<IArtifactSource>(new UpstreamArtifacts(AnswerDeadline.Client("The download server", mirrors)));

    private static IDbContextFactory<ClusterDatabase> Databases(IServiceProvider provider) =>
        provider.GetRequiredService<IDbContextFactory<ClusterDatabase>>();

    private static BackupCopies Copies(IServiceProvider provider)
    {
        var copies = ActivatorUtilities.CreateInstance<BackupCopies>(provider);
        copies.Records.Host = provider.GetService<IHostRecords>();
        return copies;
    }

    /// <summary>A process without a cloud has no connector. It must not take the bastion of a rehearsal for a real one.</summary>
    private static IBastions? BastionsFor(IServiceProvider provider, string address) =>
        provider.GetService<IBastions>()
        ?? (address.StartsWith("127.", StringComparison.Ordinal) ? null : provider.GetRequiredService<SshBastions>());

    private static TimeProvider Clock(IServiceProvider provider) => provider.GetRequiredService<TimeProvider>();

    private static RecordWriter Writer(IServiceProvider provider) => provider.GetRequiredService<RecordWriter>();
}

/// <summary>Without an address, each zone's own is used. Speed is cloud seconds per real second.</summary>
public sealed record CloudEndpoint(Uri? Address, string ApiKey, string ApiSecret, bool IsRehearsal = false, double Speed = 1)
{
    public override string ToString() => IsRehearsal ? $"rehearsal at {Address}" : $"Exoscale {Address}";
}

internal sealed class Clouds(CloudEndpoint endpoint, Func<DelegatingHandler>? guard) : IClouds, IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<ExoscaleApi>> _zones = new(StringComparer.Ordinal);

    public Action<ExoscaleCall>? Observer { get; init; }

    public bool IsRehearsal => endpoint.IsRehearsal;

    public IExoscaleApi Zone(string zone) => _zones.GetOrAdd(zone, name => new(() => Create(name))).Value;

    public void Dispose()
    {
        foreach (var zone in _zones.Values.Where(zone => zone.IsValueCreated))
            zone.Value.Dispose();
    }

    private ExoscaleApi Create(string zone)
    {
        var address = endpoint.IsRehearsal ? new Uri(endpoint.Address!, $"/{zone}/v2") : endpoint.Address;
        var options = new ExoscaleOptions
        {
            Zone = zone, ApiKey = endpoint.ApiKey, ApiSecret = endpoint.ApiSecret, Endpoint = address, Speed = endpoint.Speed,
            Observer = Observer,
        };
        try
        {
            options.Validate();
        }
        catch (ArgumentException invalid)
        {
            throw new ConfigurationException("The cloud's settings", "", invalid.Message);
        }

        var connection = Surroundings.Current.Transport(ExoscaleApi.Connection(options));
        if (guard?.Invoke() is { } first)
            (first.InnerHandler, connection) = (connection, first);
        // Signatures need the real time.
        return new(options, Surroundings.Current.Clock, connection);
    }
}
