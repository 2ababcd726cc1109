using Masterplan.Activities.Backups;
using Masterplan.Activities.Backups.Undeletion;
using Masterplan.Activities.Certificates;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Clusters.Apply;
using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Clusters.Certificates;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;

namespace Masterplan.Operations.Monitoring.Status;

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

    internal DateTimeOffset? CreatedAt { get; init; }

    /// <summary>One of the words of <see cref="HealthVerdict"/>. A client keeps the word of its server.</summary>
    public string Health { get => field ?? HealthVerdict.Of(this); init; }

    /// <summary>The health as people read it. A cluster that nobody backs up is not just healthy.</summary>
    internal string Verdict => Health == HealthVerdict.Healthy && Backup.IsLate ? $"{Health}, but its backup is overdue" : Health;

    /// <summary>What is known of each part. The health, the findings and the advice follow from these.</summary>
    public IReadOnlyList<Condition> Conditions { get; init; } = [];

    /// <summary>The paths that the traffic probe has tried.</summary>
    public IReadOnlyList<TrafficPath> Paths { get; init; } = [];

    public PendingReboots? PendingReboots { get; init; }

    /// <summary>For example, a version that is past its support.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The causes of trouble that were found. With any of them, the cluster is not healthy.</summary>
    public IReadOnlyList<Finding> Findings { get => field ?? Finding.Among(Conditions); init; }

    /// <summary>Surge nodes and surge pods that no run is going to remove.</summary>
    public IReadOnlyList<string> Leftovers { get; init; } = [];

    /// <summary>Set if a run has ended before every node had the settings of the spec.</summary>
    public string? UnappliedSettings { get; init; }

    /// <summary>Fields for which the cluster keeps its value, although a new cluster would get another.</summary>
    public IReadOnlyList<NewerDefault> NewerDefaults { get; init; } = [];

    internal IReadOnlyList<Exposure> Exposures { get; init; } = [];

    /// <summary>The edited workflows of which this release has a new version that waits for a choice.</summary>
    public IReadOnlyList<string> WorkflowUpdates { get; init; } = [];

    /// <summary>Null if none answers.</summary>
    public string? ApiServer { get; init; }

    public string? ElasticIp { get; init; }

    /// <summary>Whether the spec asks for an API without an elastic IP.</summary>
    public bool IsApiDirect { get; init; }

    /// <summary>Null unless ingress has an elastic IP.</summary>
    public string? IngressAddress { get; init; }

    /// <summary>Null unless the spec pins the version of Flatcar.</summary>
    public string? PinnedOperatingSystem { get; init; }

    public bool IsRehearsal => CloudChoice.IsRehearsalAddress(ElasticIp) || Cloud == CloudChoice.Rehearsal;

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

    public IReadOnlyList<KeptVolume> KeptVolumes { get; init; } = [];

    /// <summary>Null unless a rotation of the keys is open.</summary>
    public RotationView? Rotation { get; init; }

    public bool IsProtected { get; init; }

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
    public RunLine? Run => RunLine.Primary(Runs);

    /// <summary>Null unless an apply has begun and not succeeded.</summary>
    public UnappliedSpec? Apply { get; init; }

    public int OpenIncidents => Runs.Sum(run => run.Incidents);
}

/// <summary>A cause of trouble. Its text ends with what to do.</summary>
internal sealed record Finding(string Key, string Title, string Text, IReadOnlyList<Remedy> Remedies)
{
    public static IReadOnlyList<Finding> Among(IEnumerable<Condition> conditions) =>
    [
        .. from condition in conditions
           where condition.IsFinding
           select new Finding(condition.Key, condition.Title, condition.Text, condition.Remedies),
    ];
}

/// <summary>The id is <c>infra</c> or <c>kubernetes</c>.</summary>
internal sealed record EtcdView(string Id, bool HasQuorum, string Summary, IReadOnlyList<EtcdView.Member> Members)
{
    /// <summary>It will soon refuse changes.</summary>
    public bool IsNearlyFull { get; init; }

    public bool AllHealthy { get; init; }

