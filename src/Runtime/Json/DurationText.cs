#pragma warning disable IDE0005 // The activities compile this file too, and lack the global using.
using System.Text.RegularExpressions;
#pragma warning restore IDE0005

namespace Masterplan.Runtime.Json;

/// <summary>Reads the durations of specs, options, forms and workflows.</summary>
internal static class DurationText
{
    private const string Number = @"[0-9]{1,9}(\.([0-9]{1,2}|[0-9]{4,7}))?";
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    private static readonly (string Group, string Names, long Ticks)[] Units =
    [
        ("w", "w|weeks?", 7 * TimeSpan.TicksPerDay),
        ("d", "d|days?", TimeSpan.TicksPerDay),
        ("h", "h|hrs?|hours?", TimeSpan.TicksPerHour),
        ("m", "m|mins?|minutes?", TimeSpan.TicksPerMinute),
        ("s", "s|secs?|seconds?", TimeSpan.TicksPerSecond),
        ("ms", "ms", TimeSpan.TicksPerMillisecond),
    ];

    private static readonly Regex Clock =
        new(@"\A((?<d>[0-9]{1,7})\.)?(?<h>[0-9]{1,5}):(?<m>[0-5]?[0-9]):(?<s>[0-5]?[0-9](\.[0-9]{1,7})?)\z");

    /// <summary>A capital M alone may mean months. Three decimals may be thousands.</summary>
    private static Regex WithUnits => field ??= new($@"\A(?![0-9. ]+(?-i:M)\z)(?=.){UnitParts()}\z", Options);

    /// <summary>ISO 8601 without months and years, which have no fixed length.</summary>
    private static Regex Iso => field ??= new(
        $@"\AP(?=.)((?<w>{Number})W)?((?<d>{Number})D)?(T(?=.)((?<h>{Number})H)?((?<m>{Number})M)?((?<s>{Number})S)?)?\z",
        Options);

    /// <summary>
    /// Reads 90s, 1.5h, 1h30m, 36:00:00, 1.12:00:00 and PT2H. Null for other texts, such as the ambiguous 30 and 1:30.
    /// </summary>
    public static TimeSpan? Parse(string text)
    {
        if (Find(text.Replace('\u00A0', ' ').Trim(' ')) is not { Success: true } match)
            return null;

        var ticks = 0m;
        foreach (var unit in Units)
        {
            if (match.Groups[unit.Group] is { Success: true } number)
                ticks += decimal.Parse(number.ValueSpan, CultureInfo.InvariantCulture) * unit.Ticks;
        }

        return ticks <= long.MaxValue ? TimeSpan.FromTicks((long)ticks) : null;
    }

    /// <summary>For a value whose name has its unit. Null unless the text is a whole number of such units.</summary>
    public static int? Count(string text, TimeSpan unit)
    {
        if (int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var plain))
            return plain;
        if (Parse(text) is not { } time)
            return null;

        var (count, rest) = Math.DivRem(time.Ticks, unit.Ticks);
        return rest == 0 && count <= int.MaxValue ? (int)count : null;
    }

    private static Match Find(string text)
    {
        if (text.Contains(':'))
            return Clock.Match(text);

        return text is ['P' or 'p', ..] ? Iso.Match(text) : WithUnits.Match(text);
    }

    private static string UnitParts() =>
        string.Concat(Units.Select(unit => $"((?<{unit.Group}>{Number}) ?({unit.Names}) ?)?"));
}
