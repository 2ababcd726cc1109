using System.Collections.Concurrent;
using System.Reflection;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Sets the fields of a spec from its nodes. A null leaves the default.</summary>
internal sealed class SpecBinder(SpecLimits limits)
{
    /// <summary>A longer value may be a misplaced secret.</summary>
    private const int LongestShownValue = 12;

    private const string Hidden = "The value is hidden, and the cluster has none at this place. Write it out, or ask an admin.";

    private static readonly string[] TaintFields = ["key", "value", "effect"];
    private static readonly ConcurrentDictionary<Type, Dictionary<string, PropertyInfo>> FieldsByType = new();

    public List<ConfigurationFault> Faults { get; } = [];

    /// <summary>The paths of the fields that have a value in the text.</summary>
    public HashSet<string> Written { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, int> Lines { get; } = new(StringComparer.Ordinal);

    public static string CamelCase(PropertyInfo member) => char.ToLowerInvariant(member.Name[0]) + member.Name[1..];

    public T Bind<T>(T section, SpecNode mapping, string path) where T : notnull
    {
        var fields = FieldsByType.GetOrAdd(section.GetType(), type => type.GetProperties().ToDictionary(CamelCase, StringComparer.Ordinal));
        foreach (var (name, fieldPath, node) in Known(mapping, path, fields.Keys))
        {
            var field = fields[name];
            if (Convert(field, node, fieldPath, field.GetValue(section)!) is { } value)
                field.SetValue(section, value);
        }

        return section;
    }

    /// <summary>Editors read $schema. Keys with x- hold anchors, as in Compose files.</summary>
    private static bool IsForOtherTools(string key) => key == "$schema" || key.StartsWith("x-", StringComparison.Ordinal);

    private static string Unknown(string key, IReadOnlyCollection<string> names) => NearestName.Find(key, names) is { } nearest
        ? $"No such field. Did you mean '{nearest}'?"
        : $"No such field; known here: {string.Join(", ", names.Order(StringComparer.Ordinal))}.";

    private IEnumerable<(string Name, string Path, SpecNode Node)> Known(SpecNode mapping, string path, IReadOnlyCollection<string> names)
    {
        var bySpelling = names.ToDictionary(SpecSpellings.OfField, StringComparer.Ordinal);
        var seen = new Dictionary<string, SpecNode>(StringComparer.Ordinal);
        foreach (var (key, value) in mapping.Merged(SpecSpellings.OfField))
        {
            if (path.Length == 0 && IsForOtherTools(key.Text))
                continue;
            var name = bySpelling.GetValueOrDefault(SpecSpellings.OfField(key.Text));
            var fieldPath = path.Length == 0 ? name ?? key.Text : $"{path}.{name ?? key.Text}";
            Lines[fieldPath] = key.Line;
            if (name is null)
                Faults.Add(new(fieldPath, Unknown(key.Text, names)));
            else if (!seen.TryAdd(name, key))
                Faults.Add(new(fieldPath, $"It is written twice, as '{seen[name].Text}' and as '{key.Text}'. Keep one."));
            else if (value.Text == HiddenValues.Mark)
                Faults.Add(new(fieldPath, Hidden));
            else if (!value.IsNull)
            {
                Written.Add(fieldPath);
                yield return (name, fieldPath, value);
            }
        }
    }

    private object? Convert(PropertyInfo field, SpecNode node, string path, object current) => (current, node.Kind) switch
    {
        (string, SpecNodeKind.Scalar) => SpecSpellings.String(field, node.Text),
        (int, SpecNodeKind.Scalar) => Number(field, node, path),
        (bool, SpecNodeKind.Scalar) => SpecSpellings.Boolean(node.Text) ?? Wrong(path, "true or false", Shown(node)),
        (string or int or bool, _) => Wrong(path, "a single value", Kind(node)),
        (IReadOnlyList<string>, SpecNodeKind.List) => Items(node, path, (item, at) => String(field, item, at)).Cast<string>().ToList(),
        (IReadOnlyList<string>, SpecNodeKind.Scalar) when field.DeclaringType!.IsSubclassOf(typeof(SpecItem)) =>
            new List<string> { SpecSpellings.String(field, node.Text) },
        (IReadOnlyList<string>, _) => Wrong(path, "a list of texts", Kind(node)),
        (IReadOnlyList<int>, SpecNodeKind.List) => Items(node, path, (item, at) => Number(field, item, at)).Cast<int>().ToList(),
        (IReadOnlyList<int>, _) => Wrong(path, "a list of whole numbers", Kind(node)),
        (IReadOnlyList<WorkerPoolSpec>, _) => Pools(node, path),
        (IReadOnlyList<SpecItem>, _) => Records(SpecItem.TypeIn(field.PropertyType)!, node, path),
        (SpecTree, SpecNodeKind.Mapping) => SpecTree.Read(node, path, Refuse),
        (_, not SpecNodeKind.Scalar) when field.IsDefined(typeof(SettingAttribute)) => new SettingsReader(field, path, Refuse).Read(node),
        (IReadOnlyDictionary<string, string>, SpecNodeKind.Mapping) => Map(field, node, path),
        (_, SpecNodeKind.Mapping) => Bind(current, node, path),
        _ => Wrong(path, "a mapping", Kind(node)),
    };

    /// <summary>Empty if an item has the wrong kind, because the rules would report the others under wrong indexes.</summary>
    private List<object?> Items(SpecNode list, string path, Func<SpecNode, string, object?> convert)
    {
        var items = new List<object?>();
        foreach (var item in list.Items.Where(item => !item.IsNull))
        {
            var itemPath = $"{path}[{items.Count}]";
            Lines[itemPath] = item.Line;
            items.Add(convert(item, itemPath));
        }

        return items.Contains(null) ? [] : items;
    }

    private object? Pools(SpecNode node, string path)
    {
        if (node.Items.Count > limits.Pools)
            return Wrong(path, $"at most {limits.Pools} pools", $"{node.Items.Count}");
        return Records(typeof(WorkerPoolSpec), node, path);
    }

    private object? Records(Type type, SpecNode node, string path)
    {
        if (node.Kind != SpecNodeKind.List || node.Items.Any(item => item.Kind != SpecNodeKind.Mapping && !item.IsNull))
            return Wrong(path, "a list of mappings", node.Kind == SpecNodeKind.List ? "another kind of item" : Kind(node));
        return SpecItem.ListOf(type, Items(node, path, (item, at) => Bind(Activator.CreateInstance(type)!, item, at)));
    }

    private void Refuse(string path, SpecNode node, string message)
    {
        Lines[path] = node.Line;
        Faults.Add(new(path, message));
    }

    /// <summary>A key without any value is an empty label, which is common for node roles.</summary>
    private Dictionary<string, string> Map(PropertyInfo field, SpecNode mapping, string path)
    {
        var isLabels = field.Name == nameof(NodePoolSpec.Labels);
        var map = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in mapping.Merged(name => name))
        {
            var entryPath = $"{path}['{key.Text}']";
            Lines[entryPath] = key.Line;
            if (value.Kind != SpecNodeKind.Scalar)
                Faults.Add(new(entryPath, $"{(isLabels ? "A label" : "An entry")} takes one value, found {Kind(value)}."));
            else if (value.Text == HiddenValues.Mark)
                Faults.Add(new(entryPath, Hidden));
            else if (!value.IsNull || (isLabels && value.Text.Length == 0))
                map[key.Text] = isLabels ? value.Text.Trim(' ') : value.Text;
        }

        return map;
    }

