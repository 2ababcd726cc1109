namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Finds the field, command or option that a misspelt word means.</summary>
internal static class NearestName
{
    private const int LongestWord = 40;

    /// <summary>Null if no name is near enough to be a likely typing error or abbreviation.</summary>
    public static string? Find(string word, IEnumerable<string> names)
    {
        if (word.Length > LongestWord)
            return null;
        var typed = SpecSpellings.OfField(word);
        var candidates = names.Select(name => (Name: name, Plain: SpecSpellings.OfField(name))).ToList();
        var tolerated = Math.Clamp(typed.Length / 3, 1, 3);
        var misspelt = candidates.Where(name => Math.Abs(name.Plain.Length - typed.Length) <= tolerated)
            .Select(name => (name.Name, Distance: Distance(typed, name.Plain)))
            .Where(name => name.Distance <= tolerated).OrderBy(name => name.Distance).Select(name => name.Name);
        var shortened = candidates.Where(name => typed.Length >= 3 && name.Plain.StartsWith(typed, StringComparison.Ordinal));
        return misspelt.Concat(shortened.Select(name => name.Name)).FirstOrDefault();
    }

    /// <summary>Counts added, missing, wrong and swapped letters.</summary>
    private static int Distance(string word, string name)
    {
        var (older, previous, current) = (new int[name.Length + 1], new int[name.Length + 1], new int[name.Length + 1]);
        for (var column = 0; column <= name.Length; column++)
            current[column] = column;
        for (var row = 1; row <= word.Length; row++)
        {
            (older, previous, current) = (previous, current, older);
            current[0] = row;
            for (var column = 1; column <= name.Length; column++)
            {
                var replaced = previous[column - 1] + (word[row - 1] == name[column - 1] ? 0 : 1);
                current[column] = Math.Min(replaced, Math.Min(previous[column], current[column - 1]) + 1);
                if (row > 1 && column > 1 && word[row - 1] == name[column - 2] && word[row - 2] == name[column - 1])
                    current[column] = Math.Min(current[column], older[column - 2] + 1);
            }
        }

        return current[name.Length];
    }
}
