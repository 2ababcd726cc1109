using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal static class BackupHistoryRules
{
    /// <summary>The schedule fires this often.</summary>
    private const int Minutes = 15;

    private const int Most = 100;

    public static IEnumerable<ConfigurationFault> Faults(BackupSpec spec) =>
        [.. OfPace(spec), .. OfCounts(spec)];

    private static IEnumerable<ConfigurationFault> OfPace(BackupSpec spec)
    {
        const string Path = "backup.everyMinutes";
        var minutes = spec.EveryMinutes;
        if (minutes < 0 || minutes % Minutes != 0)
            yield return new(Path, $"{minutes} minutes are not possible; use 0 or a multiple of {Minutes}.");
        else if (minutes > 0 && minutes / 60 >= spec.EveryHours)
            yield return new(Path, $"It must be 0, or shorter than backup.everyHours ({spec.EveryHours}).");
    }

    private static IEnumerable<ConfigurationFault> OfCounts(BackupSpec spec)
    {
        (string Field, int Count)[] tiers =
        [
            ("keepHourly", spec.KeepHourly),
            ("keepDaily", spec.KeepDaily),
            ("keepWeekly", spec.KeepWeekly),
        ];
        var wrong = Array.FindAll(tiers, tier => tier.Count is < 0 or >= Most);
        foreach (var (field, count) in wrong)
            yield return new($"backup.{field}", $"{count} backups are not possible; use 0 to {Most - 1}.");

        if (wrong.Length > 0 || spec.Keep is < 1 or > Most)
            yield break;

        var newest = spec.EveryMinutes > 0 ? 2 * spec.Keep : spec.Keep;
        var all = newest + tiers.Sum(tier => tier.Count);
        if (all > Most)
        {
            var problem = $"Up to {all} backups would be kept, and {Most} are possible. "
                + "Lower keep, keepHourly, keepDaily or keepWeekly. With everyMinutes, keep counts twice.";
            yield return new("backup.keep", problem);
        }
    }
}
