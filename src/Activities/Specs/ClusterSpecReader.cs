using System.Reflection;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Masterplan.Activities.Specs;

public static class ClusterSpecReader
{
    private const int MaxLength = 256 * 1024;
    private const int MaxDepth = 16;

    /// <summary>A few save typing. Dozens can expand to more than fits into memory.</summary>
    private const int MaxAliases = 20;

    /// <summary>Reads and checks the spec of a new cluster. <see cref="StoredSpec"/> reads that of an existing one.</summary>
    public static ClusterSpec Read(string yaml, string name)
    {
        var (spec, _, faults) = Bind(yaml, name, isStored: false);
        Refuse(name, faults, ClusterSpecRules.Check(spec));
        return spec;
    }

    /// <summary>A field that could not be read is reported once.</summary>
    internal static void Refuse(string name, IReadOnlyList<ConfigurationFault> ofText, IEnumerable<ConfigurationFault> ofRules)
    {
        List<ConfigurationFault> faults = [.. ofText, .. ofRules.Where(fault => ofText.All(known => known.Path != fault.Path))];
        if (faults.Count > 0)
            throw new ConfigurationException($"The spec of cluster '{name}'", faults);
    }

    /// <summary>Checks no rule. A stored text may be of any size, because earlier releases had no limits.</summary>
    internal static SpecDraft Bind(string yaml, string name, bool isStored)
    {
        var faults = new List<ConfigurationFault>();
        var root = Parse(yaml, faults, isStored);
        var spec = root is null ? new ClusterSpec() : (ClusterSpec)SpecBinder.Bind(typeof(ClusterSpec), root, "", faults);
        if (spec.Name.Length > 0 && name.Length > 0 && spec.Name != name)
            faults.Add(new("name", $"The file is for cluster '{spec.Name}', the command for '{name}'."));
        var written = PathsIn(root, "", levels: 4).ToHashSet(StringComparer.Ordinal);
        return new(spec.Name.Length == 0 ? spec with { Name = name } : spec, written, faults);
    }

    private static IEnumerable<string> PathsIn(YamlNode? node, string path, int levels)
    {
        var children = node switch
        {
            _ when levels == 0 => [],
            YamlMappingNode mapping => mapping.Select(pair => (Path: $"{path}.{(pair.Key as YamlScalarNode)?.Value}", Node: pair.Value)),
            YamlSequenceNode list when path == SpecField.Pools => list.Select((item, index) => (Path: $"{path}[{index}]", Node: item)),
            _ => [],
        };
        return children.SelectMany(child => PathsIn(child.Node, child.Path.TrimStart('.'), levels - 1)).Append(path);
    }

    private static YamlMappingNode? Parse(string yaml, List<ConfigurationFault> faults, bool isStored)
    {
        var stream = new YamlStream();
        try
        {
            if (!isStored && Excess(yaml) is { } excess)
            {
                faults.Add(new("", excess));
                return null;
            }

            stream.Load(new StringReader(yaml));
        }
        catch (YamlException exception)
        {
            faults.Add(
                new("", $"Not readable as YAML at line {exception.Start.Line}, column {exception.Start.Column}: {exception.Message}"));
            return null;
        }
        catch (InvalidOperationException)
        {
            // YamlDotNet reports some unclosed brackets like this.
            faults.Add(new("", "Not readable as YAML. Check its brackets and quotes."));
            return null;
        }

        if (stream.Documents.Count == 0 || stream.Documents[0].RootNode is YamlScalarNode { Value: null or "" })
            return null;
        if (stream.Documents.Count == 1 && stream.Documents[0].RootNode is YamlMappingNode mapping)
            return mapping;
        faults.Add(new("", "Expected one YAML document with a mapping, as in 'zone: ch-gva-2'."));
        return null;
    }

