using Masterplan.Activities.Drills;
using Masterplan.Activities.Health;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Patches;
using Masterplan.Activities.Records.Claims;

namespace Masterplan.Host.Clusters.Status;

internal sealed class ClusterStatusReader(
    ClusterRegistry registry, ResourceLedger ledger, DisruptionLock disruptionLock, CertificateInventory certificates, EtcdBackups backups,
    ActiveRuns runs, ClusterObservations observer, CopyFailures copyFailures, ClusterSecrets secrets, UpgradeClaims upgrades,
    DrillReports drills, PatchRecords patches, ApprovalDesk approvals, TimeProvider clock, DrainLeftovers leftovers,
    IServiceProvider services)
{
    public async Task<ClusterObservation> LookAsync(string cluster, bool isFresh, CancellationToken cancellationToken) =>
        await observer.LookAsync(await registry.PlanAsync(cluster, cancellationToken), await ledger.ListAsync(cluster, cancellationToken),
            isFresh, cancellationToken);

    public async Task<ClusterStatus> ReadAsync(string cluster, ClusterObservation look, CancellationToken cancellationToken)
    {
        var plan = await registry.PlanAsync(cluster, cancellationToken);
        var held = await ledger.ListAsync(cluster, cancellationToken);
        var row = (await registry.FindAsync(cluster, cancellationToken))!;
        var (stored, spares) = (row.ReadSpec(), plan.SparesAmong(held.Select(entry => entry.Name)));
        var (days, unreadable) = ReadCertificateDays(plan, cancellationToken);
        return new()
        {
            Cluster = cluster,
            Problem = unreadable?.Message ?? stored.Problem,
            HasUnreadableSecret = unreadable is not null,
            Warnings = stored.Warnings(),
            NewerDefaults = stored.NewerDefaults(),
            Version = row.Version,
            Cloud = CloudName.OfLedger(held),
            Zone = plan.Spec.Zone,
            ApiServer = look.ApiServer,
            ElasticIp = held.FirstOrDefault(
                entry => entry.Kind == ResourceKinds.ElasticIp && entry.Name == plan.ElasticIpDescription)?.Address,
            Nodes = [.. plan.AllNodes.Concat(spares).Select(node => Describe(node, held, look))],
            UnappliedSettings = unreadable is null ? await UnappliedAsync(plan, cancellationToken) : null,
            Leftovers = await leftovers.WarningsAsync(cluster, cancellationToken),
            Findings = unreadable is null ? await FindingsAsync(plan, held, look, cancellationToken) : look.Findings,
            Etcd = look.Etcd,
            UnknownMachines = look.UnknownMachines,
            SecurityGroups = [.. plan.Groups.Select(group => Describe(group, held))],
            Maintenance = [.. Enum.GetValues<NodeRole>().Select(role => Window(plan, role))],
            CertificateDays = days,
            Backup = await BackupAsync(plan, row, cancellationToken),
            DisruptionLock = await disruptionLock.FindAsync(cluster, cancellationToken),
            Runs = await runs.LinesAsync(cluster, cancellationToken),
            Approvals = await approvals.ListAsync(cluster, isOpenOnly: true, cancellationToken),
            Patches = unreadable is not null ? null : PatchView.Of(
                plan.Spec, row.Version, await patches.ReadAsync(cluster, cancellationToken), upgrades.Find(cluster),
                clock.GetUtcNow()),
            Upgrade = unreadable is null ? await UpgradeAsync(row, cancellationToken) : null,
        };
    }

    /// <summary>What is known of a cluster without its spec and its secrets.</summary>
    public async Task<ClusterStatus> ReadBrokenAsync(ClusterRow row, Exception fault, CancellationToken cancellationToken)
    {
        var stored = row.ReadSpec();
        return new()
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
    }

    private async Task<IReadOnlyList<Finding>> FindingsAsync(
        ClusterPlan plan, IReadOnlyList<LedgerEntry> held, ClusterObservation look, CancellationToken cancellationToken)
    {
        var work = await runs.ReadAsync(plan.Name, cancellationToken);
        List<Finding> findings =
        [
            .. MachineFindings.OfOutage(plan, look.Outage, work.Runs),
            .. look.Findings,
            .. MachineFindings.Surplus(plan, held),
            .. LiveFindings.OfNodes(plan, look.Nodes.Values, upgrades.Find(plan.Name)),
            .. await RecordedFindings.ReadAsync(new(services, "", plan, cancellationToken)),
        ];
        return findings.ConvertAll(finding => BlockedRemedies.Clear(finding, work));
    }

    private async Task<BackupView> BackupAsync(ClusterPlan plan, ClusterRow row, CancellationToken cancellationToken) =>
        Describe(plan, row.CreatedAt, await backups.NewestAsync(row.Name, cancellationToken)) with
        {
            CopyFailure = plan.Spec.Backup.Bucket.Length == 0 ? null : await copyFailures.FindAsync(row.Name, cancellationToken),
            Drills = DrillView.Of(await drills.ListAsync(row.Name, cancellationToken)),
        };

    private async Task<string?> UnappliedAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        var behind = secrets.AcceptedSettings(plan.Name).Behind(plan);
        if (behind.Count == 0 || (await runs.ListAsync(plan.Name, cancellationToken)).Any(run => run.DefinitionId == WorkflowIds.Bootstrap))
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
        var isActive = (await runs.ListAsync(cluster, cancellationToken))
            .Any(run => Operation.Find(run.DefinitionId) is UpgradeOperation or RollbackOperation);
        if (await runs.FindSoakingAsync(cluster, cancellationToken) is not { } soaking)
            return new(isActive);
        var isAsking = (await approvals.ListAsync(cluster, isOpenOnly: true, cancellationToken)).Any(approval => approval.Run == soaking);
        return new(isActive, soaking, isAsking || await runs.IsHaltedAsync(soaking, cancellationToken));
    }

    private (int? Days, Exception? Unreadable) ReadCertificateDays(ClusterPlan plan, CancellationToken cancellationToken)
    {
        try
        {
            secrets.CheckReadable(plan.Name);
            return (certificates.Shortest(plan) is { } left ? CertificateLife.Days(left) : null, null);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            return (null, exception);
        }
    }

    private static ClusterNode Describe(PlannedNode node, IReadOnlyList<LedgerEntry> held, ClusterObservation look)
    {
        var entry = held.FirstOrDefault(entry => entry.Kind == ResourceKinds.Instance && entry.Name == node.Name);
        var state = look.Nodes.TryGetValue(node.Name, out var found)
            ? (found.IsReady() ? "Ready" : found.WhyNotReady()) + (found.IsCordoned() ? ", cordoned" : "")
            : entry?.SshAddress is null ? "not launched" : look.ApiServer is not null ? "not registered" : "unknown";
        return new(node.Name, ClusterPlan.Word(node.Role), entry?.SshAddress, found?.KubeletVersion() ?? "", state);
    }

    private static SecurityGroupView Describe(PlannedGroup group, IReadOnlyList<LedgerEntry> held) => new(
        group.Name,
        held.Any(entry => entry is { Kind: ResourceKinds.SecurityGroup, IsMade: true } && entry.Name == group.Name),
        [.. group.Rules.Select(rule =>
            $"{rule.Description}: {rule.Protocol} {(rule.StartPort == rule.EndPort ? rule.StartPort
                : $"{rule.StartPort}–{rule.EndPort}")}")]);

    private BackupView Describe(ClusterPlan plan, DateTimeOffset createdAt, EtcdBackup? last)
    {
        var every = plan.Spec.Backup.EveryHours;
        return new(last?.Id, last?.TakenAt, every,
            every == 0 ? 0 : Math.Max(0, (clock.GetUtcNow() - (last?.TakenAt ?? createdAt)).TotalHours - every));
    }

    private MaintenanceView Window(ClusterPlan plan, NodeRole role)
    {
        var (spec, now) = (plan.Spec.Maintenance, clock.GetUtcNow());
        var open = MaintenanceWindow.Open(spec, role, now);
        var window = open ?? MaintenanceWindow.Next(spec, role, now);
        return new(ClusterPlan.Word(role), open is not null, window.Opens, window.Closes);
    }
}

