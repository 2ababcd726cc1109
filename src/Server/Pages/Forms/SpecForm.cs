using System.ComponentModel;
using System.Reflection;
using System.Text.RegularExpressions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Server.Pages.Forms;

public enum SpecKind
{
    Boolean,
    Number,
    Text,
    Lines,
    Strings,
    Numbers,
    Map,
}

/// <summary>The path of a pool's field is relative to the pool.</summary>
public sealed record SpecControl(string Path, string Label, SpecKind Kind, string Value, string Description)
{
    public IReadOnlyList<SpecChoice> Choices { get; init; } = [];

    /// <summary>Whether it is shown before a person asks for more.</summary>
    public bool IsMain { get; init; }

    public bool IsLocked { get; init; }

    public bool IsOn => Value.ToLowerInvariant() is "true" or "yes" or "on";
}

internal sealed record SpecGroup(string Title, IReadOnlyList<SpecControl> Controls);

/// <summary>Derives the controls from the spec's types. Each shows the value in the YAML, else the cluster's, else the default.</summary>
internal sealed partial class SpecForm
{
    private const string PoolsField = "workerPools";

    private static readonly string[] Basics = ["zone", "kubernetes.version", "network.plugin", "access.operatorCidrs"];
    private static readonly string[] MainOfPools = ["name", "count", "instanceType", "diskGib"];
    private static readonly string[] SelfExplaining = ["zone", "count", "instanceType", "diskGib"];

    /// <summary>Words that are not written in lower case.</summary>
    private static readonly Dictionary<string, string> Spellings = new(StringComparer.Ordinal)
    {
        ["api"] = "API", ["cidr"] = "CIDR", ["cidrs"] = "CIDRs", ["cni"] = "CNI", ["dns"] = "DNS", ["gib"] = "(GiB)", ["id"] = "ID",
        ["ip"] = "IP", ["md5"] = "MD5", ["oidc"] = "OIDC", ["url"] = "URL", ["vxlan"] = "VXLAN",
    };

    private static readonly Dictionary<string, string> Labels = new(StringComparer.Ordinal)
    {
        ["addOns"] = "Add-ons", ["coreDns"] = "CoreDNS", ["etcd"] = "etcd", ["access.operatorCidrs"] = "SSH is allowed from",
    };

    private readonly IReadOnlyDictionary<string, IReadOnlyList<SpecChoice>> _choices;
    private readonly bool _exists;
    private readonly bool _upgrades;

    /// <summary>The YAML of an earlier run may remove what the cluster has now. YAML with a mistake leaves the stored spec.</summary>
    public static ClusterSpec? ResultOf(string yaml, ClusterRow cluster)
    {
        var stored = cluster.ReadSpec();
        try
        {
            return stored.Replace(yaml).Spec;
        }
        catch (ConfigurationException)
        {
            return stored.LastKnown;
        }
    }

    public SpecForm(
        string yaml,
        ClusterSpec? current,
        IReadOnlyDictionary<string, IReadOnlyList<SpecChoice>> choices,
        bool upgrades = false)
    {
        _upgrades = upgrades;
        (Yaml, Written, _choices, _exists) = (yaml, WrittenSpec.Read(yaml), choices, current is not null);
        var all = Controls(current ?? new ClusterSpec(), Written, "").Where(control => control.Path != "name").ToList();
        var sections = all.Where(control => !Basics.Contains(control.Path)).ToLookup(control => control.Path.Split('.')[0]);
        var basics = Basics.Select(path => all.Single(control => control.Path == path) with { Label = LabelOf(path), IsMain = true });
        MainGroups = [new("Cluster", [.. basics]), Section("masters"), Section("workers")];
        AddOns = new(LabelOf("addOns"), [.. Section("addOns").Controls.Select(control => control with { IsMain = true })]);
        OtherGroups = [.. sections.Select(section => section.Key).Except(["masters", "workers", "addOns"]).Select(Section)];
        Pools = [.. (WrittenSpec.Field(Written, PoolsField) as JsonArray ?? []).Select(PoolOf)];
        NewPool = PoolOf(null);

        SpecGroup Section(string name) => new(LabelOf(name), [.. sections[name]]);
    }

    public string Yaml { get; }

    /// <summary>Null if the fields cannot show the YAML.</summary>
    public JsonObject? Written { get; }

    public IReadOnlyList<SpecGroup> MainGroups { get; }

    public IReadOnlyList<SpecGroup> Pools { get; }

    public SpecGroup NewPool { get; }

    public SpecGroup AddOns { get; }