    /// <summary>Loading recurses and expands aliases, so this is checked first.</summary>
    private static string? Excess(string yaml)
    {
        if (yaml.Length > MaxLength)
            return $"The text has {yaml.Length} characters; a spec may have {MaxLength}.";
        var parser = new Parser(new StringReader(yaml));
        for (var (depth, aliases) = (0, 0); parser.MoveNext();)
        {
            depth += parser.Current!.NestingIncrease;
            aliases += parser.Current is AnchorAlias ? 1 : 0;
            if (depth > MaxDepth || aliases > MaxAliases)
                return $"Line {parser.Current.Start.Line} {(aliases > MaxAliases ? $"has more than {MaxAliases} aliases in all"
                    : $"is nested deeper than {MaxDepth} levels")}; a spec needs neither.";
        }

        return null;
    }
}

/// <summary>A text as it was read. Fields whose paths are not in <c>Written</c> have the defaults of this release.</summary>
internal sealed record SpecDraft(ClusterSpec Spec, IReadOnlySet<string> Written, IReadOnlyList<ConfigurationFault> Faults);

internal static class SpecBinder
{
    public static object Bind(Type type, YamlMappingNode mapping, string path, List<ConfigurationFault> faults, object? defaults = null)
    {
        var members = type.GetProperties().ToDictionary(CamelCase, StringComparer.Ordinal);
        var result = defaults ?? Activator.CreateInstance(type)!;
        foreach (var (key, value) in mapping.Children)
        {
            var name = Text(key);
            var memberPath = path.Length == 0 ? name : $"{path}.{name}";
            if (!members.TryGetValue(name, out var member))
                faults.Add(new(memberPath,
                    $"No such member; known here: {string.Join(", ", members.Keys.Order(StringComparer.Ordinal))}."));
            else if (Convert(member, value, memberPath, faults, member.GetValue(result)) is { } converted)
                member.SetValue(result, converted);
        }

        return result;
    }

    public static string CamelCase(PropertyInfo member) => char.ToLowerInvariant(member.Name[0]) + member.Name[1..];

    private static object? Convert(PropertyInfo member, YamlNode node, string path, List<ConfigurationFault> faults, object? current)
    {
        var type = member.PropertyType;
        if (type.Namespace == typeof(ClusterSpec).Namespace)
            return node is YamlMappingNode mapping ? Bind(type, mapping, path, faults, current) : Wrong("a mapping");
        if (type == typeof(IReadOnlyList<string>))
            return node is YamlSequenceNode list && list.All(item => item is YamlScalarNode) ? list.Select(Text).ToList()
                : Wrong("a list of texts");
        if (type == typeof(IReadOnlyList<int>))
            return node is YamlSequenceNode numbers && numbers.All(item => int.TryParse(Text(item), out _))
                ? numbers.Select(item => int.Parse(Text(item))).ToList() : Wrong("a list of whole numbers");
        if (type == typeof(IReadOnlyList<WorkerPoolSpec>))
            return node is YamlSequenceNode pools && pools.All(item => item is YamlMappingNode)
                ? pools.Select((item, index) =>
                    (WorkerPoolSpec)Bind(typeof(WorkerPoolSpec), (YamlMappingNode)item, $"{path}[{index}]", faults)).ToList()
                : Wrong("a list of mappings");
        if (type == typeof(IReadOnlyDictionary<string, string>))
            return node is YamlMappingNode map ? map.ToDictionary(pair => Text(pair.Key), pair => Text(pair.Value), StringComparer.Ordinal)
                : Wrong("a mapping");
        if (node is not YamlScalarNode)
            return Wrong("a single value");
        if (type == typeof(int))
            return int.TryParse(Text(node), out var number) ? number : Wrong("a whole number");
        if (type == typeof(bool))
            return bool.TryParse(Text(node), out var flag) ? flag : Wrong("true or false");
        return Text(node);

        object? Wrong(string expected)
        {
            faults.Add(new(path, $"Expected {expected}, found {Kind(node)}."));
            return null;
        }
    }

    /// <summary>Shows only the kind: the value may be a misplaced secret.</summary>
    private static string Kind(YamlNode node) => node switch
    {
        YamlMappingNode => "a mapping",
        YamlSequenceNode => "a list",
        _ => Text(node).Length == 0 ? "nothing" : "a text",
    };

    private static string Text(YamlNode node) => (node as YamlScalarNode)?.Value ?? "";
}