internal sealed record ClusterStatus
{
    public required string Cluster { get; init; }

    public required string Version { get; init; }

    /// <summary><c>rehearsal</c> or <c>exoscale</c>; null if it is not known.</summary>
    public string? Cloud { get => field ?? Run?.Cloud; init; }

    public required string Zone { get; init; }

    /// <summary>Why the cluster is broken. Null if its records can be read.</summary>
    public string? Problem { get; init; }

    public bool HasUnreadableSecret { get; init; }

    /// <summary>One of the words of <see cref="HealthVerdict"/>.</summary>
    public string Health => HealthVerdict.Of(this);

    /// <summary>Only a fresh look has them.</summary>
    public PendingReboots? PendingReboots { get; init; }

    /// <summary>For example, a version that is past its support.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The causes of trouble that were found. With any of them, the cluster is not healthy.</summary>
    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>Spare workers and extra replicas that no run is going to remove.</summary>
    public IReadOnlyList<string> Leftovers { get; init; } = [];

    /// <summary>Set if a run has ended before every node had the settings of the spec.</summary>
    public string? UnappliedSettings { get; init; }

    /// <summary>Fields for which the cluster keeps its value, although a new cluster would get another.</summary>
    public IReadOnlyList<NewerDefault> NewerDefaults { get; init; } = [];

    /// <summary>The edited workflows of which this release has a new version that waits for a choice.</summary>
    public IReadOnlyList<string> WorkflowUpdates { get; init; } = [];