    public IReadOnlyList<SpecGroup> OtherGroups { get; }

    private SpecGroup PoolOf(JsonNode? written)
    {
        var controls = Controls(new WorkerPoolSpec(), written, "").OrderBy(control => control.Path != "name");
        return new("Worker pool", [.. controls]);
    }

    private IEnumerable<SpecControl> Controls(object section, JsonNode? written, string prefix)
    {
        // Fields of a base type come first.
        foreach (var property in section.GetType().GetProperties().OrderBy(property => property.DeclaringType == section.GetType()))
        {
            var name = JsonNamingPolicy.CamelCase.ConvertName(property.Name);
            var value = property.GetValue(section)!;
            // Only the YAML can show these. A control would split a setting's value at its commas.
            if (value is SpecTree or IReadOnlyList<SpecItem> || property.IsDefined(typeof(SettingAttribute)))
                continue;
            if (ClusterSpecSchema.IsSpec(property.PropertyType))
            {
                foreach (var inner in Controls(value, WrittenSpec.Field(written, name), $"{prefix}{name}."))
                    yield return inner;
            }
            else if (name != PoolsField)
            {
                var shown = WrittenSpec.Field(written, name) is { } given ? WrittenSpec.Show(given) : Show(value);
                yield return Control(section, property, prefix + name, shown);
            }
        }
    }

    private SpecControl Control(object section, PropertyInfo property, string path, string value)
    {
        var name = path.Split('.')[^1];
        var description = property.GetCustomAttribute<DescriptionAttribute>()?.Description ?? "";
        var rule = _exists && section is not WorkerPoolSpec ? property.GetCustomAttribute<OnChangeAttribute>() : null;
        var isLocked = rule?.Effect is ChangeEffect.Fixed || (rule?.Effect is ChangeEffect.NeedsUpgrade && !_upgrades);
        var effect = rule?.Effect switch
        {
            ChangeEffect.NeedsUpgrade when _upgrades => "A change upgrades the cluster.",
            ChangeEffect.Fixed or ChangeEffect.NeedsUpgrade => rule.EffectText,
            ChangeEffect.ReplacesNodes => "A change replaces the nodes.",
            _ => "",
        };
        var label = LabelOf(path.Contains('.') && !path.StartsWith("autoscale.", StringComparison.Ordinal) ? path.Split('.', 2)[1] : path);
        var isPlain = isLocked || SelfExplaining.Contains(name) || path == "kubernetes.version";
        return new(path, label, KindOf(property, description), value, isPlain ? effect : $"{description} {effect}".TrimEnd())
        {
            Choices = ChoicesWith(value, _choices.GetValueOrDefault(path) ?? _choices.GetValueOrDefault(name) ?? []),
            IsMain = MainOfPools.Contains(name),
            IsLocked = isLocked,
        };
    }

    private static IReadOnlyList<SpecChoice> ChoicesWith(string value, IReadOnlyList<SpecChoice> choices) =>
        choices.Count == 0 || choices.Any(choice => choice.Value == value) ? choices : [new(value), .. choices];

    private static SpecKind KindOf(PropertyInfo property, string description) => property.PropertyType switch
    {
        var type when type == typeof(bool) => SpecKind.Boolean,
        var type when type == typeof(int) && SpecSpellings.UnitOf(property) is null => SpecKind.Number,
        var type when type == typeof(IReadOnlyList<int>) => SpecKind.Numbers,
        var type when type == typeof(IReadOnlyList<string>) => SpecKind.Strings,
        var type when type == typeof(IReadOnlyDictionary<string, string>) => SpecKind.Map,
        _ => description.Contains("(PEM)", StringComparison.Ordinal) ? SpecKind.Lines : SpecKind.Text,
    };

    private static string Show(object value) => value switch
    {
        IReadOnlyList<int> numbers => string.Join(", ", numbers),
        IReadOnlyList<string> items => string.Join(", ", items),
        IReadOnlyDictionary<string, string> map => string.Join(", ", map.Select(pair => $"{pair.Key}={pair.Value}")),
        _ => $"{value}",
    };

    private static string LabelOf(string path)
    {
        if (Labels.TryGetValue(path, out var label))
            return label;
        var words = WordBoundary().Split(path).Select(word => word.ToLowerInvariant());
        var text = string.Join(' ', words.Select(word => Spellings.GetValueOrDefault(word, word)));
        return char.ToUpperInvariant(text[0]) + text[1..];
    }

    [GeneratedRegex(@"\.|(?=[A-Z])")]
    private static partial Regex WordBoundary();
}
