using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;

namespace Masterplan.Operations.Monitoring.Status;

/// <summary>The work that a cluster's records show to be due. These conditions are false, and leave it healthy.</summary>
internal static class CareConditions
{
    /// <summary>Renewals begin 30 days before the end, so a certificate that gets this far is not being renewed.</summary>
    private const int AlertDays = 21;

    public static IEnumerable<Condition> Of(ClusterStatus status) =>
        [.. OfRecords(status), .. OfBackups(status), .. OfCloud(status), .. OfCredentials(status), .. OfLeftovers(status)];

    public static Condition? OfApply(ClusterStatus status)
    {
        if (status.Apply is not { } apply)
            return null;

        var unapplied = Due("apply", "A spec is not fully applied", apply.Describe());
        if (status.Runs.Any(run => ClusterWorkflows.Does(run.Definition, Duties.ApplySpec)))
            return unapplied;

        return unapplied.AdviseCommand($"apply {status.Cluster} --spec FILE", "completes it, or applies another spec");
    }

    private static Condition Due(string key, string title, string cause, string? command = null) =>
        new Condition(key, key.Split('/')[0]).Fails(title, cause) with
        {
            Kind = ConditionKind.Care,
            Remedies = command is null ? [] : [Remedy.Run(Remedy.Always, command)],
        };

    private static IEnumerable<Condition> Each(string part, string title, IEnumerable<string> causes, string? command = null) =>
        causes.Select((cause, index) => Due($"{part}/{index + 1}", title, cause, command));

    private static IEnumerable<Condition> OfRecords(ClusterStatus status)
    {
        var name = status.Cluster;
        if (status.Problem is { } problem)
        {
            var broken = Due("broken", "The cluster's state cannot be read", problem);
            yield return broken with { IsGrave = true, Alert = $"The state of cluster '{name}' cannot be read" };
        }

        if (status is { DisruptionLock: { } holding, Runs: [] })
        {
            var unlock = $"maintenance {name} --unlock {DisruptionLock.RunOf(holding.Owner)}";
            yield return Due("lock", "A lock was not released", "The disruption lock is left.", unlock);
        }

        if (OfApply(status) is { } apply)
            yield return apply;
        if (status is { IsApiDirect: true, ElasticIp: { } address, Run: null })
        {
            var open = Due("api-address", "The API is still open", $"Its elastic IP {address} is not released.")
                .AdviseCommand($"bootstrap {name}", "releases it");
            yield return open with { Alert = $"The API of cluster '{name}' is still open" };
        }

        if (status.UnappliedSettings is { } unapplied)
            yield return Due("settings", "Settings are not applied", unapplied, $"bootstrap {name}");
        if (status.Patches?.Problem is { } patch)
            yield return Due("patch", "A patch is not installed", patch);
    }

    private static IEnumerable<Condition> OfBackups(ClusterStatus status)
    {
        var (name, backup) = (status.Cluster, status.Backup);
        if (backup.IsLate)
        {
            var late = Due("backup", "Backups are overdue", $"Backups: {backup.Describe()}.")
                .AdviseCommand($"backup {name}", "takes one, or shows why it cannot");
            yield return late with { Alert = $"The backup of cluster '{name}' is overdue" };
        }

        if (backup.DescribeCopyFailure() is { } failure)
        {
            var bucket = Due("bucket", "Backups are not copied to the bucket", failure, $"backup {name}");
            yield return bucket with { IsGrave = true, Alert = $"Backups of cluster '{name}' do not reach their bucket" };
        }

        if (backup.VolumeGaps is [var gap, ..] gaps)
        {
            var snapshots = Due("snapshots", "Volumes are not backed up", gap).AdviseCommand($"backup {name}", "tries again");
            if (gaps.Count > 1)
                snapshots = snapshots.AdviseAlso($"{new Hint("backup", name, "--list")} names {gaps.Count - 1} more.");
            yield return snapshots with { Alert = $"The backup of cluster '{name}' lacks volumes" };
        }

        if (backup.Drills.DescribeFailure() is { } drill)
            yield return Due("drill", "A backup failed its restore test", drill, $"backup {name} --verify") with { IsGrave = true };
    }

    /// <summary>The cloud and the bucket may lack what the records or Kubernetes still have.</summary>
    private static IEnumerable<Condition> OfCloud(ClusterStatus status)
    {
        var (name, backup) = (status.Cluster, status.Backup);
        if (backup is { CopyFailure: null, Last: { } last }
            && backup.Gaps.Copies.TryGetValue(last, out var gap))
        {
            var copy = Due("bucket-copy", "The bucket lacks the last backup", gap)
                .AdviseCommand($"backup {name}", "takes and copies another");
            yield return copy with { Alert = $"The bucket lacks the last backup of cluster '{name}'" };
        }

        if (backup is { CopyFailure: null, Gaps.Unchecked: [_, ..] reasons })
            yield return Due("backup-check", "The backups could not be checked", string.Join(' ', reasons));

        if (backup.LostVolumes.Count > 0)
        {
            var lost =
                Due("lost-volumes", "PVCs have lost their volumes", string.Join(' ', backup.LostVolumes));
            var alert = $"PVCs of cluster '{name}' have lost their volumes";
            yield return lost with { IsGrave = true, Alert = alert };
        }
    }

    private static IEnumerable<Condition> OfCredentials(ClusterStatus status)
    {
        if (status.CertificateDays is { } days && CertificateLife.IsShort(days))
        {
            var title = days < 0 ? "Certificates have expired" : "Certificates expire soon";
            var alert = days < AlertDays ? $"Certificates of cluster '{status.Cluster}' expire soon" : null;
            var expiring = Due("certificates", title, $"Certificates: {CertificateLife.Describe(days)}.")
                .AdviseCommand($"certificates {status.Cluster} --renew", "renews them");
            yield return expiring with { IsGrave = days < 0, Alert = alert };
        }

        if (status.Rotation is { } rotation)
            yield return Due("rotation", "A rotation of the keys is open", "").Advise(new(rotation.TextParts));
    }

    private static IEnumerable<Condition> OfLeftovers(ClusterStatus status) =>
    [
        .. Each("credentials", "Old credentials are in use", status.Rotation?.OldCredentials ?? []),
        .. Each("instance", "An unknown instance has the cluster's label", status.UnknownMachines),
        .. Each("drain", "A drain was not cleaned up", status.Leftovers, $"drain-cleanup {status.Cluster}"),
        .. Each("volume", "A volume has no PVC", status.KeptVolumes.Select(volume => $"{volume}")),
        .. Each("spec", "The spec has a warning", status.Warnings),
    ];
}
