using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Manifests, the values of charts, health checks and the bastion name a stored secret as ${secret:NAME}.</summary>
internal static partial class SecretReferences
{
    private const string Start = "${secret:";

    /// <summary>Each attempt of a step needs them, and a manifest may have thousands of objects.</summary>
    private static readonly ConditionalWeakTable<ApplicationSpec, string[]> NamesByEntry = [];

    public static bool IsName(string name) => Name().IsMatch(name);

    /// <summary>Null unless the whole text is one reference.</summary>
    public static string? NameOf(string text) =>
        Reference().Match(text) is { Success: true } found && found.Value == text ? found.Groups[1].Value : null;

    /// <summary>Each secret that the spec names, with the path of its field.</summary>
    public static IEnumerable<(string Path, string Name)> Of(ClusterSpec spec)
    {
        var ofApplications =
            from item in ApplicationRules.Entries(spec)
            from name in NamesIn(item.Entry)
            select ($"{item.Path}.{(item.Entry is ChartSpec ? "values" : "content")}", name);
        var ofChecks =
            from item in HealthRules.Checks(spec.Health)
            from reference in Reference().Matches((item.Check as RequestCheckSpec)?.Authorization ?? "")
            select ($"{item.Path}.authorization", reference.Groups[1].Value);
        var all = ofApplications.Concat(ofChecks);
        return NameOf(spec.Access.Bastion.PrivateKey) is { } key ? all.Append(($"{BastionSpec.Path}.privateKey", key)) : all;
    }

    internal static IEnumerable<string> NamesIn(ApplicationSpec entry) => NamesByEntry.GetValue(entry, one => [.. FindNames(one)]);

    private static IEnumerable<string> FindNames(ApplicationSpec entry)
    {
        IEnumerable<JsonNode> nodes = entry is ChartSpec chart
            ? [chart.Values.ToJson()]
            : ManifestText.ReadContent(((ManifestSpec)entry).Content).Objects;
        return nodes.SelectMany(Strings).SelectMany(text => Reference().Matches(text)).Select(match => match.Groups[1].Value).Distinct();
    }

    /// <summary>A reference in a secret's value is not expanded.</summary>
    internal static JsonNode? Expand(JsonNode? node, IReadOnlyDictionary<string, string> secrets) => node switch
    {
        JsonObject fields => new JsonObject(fields.Select(field => KeyValuePair.Create(field.Key, Expand(field.Value, secrets)))),
        JsonArray items => new JsonArray([.. items.Select(item => Expand(item, secrets))]),
        JsonValue value when value.TryGetValue(out string? text) => Reference().Replace(text, match => secrets[match.Groups[1].Value]),
        _ => node?.DeepClone(),
    };

    internal static IEnumerable<string> Faults(JsonNode node)
    {
        if (Strings(node).Any(text => Reference().Replace(text, "").Contains(Start, StringComparison.OrdinalIgnoreCase)))
            yield return "Write a reference as ${secret:NAME}, with lower-case letters, digits and dashes in the name.";
    }

    /// <summary>Never quotes a value.</summary>
    internal static IEnumerable<string> FaultsOfObject(JsonObject item)
    {
        var (title, rest) = (ManifestText.Title(item), item.DeepClone().AsObject());
        if (ManifestText.IsSecret(item))
        {
            rest.Remove("stringData");
            foreach (var copy in Fields(item["metadata"]!["annotations"]).Where(field => HasLiteralValues($"{field.Value}")))
            {
                yield return $"{title} repeats its values in the annotation {copy.Key}, which every viewer of the spec could read. "
                    + "Remove the annotation.";
            }

            var literal = LiteralKeys(item).ToList();
            if (literal.Count > 0)
            {
                yield return $"{title} has values that every viewer of the spec could read: {string.Join(", ", literal)}. Store each "
                    + "with `masterplan secrets set CLUSTER NAME`, and write ${secret:NAME} under stringData.";
                yield break;
            }
        }

        if (Strings(rest).Any(Reference().IsMatch))
            yield return $"{title} refers to a secret. Only the stringData of a Secret may.";
        foreach (var fault in Faults(item))
            yield return $"{title}: {fault}";
    }

    private static JsonObject Fields(JsonNode? node) => node as JsonObject ?? [];

    private static IEnumerable<string> LiteralKeys(JsonObject secret)
    {
        var texts = Fields(secret["stringData"]).Where(field => !Reference().IsMatch($"{field.Value}"));
        return Fields(secret["data"])
            .Concat(texts)
            .Where(field => $"{field.Value}".Length > 0)
            .Select(field => field.Key);
    }

    /// <summary>`kubectl apply` and other tools keep the whole object in an annotation.</summary>
    private static bool HasLiteralValues(string annotation) =>
        ManifestText.Read(annotation, allowsDuplicateKeys: true, AliasBudget.OfNewText()).Objects.SelectMany(LiteralKeys).Any();

    private static IEnumerable<string> Strings(JsonNode? node) => node switch
    {
        JsonObject fields => fields.SelectMany(field => Strings(field.Value)),
        JsonArray items => items.SelectMany(Strings),
        JsonValue value when value.TryGetValue(out string? text) => [text],
        _ => [],
    };

    [GeneratedRegex(@"\$\{secret:([a-z0-9][a-z0-9-]{0,62})\}")]
    private static partial Regex Reference();

    [GeneratedRegex(@"\A[a-z0-9][a-z0-9-]{0,62}\z")]
    private static partial Regex Name();
}
