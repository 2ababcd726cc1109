using System.Text.RegularExpressions;

namespace Masterplan.Server.Api;

/// <summary>Reads <c>Prefer: wait=SECONDS</c> as RFC 7240 says: the first one counts, and a malformed one is ignored.</summary>
internal static partial class PreferredWait
{
    public static readonly TimeSpan Longest = TimeSpan.FromHours(6);

    public static TimeSpan? Of(HttpRequest request) =>
        request.Headers.TryGetValue("Prefer", out var lines) ? Parse(lines.ToString()) : null;

    public static TimeSpan? Parse(string header)
    {
        var first = Preference().Matches(header).FirstOrDefault(preference => IsWait().IsMatch(preference.Value));
        if (first is null || Seconds().Match(first.Value) is not { Success: true } wait)
            return null;

        var seconds = double.Parse(wait.Groups["seconds"].Value, CultureInfo.InvariantCulture);
        return TimeSpan.FromSeconds(Math.Min(seconds, Longest.TotalSeconds));
    }

    /// <summary>A comma inside quotes separates nothing.</summary>
    [GeneratedRegex("""(?>[^,"]|"(?>[^"\\]|\\.)*"?)+""")]
    private static partial Regex Preference();

    [GeneratedRegex(@"\A[ \t]*wait[ \t]*(=|;|\z)", RegexOptions.IgnoreCase)]
    private static partial Regex IsWait();

    [GeneratedRegex("""\A[^=;]*=[ \t]*(?<quote>"?)(?<seconds>[0-9]+)\k<quote>[ \t]*(;|\z)""")]
    private static partial Regex Seconds();
}
