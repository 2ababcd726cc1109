namespace Masterplan.Activities.Backups;

/// <summary>The result of a backup for one claim. A snapshot has a problem if its command failed.</summary>
/// <param name="Claim">NAMESPACE/NAME, or * if the claims could not be read.</param>
/// <param name="Snapshot">Exoscale's id. Null if the backup lacks the volume.</param>
/// <param name="Problem">Null while the snapshot is being taken, and after a success.</param>
internal sealed record SavedVolume(string Claim, Guid? Snapshot = null, string? Problem = null)
{
    internal const string All = "*";

    internal bool IsSound => Snapshot is not null && Problem is null;

    internal bool IsUnfinished => Snapshot is null && Problem is null;

    /// <summary>One sentence for each volume that is missing or doubtful.</summary>
    internal static List<string> GapsOf(EtcdBackup? backup) =>
        [.. from volume in backup?.Volumes ?? [] where !volume.IsSound select volume.Describe(backup!.Id)];

    /// <summary>As "2 of 3". Empty for a backup without volumes.</summary>
    internal static string CountOf(EtcdBackup backup) => backup.Volumes switch
    {
        null or [] => "",
        [{ Claim: All }] => "0",
        var all => $"{all.Count(volume => volume.Snapshot is not null)} of {all.Count}",
    };

    internal string Describe(string backup)
    {
        if (Snapshot is not null)
            return $"Backup {backup} has an unprepared snapshot of PVC {Claim}. {Problem}";

        var subject = Claim == All ? "all volumes" : $"the volume of PVC {Claim}";
        return $"Backup {backup} lacks {subject}. {Problem ?? "Its snapshot was not completed."}";
    }
}
