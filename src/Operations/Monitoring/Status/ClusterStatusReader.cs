using Masterplan.Activities.Backups;
using Masterplan.Activities.Backups.Drills;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Repair;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Safeguards.Cleanup;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Upgrades.Patches;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Apply;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Triggers;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Execution.Triggers;

namespace Masterplan.Operations.Monitoring.Status;

internal sealed class ClusterStatusReader(
    ClusterRegistry registry,
    ResourceLedger ledger,
    DisruptionLock disruptionLock,
    CertificateInventory certificates,
    EtcdBackups backups,
    ActiveRuns runs,
    CopyFailures copyFailures,
    ClusterSecrets secrets,
    UpgradeRecords upgrades,
    DrillReports drills,
    PatchRecords patches,
    ApprovalDesk approvals,
    ReservationBook reservations,
    TimeProvider clock,
    DrainLeftovers leftovers,
    UnfinishedWork unfinished,
    DismissedRuns dismissed,
    IServiceProvider services)
{
    public async Task<ClusterLook> LookAsync(string cluster, ClusterLook? earlier, CancellationToken cancellationToken)
    {
        var plan = await registry.PlanAsync(cluster, cancellationToken);
        try
        {
            return await ClusterLook.TakeAsync(new(services, "", plan, cancellationToken), earlier);
        }
        catch (SecretException exception)
        {
            var blind = new ClusterSnapshot(plan, clock.GetUtcNow()) { Parts = SnapshotParts.Nodes, Nodes = new(null, exception.Message) };
            return new(blind, []);
        }
    }

    public async Task<ClusterStatus> ReadAsync(string cluster, ClusterLook look, CancellationToken cancellationToken)
    {
        var plan = await registry.PlanAsync(cluster, cancellationToken);
        var row = (await registry.FindAsync(cluster, cancellationToken))!;
        var status = await DescribeAsync(row, plan, look, cancellationToken);
        status = status with { CreatedAt = plan.CreatedAt, PendingReboots = PendingReboots.Of(look.Snapshot) };
        if (look.Lag is { } lag)
            return status with { Conditions = [HealthVerdict.ConditionOf(lag, cluster)] };
        if (UnappliedSpec.Find(reservations, cluster) is { } apply && !dismissed.HasAny(cluster, apply.Run))
            status = status with { Apply = apply };

        var observer = new ClusterObserver(new(services, "", plan, cancellationToken));
        var snapshot = status.HasUnreadableSecret ? look.Snapshot : await observer.TakeAsync(SnapshotParts.Records, look.Snapshot);

        var work = await runs.ReadAsync(cluster, cancellationToken);
        var advised = await AdviseAsync(snapshot, look, cancellationToken);
        var conditions = advised.Select(condition => BlockedRemedies.Clear(condition, work));
        status = status with { Conditions = [.. conditions, .. CareConditions.Of(status), .. ExposureConditions.Of(status)] };
        var halfway = await unfinished.FindAsync(status, plan, cancellationToken);
        var missing = await MissingWorkflows.FindAsync(services, plan.Spec, cancellationToken);
        var lost = await services.GetRequiredService<LostRuns>().FindAsync(snapshot, cancellationToken);
        var database = DatabaseConditions.Of(services.GetRequiredService<IStoreStatus>());
        return status with { Conditions = [.. status.Conditions, .. halfway, .. missing, .. lost, .. database] };
    }

    /// <summary>Adds to the advice what has been tried, and what the server is going to do.</summary>
    private async Task<IEnumerable<Condition>> AdviseAsync(ClusterSnapshot snapshot, ClusterLook look, CancellationToken cancellationToken)
    {
        var conditions = await services.GetRequiredService<TriedRemedies>()
            .WithdrawAsync(snapshot.Cluster, [.. Conditions.Of(snapshot)], look.Began, snapshot.Runs.Count > 0, cancellationToken);
        if (!conditions.Exists(condition => condition is { IsOfFailedNode: true, IsFinding: true }))
            return conditions;

        var repairs = await services.GetRequiredService<RepairRecords>().ReadAsync(snapshot.Cluster, cancellationToken);
        var schedules = await services.GetRequiredService<IScheduleControl>().ListAsync(cancellationToken);
        var isPaused = !schedules.Any(schedule => ClusterWorkflows.StartsRepairs(schedule.DefinitionId) && schedule.PausedAt is null);
        return conditions.Select(condition => ComingRepair.AddTo(condition, snapshot, repairs, isPaused));
    }

    private async Task<ClusterStatus> DescribeAsync(ClusterRow row, ClusterPlan plan, ClusterLook look, CancellationToken cancellationToken)
    {
        var (cluster, snapshot) = (plan.Name, look.Snapshot);
        var held = await ledger.ListAsync(cluster, cancellationToken);
        var stored = row.ReadSpec();
        var (days, unreadable) = ReadCertificateDays(plan, cancellationToken);
        return new()
        {
            Cluster = cluster,
            Problem = unreadable?.Message ?? stored.Problem,
            HasUnreadableSecret = unreadable is not null,
            Warnings = stored.Warnings(),
            NewerDefaults = stored.NewerDefaults(),
            Exposures = stored.Exposures(services.GetService<IClouds>()?.IsRehearsal == true),
            Version = row.Version,
            Cloud = CloudName.OfLedger(held),
            Zone = plan.Spec.Zone,
            ApiServer = snapshot.ApiServer,
            ElasticIp = ElasticIpOf(plan, held),
            IsApiDirect = !plan.Spec.Access.ApiElasticIp,
            IngressAddress = held.FirstOrDefault(entry => entry.Name == plan.IngressIpDescription)?.Address,
            PinnedOperatingSystem = plan.Spec.OperatingSystem is { Pinned: true } system ? system.Version : null,
            Nodes = NodesOf(plan, held, snapshot),
            UnappliedSettings = unreadable is null ? await UnappliedAsync(plan, cancellationToken) : null,
            Leftovers = await leftovers.WarningsAsync(cluster, cancellationToken),
            Paths = [.. snapshot.Traffic.Value?.Paths ?? [], .. UsageRule.PathsOf(snapshot)],
            Etcd = [.. EtcdOf(snapshot)],
            KeptVolumes = look.KeptVolumes,
            Rotation = unreadable is null ? RotationView.Of(cluster, secrets.FindRotation(cluster), snapshot.OldCredentials) : null,
            IsProtected = plan.Spec.Protected,
            UnknownMachines = UnknownMachines.Of(plan, snapshot.Held, snapshot.Instances.Value ?? []),
            SecurityGroups = [.. plan.Groups.Select(group => Describe(group, held))],
            Maintenance = [.. Enum.GetValues<NodeRole>().Select(role => Window(plan, role))],
            CertificateDays = days,
            Backup = await BackupAsync(plan, row, snapshot, cancellationToken),
            DisruptionLock = await disruptionLock.FindAsync(cluster, cancellationToken),
            Runs = await runs.LinesAsync(cluster, cancellationToken),
            Approvals = await approvals.ListAsync(cluster, isOpenOnly: true, cancellationToken),
            Patches = unreadable is null ? await PatchesAsync(cluster, plan, row.Version, cancellationToken) : null,
            Upgrade = unreadable is null ? await UpgradeAsync(row, cancellationToken) : null,
        };
    }

    /// <summary>What is known of a cluster without its spec and its secrets.</summary>
    public async Task<ClusterStatus> ReadBrokenAsync(ClusterRow row, Exception fault, CancellationToken cancellationToken)
    {
        var stored = row.ReadSpec();
        var status = new ClusterStatus
        {
            Cluster = row.Name,
            Problem = stored.Problem ?? fault.Message,
            HasUnreadableSecret = fault is SecretException,
            Warnings = stored.Warnings(),
            Version = row.Version,
            Cloud = CloudName.OfLedger(await ledger.ListAsync(row.Name, cancellationToken)),
            Zone = stored.LastKnown?.Zone ?? "",
            Nodes = [],
            Etcd = [],
            SecurityGroups = [],
            Maintenance = [],
            Backup = new(null, null, 0, 0),
            DisruptionLock = await disruptionLock.FindAsync(row.Name, cancellationToken),
            Runs = await runs.LinesAsync(row.Name, cancellationToken),
        };
        return status with { Conditions = [.. CareConditions.Of(status)] };
    }

    private static IEnumerable<EtcdView> EtcdOf(ClusterSnapshot snapshot) =>
        from etcd in snapshot.Etcd
        where etcd.Value.Value is not null
        orderby etcd.Key
        select EtcdView.Of(etcd.Key, etcd.Value.Value!);

    private async Task<BackupView> BackupAsync(
        ClusterPlan plan, ClusterRow row, ClusterSnapshot snapshot, CancellationToken cancellationToken)
    {
        var newest = await backups.NewestAsync(row.Name, cancellationToken);
        var hasBucket = plan.Spec.Backup.Bucket.Length > 0;
        return Describe(plan, row.CreatedAt, newest) with
        {
            CopyFailure = hasBucket ? await copyFailures.FindAsync(row.Name, cancellationToken) : null,
            VolumeGaps = plan.Spec.SavedVolumes().Count > 0
                ? await VolumeGapsAsync(row.Name, snapshot.BackupGaps, cancellationToken)
                : [],
            Gaps = snapshot.BackupGaps,
            LostVolumes = snapshot.LostVolumes,
            Drills = DrillView.Of(await drills.ListAsync(row.Name, cancellationToken)),
        };
    }

    private async Task<List<string>> VolumeGapsAsync(
        string cluster, BackupGaps gaps, CancellationToken cancellationToken)
    {
        var active = (await runs.ListAsync(cluster, cancellationToken)).Select(run => run.Id).ToHashSet();
        var all = await backups.ListAsync(cluster, cancellationToken);
        var full = all.Where(backup => backup is { IsBeforeRestore: false, IsInterim: false });
        return SavedVolume.GapsOf(full.Select(gaps.Correct).FirstOrDefault(backup => !IsUnderWay(backup)));

        bool IsUnderWay(EtcdBackup backup) =>
            active.Contains(backup.Run) && backup.Volumes?.Any(volume => volume.IsUnfinished) == true;
    }

    private async Task<PatchView?> PatchesAsync(
        string cluster, ClusterPlan plan, string version, CancellationToken cancellationToken)
    {
        var record = await patches.ReadAsync(cluster, cancellationToken);
        return PatchView.Of(plan.Spec, version, record, upgrades.Find(cluster), clock.GetUtcNow());
    }

    private async Task<string?> UnappliedAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        var behind = secrets.AcceptedSettings(plan.Name).Behind(plan);
        if (behind.Count == 0)
            return null;

        var active = await runs.ListAsync(plan.Name, cancellationToken);
        if (active.Any(run => run.Does(Duties.ConfigureCluster)))
            return null;

        var lacking = behind.Count == 1 ? $"Node '{behind[0].Name}' lacks" : $"{behind.Count} nodes lack";
        return $"{lacking} settings of the spec. `masterplan bootstrap {plan.Name}` tries them.";
    }

    private async Task<UpgradeView?> UpgradeAsync(ClusterRow row, CancellationToken cancellationToken)
    {
        var record = upgrades.Find(row.Name);
        var work = record is { IsUnfinished: true } ? await WorkAsync(row.Name, cancellationToken) : new();
        return UpgradeView.Of(row, record, work, clock.GetUtcNow());
    }

    private async Task<UpgradeWork> WorkAsync(string cluster, CancellationToken cancellationToken)
    {
        var active = await runs.ListAsync(cluster, cancellationToken);
        var isActive = active.Any(run => Operation.Find(run.DefinitionId) is UpgradeOperation or RollbackOperation);
        if (await runs.FindSoakingAsync(cluster, cancellationToken) is not { } soaking)
            return new(isActive);

        var open = await approvals.ListAsync(cluster, isOpenOnly: true, cancellationToken);
        var isAsking = open.Any(approval => approval.Run == soaking);
        var needsPerson = isAsking || await runs.IsHaltedAsync(soaking, cancellationToken);
        return new(isActive, soaking, needsPerson);
    }

    private (int? Days, Exception? Unreadable) ReadCertificateDays(ClusterPlan plan, CancellationToken cancellationToken)
    {
        try
        {
            secrets.CheckReadable(plan.Name);
            if (certificates.Shortest(plan) is not { } left)
                return (null, null);

            return (CertificateLife.Days(left), null);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            return (null, exception);
        }
    }

    private static string? ElasticIpOf(ClusterPlan plan, IReadOnlyList<LedgerEntry> held)
    {
        var elasticIps = held.Where(entry => entry.Kind == ResourceKinds.ElasticIp);
        return elasticIps.FirstOrDefault(entry => entry.Name == plan.ElasticIpDescription)?.Address;
    }

    private static List<ClusterNode> NodesOf(ClusterPlan plan, IReadOnlyList<LedgerEntry> held, ClusterSnapshot snapshot)
    {
        var spares = plan.SparesAmong(held.Select(entry => entry.Name));
        return [.. plan.AllNodes.Concat(spares).Select(node => Describe(node, held, snapshot))];
    }

    private static ClusterNode Describe(PlannedNode node, IReadOnlyList<LedgerEntry> held, ClusterSnapshot snapshot)
    {
        var entry = held.FirstOrDefault(entry => entry.Kind == ResourceKinds.Instance && entry.Name == node.Name);
        var address = entry?.SshAddress;
        var role = ClusterPlan.Word(node.Role);
        if (snapshot.FindNode(node.Name) is not { } found)
            return new(node.Name, role, address, "", StateWithoutNode(address, snapshot));

        var readiness = found.IsReady() ? ClusterNode.Ready : found.WhyNotReady();
        var cordon = found.IsCordoned() ? ", cordoned" : "";
        return new(node.Name, role, address, found.KubeletVersion() ?? "", readiness + cordon)
        {
            IsReady = found.IsReady(),
            OperatingSystem = NameAndVersion(found.Status?.NodeInfo?.OsImage ?? ""),
        };
    }

    /// <summary>Shortens a name such as "Flatcar Container Linux by Kinvolk 4757.2.1 (Oklo)".</summary>
    private static string NameAndVersion(string image)
    {
        var words = image.Split(' ');
        var version = Array.Find(words, word => word is [>= '0' and <= '9', ..]);
        return $"{words[0]} {version}".Trim();
    }

    private static string StateWithoutNode(string? address, ClusterSnapshot snapshot)
    {
        if (address is null)
            return ClusterNode.NotLaunched;

        return snapshot.ApiServer is null ? ClusterNode.Unknown : ClusterNode.NotRegistered;
    }

    private static SecurityGroupView Describe(PlannedGroup group, IReadOnlyList<LedgerEntry> held)
    {
        var isMade = held.Any(entry =>
            entry is { Kind: ResourceKinds.SecurityGroup, IsMade: true } && entry.Name == group.Name);
        var rules = group.Rules.Select(rule =>
        {
            var ports = rule.StartPort == rule.EndPort ? $"{rule.StartPort}" : $"{rule.StartPort}–{rule.EndPort}";
            return $"{rule.Description}: {rule.Protocol} {ports}";
        });

        return new(group.Name, isMade, [.. rules]);
    }

    private BackupView Describe(ClusterPlan plan, DateTimeOffset createdAt, EtcdBackup? last)
    {
        var spec = plan.Spec.Backup;
        var delay = BackupPace.Delay(spec, last?.TakenAt ?? createdAt, clock.GetUtcNow());
        return new(last?.Id, last?.TakenAt, spec.EveryHours, OverdueHours: Math.Max(0, delay.TotalHours))
        {
            EveryMinutes = spec.EveryMinutes,
        };
    }

    private MaintenanceView Window(ClusterPlan plan, NodeRole role)
    {
        var (spec, now) = (plan.Spec.Maintenance, clock.GetUtcNow());
        var open = MaintenanceWindow.Open(spec, role, now);
        var window = open ?? MaintenanceWindow.Next(spec, role, now);
        return new(ClusterPlan.Word(role), open is not null, window.Opens, window.Closes);
    }
}
