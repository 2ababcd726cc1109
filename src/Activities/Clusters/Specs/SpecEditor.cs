using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Everything else stays as it was written, comments included.</summary>
internal static class SpecEditor
{
    public static string WithWorkers(string yaml, int count, string? pool = null) => With(yaml, [Count(pool, count)]);

    /// <summary>Changes only what differs from the pool as the text has it.</summary>
    public static string WithNumbers(string yaml, string pool, WorkersSpec known, int count, IReadOnlyList<int> skip) =>
        WithNumbers(yaml, [new PoolNumbers(pool, known, count, skip)]);

    /// <summary>The cost does not grow with the number of pools.</summary>
    internal static string WithNumbers(string yaml, IReadOnlyList<PoolNumbers> pools)
    {
        yaml = With(yaml, [.. pools.Where(pool => pool.Count != pool.Known.Count).Select(pool => Count(pool.Name, pool.Count))]);
        return With(yaml, [.. pools.Where(pool => !pool.Skip.SequenceEqual(pool.Known.Skip)).Select(pool => Skip(pool.Name, pool.Skip))]);
    }

    internal static string WithMasters(string yaml, int count) => With(yaml, [new("masters", null, "count", $"{count}")]);

    /// <summary>Other fields may be aliases of its value.</summary>
    internal static string WithoutProtection(string yaml)
    {
        var expanded = WithoutAliases(yaml.TrimStart(SpecText.ByteOrderMark));
        return Root(expanded)?.Field("protected") is { } value ? Replace(expanded, value, "false") : yaml;
    }

    /// <summary>A text that names no version stays as it is.</summary>
    internal static string WithKubernetesVersion(string yaml, string version)
    {
        var draft = ClusterSpecReader.Bind(yaml, "", isStored: true);
        return draft.Written.Contains(SpecField.Kubernetes) && draft.Spec.Kubernetes.Version != version
            ? With(yaml, [new("kubernetes", null, "version", version)])
            : yaml;
    }

    internal static string WithEtcdVersion(string yaml, string version) => KubernetesVersion.TryParse(version, out var parsed)
        ? With(yaml, [new("etcd", null, "version", $"{parsed}")])
        : throw new ConfigurationException("The request", "etcd", $"'{version}' is not a version; write it as {Pins.Etcd}.");

    /// <summary>Replaces each alias with its value.</summary>
    internal static string WithoutAliases(string yaml)
    {
        var aliases = Root(yaml)?.Written().Where(node => node.IsAlias) ?? [];
        return aliases.Reverse().Aggregate(yaml, (text, alias) => $"{text[..alias.Start]}{alias.Inline()}{text[alias.End..]}");
    }

    internal static string Replace(string yaml, SpecNode node, string text) => Spliced(yaml, [Replacement(yaml, node, text)])!;

    private static Splice Replacement(string yaml, SpecNode node, string text)
    {
        // A list of lines may begin below its key, and an empty value directly after the colon. A value must do neither.
        var isBlockList = node is { Kind: SpecNodeKind.List, IsBare: true, IsAlias: false };
        var space = isBlockList || (node.Start == node.End && !yaml.AsSpan(0, node.Start).EndsWith(" ")) ? " " : "";
        return new(node.Start, node.End, space + text);
    }

    private static SpecNode? Root(string yaml) => SpecParser.Root(yaml, SpecLimits.OfStoredText);

    private static Edit Count(string? pool, int count) => OfPool(pool, "count", $"{count}");

    private static Edit Skip(string? pool, IEnumerable<int> numbers) => OfPool(pool, "skip", $"[{string.Join(", ", numbers)}]");

    private static Edit OfPool(string? pool, string field, string value) =>
        ClusterPlan.PoolName(pool) == ClusterPlan.Word(NodeRole.Worker)
            ? new("workers", null, field, value)
            : new(SpecField.Pools, pool, field, value);

    /// <summary>
    /// A section or pool takes one edit at a time.
    /// Each result is read again, because an alias can repeat a changed value in another field.
    /// </summary>
    private static string With(string yaml, IReadOnlyList<Edit> edits)
    {
        if (edits.Count == 0)
            return yaml;
        var wanted = edits.ToLookup(edit => edit.Key, edit => edit.Value, StringComparer.Ordinal);
        var before = ClusterSpecReader.Bind(yaml, "", isStored: true);
        var expected = SpecField.AllOf(before.Spec).Select(field => wanted[field.Key].FirstOrDefault(field.Text)).ToList();
        foreach (var form in Forms(yaml.TrimStart(SpecText.ByteOrderMark)))
        {
            if (Apply(form, edits) is not { } edited)
                continue;
            var after = ClusterSpecReader.Bind(edited, "", isStored: true);
            var values = SpecField.AllOf(after.Spec).Select(field => field.Text);
            if (values.SequenceEqual(expected) && !after.Faults.Except(before.Faults).Any())
                return edited;
        }

        throw new ConfigurationException("The spec", edits[0].Key,
            "It cannot be changed in this text. Change the file, and apply it again.");
    }

