using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>An add-on's manifest, with placeholders as in {{podCidr}}.</summary>
internal sealed class ManifestTemplate(string name)
{
    private static readonly Regex Placeholder = new(@"\{\{([A-Za-z0-9.]+)\}\}");

    private readonly string _text = Read(name);

    public IReadOnlyList<string> Images => field ??=
    [
        .. Placeholder.Matches(_text).Select(match => match.Groups[1].Value)
            .Where(placeholder => placeholder.StartsWith("images.", StringComparison.Ordinal)).Distinct(),
    ];

    private IReadOnlyList<JsonObject> Objects => field ??= YamlObjects.Parse(_text);

    /// <summary>
    /// The template is parsed first, so no value can add a field or an object.
    /// A value's own braces are never expanded.
    /// </summary>
    public List<JsonObject> Fill(Func<string, JsonValue> valueOf) =>
        [.. Objects.Select(template => Fill(template, valueOf)!.AsObject())];

    private static string Read(string name)
    {
        using var stream = typeof(ManifestTemplate).Assembly.GetManifestResourceStream(
            $"AddOns/{name}.yaml")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    private static JsonNode? Fill(JsonNode? node, Func<string, JsonValue> valueOf) => node switch
    {
        JsonObject fields => new JsonObject(
            fields.Select(field => KeyValuePair.Create(field.Key, Fill(field.Value, valueOf)))),
        JsonArray items => new JsonArray([.. items.Select(item => Fill(item, valueOf))]),
        JsonValue value when value.TryGetValue(out string? text) => Fill(text, valueOf),
        _ => node?.DeepClone(),
    };

    /// <summary>A string that is only a placeholder takes the type of its value.</summary>
    private static JsonValue Fill(string text, Func<string, JsonValue> valueOf)
    {
        if (Placeholder.Match(text) is { Success: true } whole && whole.Length == text.Length)
            return valueOf(whole.Groups[1].Value);
        return JsonValue.Create(
            Placeholder.Replace(text, match => valueOf(match.Groups[1].Value).ToString()));
    }
}

/// <summary>
/// The source of placeholders.
/// A value in an embedded file or a container's argument is encoded for that place.
/// </summary>
internal sealed class AddOnValues(ClusterPlan plan, IReadOnlyDictionary<string, string> secrets)
{
    public ClusterSpec Spec => plan.Spec;

    public int Workers => plan.Workers.Count;

    /// <summary>An annotation with it restarts pods that read their configuration only once.</summary>
    public static string Hash(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..16];

    public string Secret(string placeholder) => secrets.GetValueOrDefault(placeholder, "");

    /// <summary>The placeholders that every manifest may use. Null for another one.</summary>
    public JsonValue? Common(string placeholder) => placeholder switch
    {
        "replicas" => JsonValue.Create<long>(Math.Clamp(plan.Workers.Count(TakesPods), 1, 2)),
        "cluster" => JsonValue.Create(Argument(Spec.Name)),
        "zone" => JsonValue.Create(Argument(Spec.Zone)),
        "podCidr" => JsonValue.Create(Spec.Network.PodCidr),
        "apiPort" => JsonValue.Create($"{Spec.Kubernetes.ApiPort}"),
        _ => JsonValue.Create(
            SpecField.AllOf(Spec).Find(field => field.IsImage && field.Path == placeholder)?.Text),
    };

    /// <summary>
    /// The kubelet would replace $(NAME) with the container's variable, which may hold a secret.
    /// </summary>
    private static string Argument(string value) => value.Replace("$", "$$", StringComparison.Ordinal);

    public static bool TakesPods(PlannedNode node) =>
        node.Pool.Taints.All(taint => NodeTaint.Parse(taint)?.Effect == "PreferNoSchedule");
}
