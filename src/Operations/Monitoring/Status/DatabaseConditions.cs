using Masterplan.Activities.Health.Findings;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Operations.Monitoring.Status;

/// <summary>Problems of Masterplan's own database. They leave a cluster healthy, but end all care for it.</summary>
internal static class DatabaseConditions
{
    public const string DiskAdvice = "Free some space there, or enlarge the disk.";

    public static IEnumerable<Condition> Of(IStoreStatus store)
    {
        if (store.Failure is { } failure)
        {
            var cause = $"Masterplan cannot work since {failure.Since.UtcDateTime:yyyy-MM-dd HH:mm} UTC, so all runs wait.";
            yield return Due("database", "Masterplan's database cannot be written", $"{cause} {failure.Reason}") with { IsGrave = true };
        }
        else if (store.ReadDisk() is { IsLow: true } disk)
            yield return Due("database-disk", "Masterplan's disk is nearly full", disk.Warning).Advise(DiskAdvice);
    }

    private static Condition Due(string key, string title, string cause) =>
        new Condition(key, key).Fails(title, cause) with { Kind = ConditionKind.Care };
}
