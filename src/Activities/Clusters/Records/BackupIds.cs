using System.Text.RegularExpressions;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>An id has the backup's time and kind, so that a bucket's list shows both.</summary>
internal static partial class BackupIds
{
    private const string Time = "yyyyMMdd-HHmmss";
    private const string Interim = "-etcd";

    public static string Of(DateTimeOffset time, string run, bool isInterim = false)
    {
        var stamp = time.ToString(Time, CultureInfo.InvariantCulture);
        var id = $"{stamp}-{run[..Math.Min(4, run.Length)]}";
        return isInterim ? id + Interim : id;
    }

    /// <summary>It was taken between two full backups, without volumes and defragmentation.</summary>
    public static bool IsInterim(string id) => id.EndsWith(Interim, StringComparison.Ordinal);

    /// <summary>Null if the text is not an id.</summary>
    public static DateTimeOffset? TimeOf(string text)
    {
        var stamp = Pattern().Match(text).Groups[1].Value;
        var isValid = DateTimeOffset.TryParseExact(
            stamp, Time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time);
        return isValid ? time : null;
    }

    [GeneratedRegex(@"\A([0-9]{8}-[0-9]{6})-[A-Za-z0-9-]{1,10}\z")]
    private static partial Regex Pattern();
}
