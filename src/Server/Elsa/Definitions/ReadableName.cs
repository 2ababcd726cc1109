using System.Text.RegularExpressions;

namespace Masterplan.Server.Elsa.Definitions;

/// <summary>The name of a workflow's file, without its extension.</summary>
internal static partial class ReadableName
{
    private const int Longest = 60;

    /// <summary>The id, if a person has chosen it. Studio generates hexadecimal ids, which give way to the workflow's name.</summary>
    public static string Of(string id, string? name)
    {
        var words = Separators().Replace(name ?? "", "-").ToLowerInvariant();
        var readable = words[..Math.Min(words.Length, Longest)].Trim('-');
        return Generated().IsMatch(id) && readable.Length > 0 ? readable : Escaped(id);
    }

    /// <summary>No id leads out of the folder, or to a hidden file.</summary>
    private static string Escaped(string id)
    {
        var name = Uri.EscapeDataString(id);
        return name.StartsWith('.') ? "%2E" + name[1..] : name;
    }

    [GeneratedRegex(@"\A[0-9a-f-]{12,36}\z")]
    private static partial Regex Generated();

    [GeneratedRegex(@"[^\p{L}\p{M}\p{N}]+")]
    private static partial Regex Separators();
}

/// <summary>Gives out each file name once. Some file systems ignore case.</summary>
internal sealed class FileNames(IEnumerable<string> existing)
{
    private readonly HashSet<string> _taken = new(existing, StringComparer.OrdinalIgnoreCase);

    public string Take(string stem)
    {
        var name = $"{stem}.json";
        for (var number = 2; !_taken.Add(name); number++)
            name = $"{stem}-{number}.json";
        return name;
    }
}
