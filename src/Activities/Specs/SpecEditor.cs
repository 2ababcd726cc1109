using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Masterplan.Activities.Specs;

/// <summary>Everything else stays as it was written, comments included.</summary>
public static class SpecEditor
{
    public static string WithWorkers(string yaml, int count, string? pool = null) => With(yaml, pool, "count", $"{count}");

    /// <summary>The numbers that no worker of the pool has.</summary>
    public static string WithSkipped(string yaml, IEnumerable<int> numbers, string? pool = null) =>
        With(yaml, pool, "skip", $"[{string.Join(", ", numbers)}]");

    /// <summary>Changes only what differs from the pool as the text has it.</summary>
    public static string WithNumbers(string yaml, string pool, WorkersSpec known, int count, IReadOnlyList<int> skip)
    {
        if (count != known.Count)
            yaml = WithWorkers(yaml, count, pool);
        return skip.SequenceEqual(known.Skip) ? yaml : WithSkipped(yaml, skip, pool);
    }

    /// <summary>A text that names no version stays as it is.</summary>
    internal static string WithKubernetesVersion(string yaml, string version)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(yaml));
        return stream.Documents is [{ RootNode: YamlMappingNode root }]
            && root.Children.TryGetValue("kubernetes", out var section) && section is YamlMappingNode kubernetes
            && kubernetes.Children.TryGetValue("version", out var written) && written.ToString() != version
            ? Replace(yaml, written, version) : yaml;
    }

    private static string With(string yaml, string? pool, string member, string value)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(yaml));
        if (stream.Documents.Count == 0 || stream.Documents[0].RootNode is not YamlMappingNode root)
            return $"{yaml}{(yaml.Length == 0 || yaml.EndsWith('\n') ? "" : "\n")}workers:\n  {member}: {value}\n";
        if (pool is { Length: > 0 } && pool != ClusterPlan.Word(NodeRole.Worker))
            return With(yaml, ((YamlSequenceNode)root.Children["workerPools"]).OfType<YamlMappingNode>()
                .First(item => item.Children["name"].ToString() == pool), member, value);
        if (!root.Children.TryGetValue("workers", out var node))
            return Insert(yaml, root, $"workers:\n{Indent(root)}  {member}: {value}", $"workers: {{{member}: {value}}}");
        if (node is not YamlMappingNode workers)
            return Replace(yaml, node, $"{(IsAfterSpace(yaml, node) ? "" : " ")}{{{member}: {value}}}");
        return With(yaml, workers, member, value);
    }

    private static string With(
        string yaml, YamlMappingNode pool, string member, string value) => pool.Children.TryGetValue(member, out var known)
        ? Replace(yaml, known, value)
        : Insert(yaml, pool, $"{member}: {value}", $"{member}: {value}");

    private static string Replace(string yaml, YamlNode node, string text)
    {
        // A list of lines may begin below its key, where a value must not.
        var indent = node is YamlSequenceNode { Style: SequenceStyle.Block } ? " " : "";
        return $"{yaml[..(int)node.Start.Index]}{indent}{text}{yaml[(int)End(yaml, node)..]}";
    }

    /// <summary>YamlDotNet's end of a list is that of its opening bracket.</summary>
    private static long End(string yaml, YamlNode node)
    {
        if (node is not YamlSequenceNode list)
            return node.End.Index;
        if (list.Style == SequenceStyle.Block)
            return list.Children[^1].End.Index;
        var parser = new Parser(new StringReader(yaml));
        while (parser.MoveNext() && (parser.Current is not SequenceEnd || parser.Current.Start.Index < node.Start.Index))
            continue;
        return parser.Current!.Start.Index + 1;
    }

    private static string Insert(string yaml, YamlMappingNode mapping, string block, string flow)
    {
        var at = (int)mapping.Start.Index;
        return mapping.Style == MappingStyle.Flow
            ? $"{yaml[..(at + 1)]}{flow}{(mapping.Children.Count > 0 ? ", " : "")}{yaml[(at + 1)..]}"
            : $"{yaml[..at]}{block}\n{Indent(mapping)}{yaml[at..]}";
    }

    private static string Indent(YamlNode node) => new(' ', (int)node.Start.Column - 1);

    private static bool IsAfterSpace(string yaml, YamlNode node) => node.Start.Index > 0 && yaml[(int)node.Start.Index - 1] == ' ';
}
