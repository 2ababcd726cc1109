using System.Linq.Expressions;
using Masterplan.Runtime.Authoring.State;

namespace Masterplan.Runtime.Definitions;

/// <summary>The default is the latest version.</summary>
public readonly record struct VersionOptions
{
    private static readonly Dictionary<string, VersionOptions> ByName = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Latest"] = Latest,
        ["Published"] = Published,
        ["LatestOrPublished"] = new(row => row.IsLatest || row.IsPublished),
        ["LatestAndPublished"] = new(row => row.IsLatest && row.IsPublished),
        ["Draft"] = new(row => row.IsLatest && !row.IsPublished),
        ["AllVersions"] = All,
        ["All"] = All,
    };

    private readonly Expression<Func<DefinitionRow, bool>>? _predicate;

    private VersionOptions(Expression<Func<DefinitionRow, bool>> predicate) => _predicate = predicate;

    public static VersionOptions Latest => default;

    public static VersionOptions Published => new(row => row.IsPublished);

    public static VersionOptions All => new(row => true);

    internal Expression<Func<DefinitionRow, bool>> Predicate => _predicate ?? (row => row.IsLatest);

    public static VersionOptions Number(int version) => new(row => row.Version == version);

    public static bool TryParse(string text, out VersionOptions options)
    {
        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return ByName.TryGetValue(text, out options);
        options = Number(number);
        return true;
    }
}
