using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Exoscale.BlockStorage;

namespace Masterplan.Activities.Cloud;

/// <summary>
/// A snapshot that a backup has taken. Its name is its whole record, so a crash or a new host loses none.
/// The name has the cluster's creation time, because an earlier cluster may have had the same name.
/// </summary>
internal sealed partial record BackupSnapshot(VolumeSnapshot InCloud, string Backup, Guid Volume)
{
    private const string Unprepared = "-unprepared";

    /// <summary>False if the command in the pod or the flush has failed.</summary>
    public bool IsPrepared => !InCloud.Name.EndsWith(Unprepared, StringComparison.Ordinal);

    public bool IsReady => InCloud.State == "created";

    public bool IsLeaving => InCloud.State is "destroying" or "destroyed";

    public bool HasFailed => InCloud.State is "error" or "partially-destroyed";

    public static string NameOf(ClusterPlan plan, string backup, Guid volume, bool isPrepared)
    {
        var name = $"{PrefixOf(plan)}{backup}-{volume}";
        return isPrepared ? name : name + Unprepared;
    }

    /// <summary>Null for the snapshot of a user, or of another cluster.</summary>
    public static BackupSnapshot? Parse(ClusterPlan plan, VolumeSnapshot snapshot)
    {
        var parts = Name().Match(snapshot.Name).Groups;
        return parts["prefix"].Value == PrefixOf(plan) && Guid.TryParse(parts["volume"].Value, out var volume)
            ? new(snapshot, parts["backup"].Value, volume)
            : null;
    }

    /// <summary>The newest come first.</summary>
    public static List<BackupSnapshot> Among(ClusterPlan plan, IEnumerable<VolumeSnapshot> snapshots) =>
    [
        .. snapshots.Select(snapshot => Parse(plan, snapshot))
            .OfType<BackupSnapshot>()
            .Where(snapshot => !snapshot.IsLeaving)
            .OrderByDescending(snapshot => snapshot.InCloud.CreatedAt),
    ];

    public static async Task<List<BackupSnapshot>> ListAsync(ClusterScope scope) =>
        Among(scope.Plan, await scope.Cloud.BlockStorage.ListSnapshotsAsync(scope.CancellationToken));

    private static string PrefixOf(ClusterPlan plan) =>
        $"{plan.Name}-{plan.CreatedAt?.ToUnixTimeSeconds():x}-backup-";

    [GeneratedRegex(@"\A(?<prefix>.*)(?<backup>\d{8}-\d{6}-\w{1,5})-(?<volume>.{36})(" + Unprepared + @")?\z")]
    private static partial Regex Name();
}
