namespace Masterplan.Runtime.Json;

/// <summary>.NET finds europe/zurich only in a process that has loaded Europe/Zurich before.</summary>
internal static class TimeZoneName
{
    private static readonly EnumerationOptions AnyCase = new() { MatchCasing = MatchCasing.CaseInsensitive };

    /// <summary>The name as the time zone database spells it. An unknown name stays as it is.</summary>
    public static string Canonical(string name)
    {
        if (TimeZoneInfo.TryFindSystemTimeZoneById(name, out var known))
            return known.Id;

        const string Database = "/usr/share/zoneinfo";
        var path = Database;
        foreach (var part in name.Split('/'))
        {
            if (!IsWord(part) || !Directory.Exists(path))
                return name;
            if (Directory.GetFileSystemEntries(path, part, AnyCase) is not [var found])
                return name;

            path = found;
        }

        return Path.GetRelativePath(Database, path);
    }

    private static bool IsWord(string part) =>
        part.Length > 0 && part.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '+' or '-');
}
