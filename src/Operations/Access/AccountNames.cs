using System.Text.RegularExpressions;

namespace Masterplan.Operations.Access;

/// <summary>The audit log shows every identity as a name, so a new name must not read like that of somebody else.</summary>
internal static class AccountNames
{
    public const int Longest = 200;

    /// <summary>The forms in <see cref="Principals"/>, and that of cluster-autoscaler.</summary>
    private static readonly Regex OtherIdentity =
        new(@"^key\s|^cluster-autoscaler\s|\(\s*(token|command\s+line)\s*\)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>Greek and Cyrillic have letters that look like Latin ones.</summary>
    private static readonly Regex MixedScripts = new(@"[A-Za-z]\p{M}*[\u0370-\u052F]|[\u0370-\u052F]\p{M}*[A-Za-z]");

    public static bool Imitates(string name) => OtherIdentity.IsMatch(name);

    /// <summary>Null if a new user or key may have the name.</summary>
    public static string? Fault(string name)
    {
        if (string.IsNullOrWhiteSpace(name) || name.Any(char.IsControl))
            return $"'{name}' is not a name.";
        if (name.Length > Longest)
            return $"A name has at most {Longest} characters.";
        if (name.Split(' ').Contains("") || !name.EnumerateRunes().All(IsVisible))
            return "A name has only letters, digits, ASCII punctuation, and single spaces between its words.";
        if (MixedScripts.IsMatch(name))
            return "A word of a name cannot mix Latin letters with Greek or Cyrillic ones.";
        if (Imitates(name))
            return $"'{name}' reads like an API key, a token, the command line or cluster-autoscaler. Choose another name.";
        return null;
    }

    private static bool IsVisible(Rune rune) => rune.Value switch
    {
        // Fillers and selectors count as letters or marks, but show nothing. Mathematical letters look like ASCII.
        0x034F or 0x115F or 0x1160 or 0x17B4 or 0x17B5 or (>= 0x180B and <= 0x180F) or 0x3164 or (>= 0xFE00 and <= 0xFE0F) or 0xFFA0
            or (>= 0x1D400 and <= 0x1D7FF) or >= 0xE0000 => false,
        _ => rune.IsAscii || Rune.IsLetterOrDigit(rune)
            || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark,
    };
}
