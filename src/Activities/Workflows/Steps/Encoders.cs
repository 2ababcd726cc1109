using System.Text.RegularExpressions;

namespace Masterplan.Activities.Workflows.Steps;

// Every value reaches a file through one of these classes. They do not rely on validation, because stored specs are not validated again.
// An ordinary value must keep its bytes: other bytes would restart the components of existing clusters.

internal static class YamlText
{
    private static readonly Regex Plain = new(@"^[A-Za-z0-9_/+][A-Za-z0-9_./:@=+-]*(?<!:)\z");

    /// <summary>Kubernetes reads YAML 1.1, in which these are booleans, null or numbers.</summary>
    private static readonly Regex OtherType = new(
        @"^(y|n|yes|no|on|off|true|false|null|\+\.inf"
            + @"|\+?(0x[0-9a-f_]+|0o[0-7_]+|0b[01_]+|([0-9][0-9_]*(\.[0-9_]*)?|\.[0-9]+)(e[-+]?[0-9]+)?))\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>Has quotes only if it needs them.</summary>
    public static string Scalar(string value) => Plain.IsMatch(value) && !OtherType.IsMatch(value) ? value : DoubleQuoted(value);

    /// <summary>Single quotes have no escapes, so a value that needs one gets double quotes.</summary>
    public static string SingleQuoted(string value) =>
        Escapes.AreNeededIn(value) ? DoubleQuoted(value) : $"'{value.Replace("'", "''", StringComparison.Ordinal)}'";

    public static string DoubleQuoted(string value) => Escapes.Quote(value);
}

internal static class TomlText
{
    /// <summary>A literal string has no escapes, so a value that needs one becomes a basic string.</summary>
    public static string Literal(string value) => Escapes.AreNeededIn(value) || value.Contains('\'') ? Basic(value) : $"'{value}'";

    public static string Basic(string value) => Escapes.Quote(value);
}

internal static class UnitText
{
    /// <summary>One argument of ExecStart. systemd expands % and $ inside quotes too (systemd.service, "Command lines").</summary>
    public static string Argument(string value) => ConfigText.IsWord(value)
        ? value
        : Escapes.Quote(value.Replace("%", "%%", StringComparison.Ordinal).Replace("$", "$$", StringComparison.Ordinal));

    public static string Arguments(IEnumerable<string> values, string separator = " ") => string.Join(separator, values.Select(Argument));
}

internal static class ConfigText
{
    private static readonly Regex WordPattern = new(@"^[A-Za-z0-9_./:@=+,-]+\z");

    public static bool IsWord(string value) => WordPattern.IsMatch(value);

    /// <summary>For places without escapes, such as names in haproxy's configuration, a Corefile or a unit's conditions.</summary>
    public static string Word(string value, string file) => IsWord(value)
        ? value
        : throw new ConfigurationException($"The file '{file}'", "",
            $"It cannot hold {Escapes.Quote(value)}. Use only letters, digits and the characters _./:@=+,- in that value.");

    /// <summary>The name of one folder, which cannot lead into another.</summary>
    public static string FolderName(string value) => value is "." or ".."
        ? value.Replace(".", "%2E", StringComparison.Ordinal)
        : Uri.EscapeDataString(value).Replace("%3A", ":", StringComparison.Ordinal);
}

/// <summary>The escapes that YAML, TOML and systemd have in common.</summary>
file static class Escapes
{
    public static bool AreNeededIn(string value) => value.EnumerateRunes().Any(IsUnprintable);

    public static string Quote(string value)
    {
        var text = new StringBuilder("\"");
        foreach (var rune in value.EnumerateRunes())
        {
            if (rune.Value is '"' or '\\')
                text.Append('\\').Append(rune);
            else if (IsUnprintable(rune))
                text.Append($"\\u{rune.Value:X4}");
            else if (rune.IsBmp)
                text.Append((char)rune.Value);
            else
                text.Append(rune);
        }

        return text.Append('"').ToString();
    }

    /// <summary>YAML 1.1 also ends a line at U+2028 and U+2029.</summary>
    private static bool IsUnprintable(Rune rune) => Rune.IsControl(rune) || rune.Value is 0x2028 or 0x2029 or 0xFEFF or 0xFFFE or 0xFFFF;
}
