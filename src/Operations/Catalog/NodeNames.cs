using System.Text.RegularExpressions;

namespace Masterplan.Operations.Catalog;

internal static partial class NodeNames
{
    /// <summary>Adds the cluster's name to each short name in a list with commas. Others stay as they were typed.</summary>
    public static string InFull(string cluster, string names)
    {
        var full = names.Split(',').Select(name => Short().IsMatch(name) ? $"{cluster}-{name}" : name);
        return string.Join(',', full);
    }

    /// <summary>A role or pool, and a number. The full name of any cluster's node has a further hyphen.</summary>
    [GeneratedRegex("^[a-z0-9]+-[0-9]+$")]
    private static partial Regex Short();
}
