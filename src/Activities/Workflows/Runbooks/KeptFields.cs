using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>Reduces objects to some fields, such as status.containerStatuses.restartCount. A path passes through lists.</summary>
internal sealed class KeptFields
{
    private static readonly string[] Identity = ["metadata.name", "metadata.namespace"];

    /// <summary>Empty keeps everything.</summary>
    private readonly List<string[]> _paths;

    public KeptFields(string text)
    {
        var paths = text.Split([',', ' ', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var faults =
            from path in paths
            where !Split(path).All(IsFieldName)
            select $"'{path}' in 'Keep fields' is no path such as status.phase. It needs no index for a list.";
        StepInputException.ThrowIfAny([.. faults]);

        _paths = paths.Length == 0 ? [] : [.. paths.Concat(Identity).Select(Split)];
    }

    public JsonNode? Of(JsonObject item) => _paths.Count == 0 ? item : Keep(item, _paths);

    private static string[] Split(string path) => (path.StartsWith('.') ? path[1..] : path).Split('.');

    private static bool IsFieldName(string name) =>
        name is [var first, ..] && !char.IsAsciiDigit(first) && name.All(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_');

    private static JsonNode? Keep(JsonNode? node, List<string[]> paths)
    {
        if (node is JsonArray items)
            return new JsonArray([.. items.Select(item => Keep(item, paths))]);
        if (node is not JsonObject fields || paths.Exists(path => path.Length == 0))
            return node?.DeepClone();

        var kept = new JsonObject();
        foreach (var below in paths.GroupBy(path => path[0], path => path[1..]))
        {
            if (fields.TryGetPropertyValue(below.Key, out var value))
                kept[below.Key] = Keep(value, [.. below]);
        }

        return kept;
    }
}