    public static EtcdView Of(string id, EtcdReading etcd)
    {
        var health = etcd.Health;
        var members = etcd.Members.Select(member => new Member(
            member.Name,
            IsLeader: member.Name == health.Leader,
            Answers: member.Status is not null,
            Version: member.Status?.Version ?? ""));
        return new(id, health.HasQuorum, health.Summary, [.. members])
        {
            IsNearlyFull = health.IsNearlyFull,
            AllHealthy = health.AllHealthy,
        };
    }

    internal sealed record Member(string Name, bool IsLeader, bool Answers, string Version);
}

/// <summary>The role is <c>master</c> or <c>worker</c>. The state is <c>Ready</c>, or the reason why not.</summary>
internal sealed record ClusterNode(string Name, string Role, string? Address, string Kubernetes, string State)
{
    public const string Ready = "Ready";
    public const string NotLaunched = "not launched";
    public const string NotRegistered = "not registered";
    public const string Unknown = "unknown";

    /// <summary>As the kubelet reports it, such as "Flatcar 4757.2.1". Empty if it is unknown.</summary>
    public string OperatingSystem { get; init; } = "";

    public bool IsReady { get; init; }
}

/// <summary><c>isThere</c> is true if the ledger contains the group.</summary>
internal sealed record SecurityGroupView(string Name, bool IsThere, IReadOnlyList<string> Rules);

/// <summary>The open maintenance window of a role, else the next one.</summary>
internal sealed record MaintenanceView(string Role, bool IsOpen, DateTimeOffset Opens, DateTimeOffset Closes);

/// <summary>Without a schedule, <c>everyHours</c> is 0.</summary>
internal sealed record BackupView(string? Last, DateTimeOffset? TakenAt, int EveryHours, double OverdueHours)
{
    /// <summary>0 unless etcd is also saved between the full backups.</summary>
    public int EveryMinutes { get; init; }

    internal TimeSpan Pace => TimeSpan.FromMinutes(EveryMinutes > 0 ? EveryMinutes : EveryHours * 60);

    internal BackupGaps Gaps { get; init; } = new();

    /// <summary>A sentence for each reservation whose volume the cloud has deleted.</summary>
    internal IReadOnlyList<string> LostVolumes { get; init; } = [];

    /// <summary>Null unless the last copy to the bucket failed.</summary>
    public CopyFailure? CopyFailure { get; init; }

    /// <summary>The volumes that the last finished backup lacks, each with the cause.</summary>
    public IReadOnlyList<string> VolumeGaps { get; init; } = [];

    public DrillView Drills { get; init; } = DrillView.None;

    public bool IsLate => OverdueHours > BackupPace.Tolerance.TotalHours;

    public string? DescribeCopyFailure()
    {
        if (CopyFailure is not { } failure)
            return null;

        var since = failure.Since.UtcDateTime;
        return $"Copies to the bucket have failed since {since:yyyy-MM-dd HH:mm} UTC: {failure.Message}";
    }

    public string Describe()
    {
        var time = TakenAt?.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
        var last = time is null ? "none yet" : $"last {time} UTC";
        if (IsLate)
        {
            var hours = OverdueHours.ToString("0", CultureInfo.InvariantCulture);
            return $"{last}, overdue by {hours} hours";
        }

        return EveryHours == 0 ? $"{last}, not scheduled" : last;
    }
}

internal static class CertificateLife
{
    public static int Days(TimeSpan left) => (int)Math.Floor(left.TotalDays);

    public static bool IsShort(int days) => days < IssueCertificate.UsualRenewBefore.TotalDays;

    public static string Describe(int days)
    {
        if (days < 0)
            return $"the first expired {Plural.Of(-days, "day")} ago";

        return $"the first expires in {Plural.Of(days, "day")}";
    }

    public static string Advise(string cluster, int days)
    {
        var state = $"Certificates: {Describe(days)}.";
        if (!IsShort(days))
            return state;

        return $"{state} Renew them with: {Hints.Line("certificates", cluster, "--renew")}";
    }
}

/// <summary>
/// The holder is a node's name, or <c>people</c>. The days are negative after the certificate has ended.
/// </summary>
internal sealed record CertificateLine(
    string Holder,
    string Certificate,
    string CommonName,
    string Authority,
    DateTimeOffset NotAfter,
    int Days)
{
    public static CertificateLine Of(HeldCertificate held) =>
        new(held.Holder, held.Id, held.CommonName, held.Authority, held.NotAfter, CertificateLife.Days(held.Left));
}
