using Masterplan.Runtime.Json;

namespace Masterplan.Server.Api;

/// <summary>Reads the times by which runs are filtered.</summary>
internal static class PastTime
{
    public const string Examples = "12h, 2d, 2027-01-04 or 2027-01-04T18:00";

    /// <summary>Only year, month and day: 01/02/2027 has two meanings.</summary>
    private static readonly string[] Formats =
    [
        "yyyy-M-d",
        .. from separator in (string[])["'T'", " "]
           from time in (string[])["H:mm", "H:mm:ss", "H:mm:ss.FFFFFFF"]
           from zone in (string[])["K", " K", " 'UTC'"]
           select $"yyyy-M-d{separator}{time}{zone}",
    ];

    /// <summary>A duration counts back from now. A date is in UTC, unless it has an offset. Null for any other text.</summary>
    public static DateTimeOffset? Parse(string text, DateTimeOffset now)
    {
        text = text.Trim();
        if (DateTimeOffset.TryParseExact(text, Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
            return time.ToUniversalTime();

        // 18:00:00 may be a time of day or a duration.
        if (text.Contains(':') || DurationText.Parse(text) is not { } age)
            return null;

        return age <= now - DateTimeOffset.MinValue ? now.ToUniversalTime() - age : null;
    }
}
