using System.Text.RegularExpressions;
using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Rehearsal.Kubernetes.Api;

internal static class Selectors
{
    public static Func<JsonObject, bool> Labels(string? selector)
    {
        var terms = Split(selector).Select(LabelTerm).ToList();
        return o => terms.TrueForAll(t => t(o.At("metadata", "labels") as JsonObject));
    }

    public static Func<JsonObject, bool> Fields(string? selector)
    {
        var terms = Split(selector).Select(term =>
        {
            var isNot = term.Contains("!=", StringComparison.Ordinal);
            var parts = term.Split(isNot ? ["!="] : ["==", "="], 2, StringSplitOptions.TrimEntries);
            if (parts.Length != 2)
                throw ApiException.BadRequest($"invalid selector: '{term}'; can't understand '{term}'");
            return (Path: parts[0].Split('.'), Value: parts[1], IsNot: isNot);
        }).ToList();
        return o => terms.TrueForAll(t => ((o.Text(t.Path) ?? (t.Path[^1] == "unschedulable" ? "false" : "")) == t.Value) != t.IsNot);
    }

    public static bool Matches(JsonNode? selector, JsonObject labelled)
    {
        if (selector is null)
            return false;
        var labels = labelled.At("metadata", "labels") as JsonObject;
        return selector.Map("matchLabels").All(m => labels.Text(m.Key) == m.Value)
            && selector.Items("matchExpressions")
                .All(e => Holds(labels, e.Text("key") ?? "", e.Text("operator") ?? "", [.. e.Texts("values")]));
    }

    public static bool Holds(JsonObject? labels, string key, string operation, IReadOnlyCollection<string> values) =>
        operation.ToLowerInvariant() switch
        {
            "in" => labels.Text(key) is { } value && values.Contains(value),
            "notin" => labels.Text(key) is not { } value || !values.Contains(value),
            "exists" => labels.Text(key) is not null,
            "doesnotexist" => labels.Text(key) is null,
            "gt" => Integer(labels.Text(key)) > Integer(values.FirstOrDefault()),
            "lt" => Integer(labels.Text(key)) < Integer(values.FirstOrDefault()),
            _ => false,
        };

    private static long? Integer(string? text) => long.TryParse(text, out var number) ? number : null;

    private static Func<JsonObject?, bool> LabelTerm(string term)
    {
        var words = term.Split(' ', 3, StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 3 && words[1] is "in" or "notin")
            return l => Holds(l, words[0], words[1], words[2].Trim('(', ')').Split(',', StringSplitOptions.TrimEntries));
        if (term.Contains("!=", StringComparison.Ordinal))
        {
            var not = term.Split("!=", 2, StringSplitOptions.TrimEntries);
            return l => l.Text(not[0]) != not[1];
        }

        if (term.Contains('=', StringComparison.Ordinal))
        {
            var parts = term.Split(["==", "="], 2, StringSplitOptions.TrimEntries);
            return l => l.Text(parts[0]) == parts[1];
        }

        return term[0] == '!' ? l => l.Text(term[1..].Trim()) is null : l => l.Text(term.Trim()) is not null;
    }

    /// <summary>Commas inside parentheses separate values, not terms.</summary>
    private static IEnumerable<string> Split(string? selector) =>
        Regex.Split(selector ?? "", @",(?![^(]*\))").Select(term => term.Trim()).Where(term => term.Length > 0);
}
