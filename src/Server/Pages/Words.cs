namespace Masterplan.Server.Pages;

internal static class Words
{
    public static string Took(TimeSpan time) => time switch
    {
        { TotalDays: >= 2 } => $"{time.Days} d {time.Hours} h",
        { TotalHours: >= 1 } => $"{(int)time.TotalHours} h {time.Minutes} min",
        { TotalMinutes: >= 1 } => $"{time.Minutes} min {time.Seconds} s",
        _ => $"{Math.Max(0, time.TotalSeconds):0.0} s",
    };

    /// <summary>Names the first few, and counts the rest.</summary>
    public static string Some(IReadOnlyCollection<string> names, int most = 4)
    {
        var first = string.Join(", ", names.Take(most));
        return names.Count <= most ? first : $"{first} and {names.Count - most} more";
    }

    public static string Size(long bytes) => bytes switch
    {
        >= 1 << 30 => $"{bytes / (double)(1 << 30):0.#} GiB",
        >= 1 << 20 => $"{bytes / (double)(1 << 20):0.#} MiB",
        _ => $"{Math.Ceiling(bytes / 1024.0)} KiB",
    };
}
