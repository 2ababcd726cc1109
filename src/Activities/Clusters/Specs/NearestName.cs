using F23.StringSimilarity;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Finds the field, command or option that a misspelt word means.</summary>
internal static class NearestName
{
    private const int LongestWord = 40;

    /// <summary>Counts added, missing, wrong and swapped letters.</summary>
    private static readonly OptimalStringAlignment Edits = new();

    /// <summary>Null if no name is near enough to be a likely typing error or abbreviation.</summary>
    public static string? Find(string word, IEnumerable<string> names)
    {
        if (word.Length > LongestWord)
            return null;
        var typed = SpecSpellings.OfField(word);
        var candidates = names.Select(name => (Name: name, Plain: SpecSpellings.OfField(name))).ToList();
        var tolerated = Math.Clamp(typed.Length / 3, 1, 3);
        var misspelt = candidates.Where(name => Math.Abs(name.Plain.Length - typed.Length) <= tolerated)
            .Select(name => (name.Name, Distance: Edits.Distance(typed, name.Plain)))
            .Where(name => name.Distance <= tolerated).OrderBy(name => name.Distance).Select(name => name.Name);
        var shortened = candidates.Where(name => typed.Length >= 3 && name.Plain.StartsWith(typed, StringComparison.Ordinal));
        return misspelt.Concat(shortened.Select(name => name.Name)).FirstOrDefault();
    }
}