    /// <summary>Texts with the same meaning. Each keeps less of the user's layout than the one before.</summary>
    private static IEnumerable<string> Forms(string yaml)
    {
        yield return yaml;
        var expanded = WithoutAliases(yaml);
        if (ClusterSpecReader.Bind(expanded, "", isStored: true).Written.Count > 0)
            yield return expanded;
        yield return Root(yaml) is { } root ? $"{root.Inline()}\n" : "";
    }

    private static string? Apply(string yaml, IEnumerable<Edit> edits)
    {
        var (root, isJson) = (Root(yaml), SpecText.IsJson(SpecText.AsYaml(yaml)));
        var lineEnd = yaml.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
        var name = typeof(WorkerPoolSpec).GetProperty(nameof(WorkerPoolSpec.Name))!;
        var pools = (root?.Field(SpecField.Pools)?.Items ?? [])
            .ToLookup(pool => SpecSpellings.String(name, pool.Field("name")?.Text ?? ""), StringComparer.Ordinal);
        return Spliced(yaml, edits.Select(edit => SpliceOf(new(yaml, root, pools, isJson, lineEnd), edit)));
    }

    /// <summary>Null if two splices overlap, as when an alias makes two pools share their text.</summary>
    private static string? Spliced(string yaml, IEnumerable<Splice> splices)
    {
        var (result, done) = (new StringBuilder(), 0);
        foreach (var (start, end, text) in splices.OrderBy(splice => splice.Start))
        {
            if (start < done)
                return null;
            result.Append(yaml.AsSpan(done..start)).Append(text);
            done = end;
        }

        return result.Append(yaml.AsSpan(done)).ToString();
    }

    private static Splice SpliceOf(Document document, Edit edit)
    {
        var (yaml, root, pools, isJson, lineEnd) = document;
        var value = edit.Field == "version" ? Word(edit.Value) : edit.Value;
        var entry = $"{Word(edit.Field)}: {value}";
        if (root is null)
        {
            var gap = yaml.Length == 0 || yaml.EndsWith('\n') ? "" : lineEnd;
            return new(yaml.Length, yaml.Length, $"{gap}{edit.Section}:{lineEnd}  {entry}{lineEnd}");
        }

        if (SectionOf(root, pools, edit) is not { } section)
        {
            var block = $"{edit.Section}:{lineEnd}{Indent(root)}  {entry}";
            return Insertion(root, root.IsBare ? block : $"{Word(edit.Section)}: {{{entry}}}", lineEnd);
        }

        if (section.Kind != SpecNodeKind.Mapping)
            return Replacement(yaml, section, $"{{{entry}}}");
        return section.Entries.FirstOrDefault(known => SpecSpellings.AreSameField(known.Key.Text, edit.Field)) is { } written
            ? Replacement(yaml, written.Value, value)
            : Insertion(section, entry, lineEnd);

        string Word(string word) => isJson ? $"\"{word}\"" : word;
    }

    private static SpecNode? SectionOf(SpecNode root, ILookup<string, SpecNode> pools, Edit edit)
    {
        if (edit.Pool is null)
            return root.Field(edit.Section);
        return pools[edit.Pool].FirstOrDefault()
            ?? throw new ConfigurationException("The spec", SpecField.Pools, $"There is no pool '{edit.Pool}'.");
    }

    private static Splice Insertion(SpecNode mapping, string entry, string lineEnd)
    {
        if (mapping.Entries.Count == 0)
            return new(mapping.End - 1, mapping.End - 1, entry);
        var separator = mapping.IsBare ? lineEnd + Indent(mapping) : ", ";
        var start = mapping.Entries[0].Key.Start;
        return new(start, start, entry + separator);
    }

    private static string Indent(SpecNode mapping) => mapping.Entries is [var first, ..] ? new(' ', first.Key.Column - 1) : "";

    /// <summary>The value is written as <see cref="SpecField.Text"/> shows it.</summary>
    private sealed record Edit(string Section, string? Pool, string Field, string Value)
    {
        public string Key => Pool is null ? $"{Section}.{Field}" : $"{Section}[{Pool}].{Field}";
    }

    private sealed record Document(string Yaml, SpecNode? Root, ILookup<string, SpecNode> Pools, bool IsJson, string LineEnd);

    /// <summary>Replaces the characters from Start to before End.</summary>
    private sealed record Splice(int Start, int End, string Text);
}

/// <summary>The count and the skipped numbers that a pool gets. Known is the pool as the text has it.</summary>
internal sealed record PoolNumbers(string Name, WorkersSpec Known, int Count, IReadOnlyList<int> Skip);