    private object? String(PropertyInfo field, SpecNode item, string path) => item.Kind switch
    {
        SpecNodeKind.Scalar => SpecSpellings.String(field, item.Text),
        SpecNodeKind.Mapping when field.Name == nameof(NodePoolSpec.Taints) => Taint(field, item, path),
        _ => Wrong(path, "a single value", Kind(item)),
    };

    /// <summary>As in a Node's manifest.</summary>
    private object? Taint(PropertyInfo field, SpecNode mapping, string path)
    {
        var parts = Known(mapping, path, TaintFields).ToDictionary(part => part.Name, part => part.Node, StringComparer.Ordinal);
        var (key, value, effect) = (Part("key"), Part("value"), Part("effect"));
        if (!NodeTaint.IsKey(key) || effect.Length == 0 || parts.Values.Any(part => part.Kind != SpecNodeKind.Scalar))
            return Wrong(path, "a taint as in {key: gpu, value: 'true', effect: NoSchedule}", "another mapping");
        return SpecSpellings.String(field, value.Length == 0 ? $"{key}:{effect}" : $"{key}={value}:{effect}");

        string Part(string name) => parts.GetValueOrDefault(name)?.Text ?? "";
    }

    private object? Number(PropertyInfo field, SpecNode node, string path) =>
        SpecSpellings.Number(field, node.Text) ?? Wrong(path, "a whole number", Shown(node), SpecSpellings.NumberAdvice(field, node.Text));

    private object? Wrong(string path, string expected, string found, string advice = "")
    {
        Faults.Add(new(path, $"Expected {expected}, found {found}.{advice}"));
        return null;
    }

    private static string Shown(SpecNode node) => node.Text.Length is > 0 and <= LongestShownValue ? $"'{node.Text}'" : Kind(node);

    private static string Kind(SpecNode node) => node.Kind switch
    {
        SpecNodeKind.Mapping => "a mapping",
        SpecNodeKind.List => "a list",
        _ => node.Text.Length == 0 ? "nothing" : "a text",
    };
}