    /// <summary>Null if none answers.</summary>
    public string? ApiServer { get; init; }

    public string? ElasticIp { get; init; }

    public bool IsRehearsal => CloudChoice.IsRehearsalAddress(ElasticIp);

    public required IReadOnlyList<ClusterNode> Nodes { get; init; }

    /// <summary>Empty if no master answers.</summary>
    public required IReadOnlyList<EtcdView> Etcd { get; init; }

    public required IReadOnlyList<SecurityGroupView> SecurityGroups { get; init; }

    /// <summary>Machines with the cluster's label that are not in its ledger, each with what to do.</summary>
    public IReadOnlyList<string> UnknownMachines { get; init; } = [];

    /// <summary>Until the first certificate ends; null before any was issued.</summary>
    public int? CertificateDays { get; init; }

    public required IReadOnlyList<MaintenanceView> Maintenance { get; init; }

    public required BackupView Backup { get; init; }

    /// <summary>Null if no upgrade is recorded.</summary>
    public UpgradeView? Upgrade { get; init; }

    /// <summary>Null if patches are not automatic, and none has failed.</summary>
    public PatchView? Patches { get; init; }

    /// <summary>The open ones.</summary>
    public IReadOnlyList<ApprovalLine> Approvals { get; init; } = [];

    public LockHolding? DisruptionLock { get; init; }

    /// <summary>The remedies that the other members name, as data. Only a fresh look has them.</summary>
    public IReadOnlyList<StatusAdvice> Advice { get; init; } = [];

    /// <summary>All runs under way.</summary>
    public IReadOnlyList<RunLine> Runs { get; init; } = [];

    /// <summary>The first of them that is no scheduled backup.</summary>
    public RunLine? Run
    {
        get => RunLine.Primary(Runs);
        // A server of an earlier release sends only this.
        init => Runs = Runs.Count == 0 && value is not null ? [value] : Runs;
    }

    public int OpenIncidents => Runs.Sum(run => run.Incidents);
}

/// <summary>The role is <c>master</c> or <c>worker</c>. The state is <c>Ready</c>, or the reason why not.</summary>
internal sealed record ClusterNode(string Name, string Role, string? Address, string Kubernetes, string State)
{
    public bool IsReady => State.StartsWith("Ready", StringComparison.Ordinal);
}

/// <summary><c>isThere</c> is true if the ledger contains the group.</summary>
internal sealed record SecurityGroupView(string Name, bool IsThere, IReadOnlyList<string> Rules);

/// <summary>The open maintenance window of a role, else the next one.</summary>
internal sealed record MaintenanceView(string Role, bool IsOpen, DateTimeOffset Opens, DateTimeOffset Closes);

/// <summary>Without a schedule, <c>everyHours</c> is 0.</summary>
internal sealed record BackupView(string? Last, DateTimeOffset? TakenAt, int EveryHours, double OverdueHours)
{
    /// <summary>In hours. The schedule checks again within this time.</summary>
    private const double Tolerance = 2;

    /// <summary>Null unless the last copy to the bucket failed.</summary>
    public CopyFailure? CopyFailure { get; init; }

    public DrillView Drills { get; init; } = DrillView.None;

    public bool IsLate => OverdueHours > Tolerance;

    public string? DescribeCopyFailure() => CopyFailure is { } failure
        ? $"Copies to the bucket have failed since {failure.Since.UtcDateTime:yyyy-MM-dd HH:mm} UTC: {failure.Message}"
        : null;

    public string Describe() =>
        (TakenAt is { } at ? $"last {at.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture)} UTC" : "none yet")
        + (IsLate ? $", overdue by {OverdueHours.ToString("0", CultureInfo.InvariantCulture)} hours"
            : EveryHours == 0 ? ", not scheduled" : "");
}

internal static class CertificateLife
{
    public static int Days(TimeSpan left) => (int)Math.Floor(left.TotalDays);

    public static bool IsShort(int days) => days < IssueCertificate.UsualRenewBefore.TotalDays;

    public static string Describe(int days) =>
        days < 0 ? $"the first expired {Plural.Of(-days, "day")} ago" : $"the first expires in {Plural.Of(days, "day")}";

    public static string Advise(string cluster, int days) =>
        $"Certificates: {Describe(days)}.{(IsShort(days) ? $" Renew them with: ./masterplan certificates {cluster} --renew" : "")}";
}

/// <summary>The holder is a node's name, or <c>people</c>. The days are negative after the certificate has ended.</summary>
internal sealed record CertificateLine(string Holder, string Certificate, string CommonName, string Authority,
    DateTimeOffset NotAfter, int Days)
{
    public static CertificateLine Of(HeldCertificate held) =>
        new(held.Holder, held.Id, held.CommonName, held.Authority, held.NotAfter, CertificateLife.Days(held.Left));
}
