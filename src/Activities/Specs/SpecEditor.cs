namespace Masterplan.Activities.Specs;

/// <summary>Everything else stays as it was written, comments included.</summary>
public static class SpecEditor
{
    public static string WithWorkers(string yaml, int count, string? pool = null) => With(yaml, OfPool(pool, "count", $"{count}"));

    /// <summary>The numbers that no worker of the pool has.</summary>
    public static string WithSkipped(string yaml, IEnumerable<int> numbers, string? pool = null) =>
        With(yaml, OfPool(pool, "skip", $"[{string.Join(", ", numbers)}]"));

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
        var draft = ClusterSpecReader.Bind(yaml, "", isStored: true);
        return draft.Written.Contains(SpecField.Kubernetes) && draft.Spec.Kubernetes.Version != version
            ? With(yaml, new("kubernetes", null, "version", version))
            : yaml;
    }

    /// <summary>Replaces each alias with its value.</summary>
    internal static string WithoutAliases(string yaml)
    {
        var aliases = Root(yaml)?.Written().Where(node => node.IsAlias) ?? [];
        return aliases.Reverse().Aggregate(yaml, (text, alias) => $"{text[..alias.Start]}{alias.Inline()}{text[alias.End..]}");
    }

    internal static string Replace(string yaml, SpecNode node, string text)
    {
        // A list of lines may begin below its key, and an empty value directly after the colon. A value must do neither.
        var isBlockList = node is { Kind: SpecNodeKind.List, IsBare: true, IsAlias: false };
        var space = isBlockList || (node.Start == node.End && !yaml.AsSpan(0, node.Start).EndsWith(" ")) ? " " : "";
        return $"{yaml[..node.Start]}{space}{text}{yaml[node.End..]}";
    }

    private static SpecNode? Root(string yaml) => SpecParser.Root(yaml, SpecLimits.OfStoredText);

    private static Edit OfPool(string? pool, string field, string value) =>
        ClusterPlan.PoolName(pool) == ClusterPlan.Word(NodeRole.Worker)
            ? new("workers", null, field, value)
            : new(SpecField.Pools, pool, field, value);

    /// <summary>Each result is read again, because an alias can repeat the changed value in another field.</summary>
    private static string With(string yaml, Edit edit)
    {
        var before = ClusterSpecReader.Bind(yaml, "", isStored: true);
        var expected = SpecField.AllOf(before.Spec).Select(field => field.Key == edit.Key ? edit.Value : field.Text).ToList();
        foreach (var form in Forms(yaml.TrimStart(SpecText.ByteOrderMark)))
        {
            var edited = Apply(form, edit);
            var after = ClusterSpecReader.Bind(edited, "", isStored: true);
            var values = SpecField.AllOf(after.Spec).Select(field => field.Text);
            if (values.SequenceEqual(expected) && !after.Faults.Except(before.Faults).Any())
                return edited;
        }

        throw new ConfigurationException("The spec", edit.Key, "It cannot be changed in this text. Change the file, and apply it again.");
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

    private static string Apply(string yaml, Edit edit)
    {
        var isJson = SpecText.IsJson(SpecText.AsYaml(yaml));
        var lineEnd = yaml.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
        var value = edit.Field == "version" ? Word(edit.Value) : edit.Value;
        var entry = $"{Word(edit.Field)}: {value}";
        if (Root(yaml) is not { } root)
        {
            var gap = yaml.Length == 0 || yaml.EndsWith('\n') ? "" : lineEnd;
            return $"{yaml}{gap}{edit.Section}:{lineEnd}  {entry}{lineEnd}";
        }

        if (SectionOf(root, edit) is not { } section)
        {
            var block = $"{edit.Section}:{lineEnd}{Indent(root)}  {entry}";
            return Insert(yaml, root, root.IsBare ? block : $"{Word(edit.Section)}: {{{entry}}}", lineEnd);
        }

        if (section.Kind != SpecNodeKind.Mapping)
            return Replace(yaml, section, $"{{{entry}}}");
        return section.Entries.FirstOrDefault(known => SpecSpellings.AreSameField(known.Key.Text, edit.Field)) is { } written
            ? Replace(yaml, written.Value, value)
            : Insert(yaml, section, entry, lineEnd);

        string Word(string word) => isJson ? $"\"{word}\"" : word;
    }

    private static SpecNode? SectionOf(SpecNode root, Edit edit)
    {
        var section = root.Field(edit.Section);
        if (edit.Pool is null)
            return section;
        var name = typeof(WorkerPoolSpec).GetProperty(nameof(WorkerPoolSpec.Name))!;
        return section?.Items.FirstOrDefault(pool => SpecSpellings.String(name, pool.Field("name")?.Text ?? "") == edit.Pool)
            ?? throw new ConfigurationException("The spec", SpecField.Pools, $"There is no pool '{edit.Pool}'.");
    }

    private static string Insert(string yaml, SpecNode mapping, string entry, string lineEnd)
    {
        if (mapping.Entries.Count == 0)
            return yaml.Insert(mapping.End - 1, entry);
        var separator = mapping.IsBare ? lineEnd + Indent(mapping) : ", ";
        return yaml.Insert(mapping.Entries[0].Key.Start, entry + separator);
    }

    private static string Indent(SpecNode mapping) => mapping.Entries is [var first, ..] ? new(' ', first.Key.Column - 1) : "";

    /// <summary>The value is written as <see cref="SpecField.Text"/> shows it.</summary>
    private sealed record Edit(string Section, string? Pool, string Field, string Value)
    {
        public string Key => Pool is null ? $"{Section}.{Field}" : $"{Section}[{Pool}].{Field}";
    }
}
