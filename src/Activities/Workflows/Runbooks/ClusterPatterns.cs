using System.IO.Enumeration;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>Names of clusters, in which * stands for any text. An empty text selects all clusters.</summary>
internal sealed class ClusterPatterns(string text)
{
    /// <summary>A list arrives as its JSON.</summary>
    private static readonly char[] Separators = [.. ", \t\r\n[]\""];

    private readonly string[] _patterns = text.Length == 0 ? ["*"] : text.Split(Separators, StringSplitOptions.RemoveEmptyEntries);

    /// <summary>In the order of the patterns, and by name within each.</summary>
    public List<string> Select(IEnumerable<string> clusters)
    {
        var sorted = clusters.Order(StringComparer.Ordinal).ToList();
        return [.. _patterns.SelectMany(pattern => sorted.Where(name => Matches(pattern, name))).Distinct()];
    }

    /// <summary>A pattern may match nothing, but a whole name must exist.</summary>
    public List<string> FaultsAmong(IEnumerable<string> clusters)
    {
        var unknown = _patterns.Where(pattern => !pattern.Contains('*')).Except(clusters);
        return [.. unknown.Select(name => $"There is no cluster '{name}'.")];
    }

    private static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);
}
