using System.Text.RegularExpressions;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal static class ClusterSpecReader
{
    /// <summary>Reads and checks the spec of a new cluster. <see cref="StoredSpec"/> reads that of an existing one.</summary>
    public static ClusterSpec Read(string yaml, string name)
    {
        var draft = Bind(yaml, name, isStored: false);
        draft.Refuse(name, draft.Faults, ClusterSpecRules.Check(draft.Spec));
        return draft.Spec;
    }

    /// <summary>The name in the text. Empty if it has none.</summary>
    public static string NameIn(string yaml) => Bind(yaml, "", isStored: false).Spec.Name;

    /// <summary>Checks no rule.</summary>
    internal static SpecDraft Bind(string yaml, string name, bool isStored)
    {
        var limits = isStored ? SpecLimits.OfStoredText : SpecLimits.OfNewText;
        var (binder, spec) = (new SpecBinder(limits), new ClusterSpec());
        try
        {
            if (SpecParser.Root(yaml, limits) is { } root)
                binder.Bind(spec, root, "");
        }
        catch (ConfigurationException unreadable)
        {
            binder.Faults.AddRange(unreadable.Faults);
        }

        if (!binder.Written.Contains(NetworkRules.EncryptionPath))
            spec = spec with { Network = spec.Network with { Encryption = spec.Network.DefaultEncryption() } };
        if (spec.Name.Length > 0 && name.Length > 0 && spec.Name != name)
            binder.Faults.Add(new("name", $"The file is for cluster '{spec.Name}', the command for '{name}'."));
        var hasLines = yaml.AsSpan().TrimEnd().ContainsAny('\r', '\n') && !yaml.StartsWith(SpecWriter.Generated, StringComparison.Ordinal);
        return new(spec.Name.Length == 0 ? spec with { Name = name } : spec, binder.Written, binder.Faults)
        {
            Lines = hasLines ? binder.Lines : [],
        };
    }
}

/// <summary>A text as it was read. Fields whose paths are not in <c>Written</c> have the defaults of this release.</summary>
internal sealed partial record SpecDraft(ClusterSpec Spec, IReadOnlySet<string> Written, IReadOnlyList<ConfigurationFault> Faults)
{
    private const int MostFaults = 100;
    private const int LongestMessage = 600;

    /// <summary>By path. Empty for a text of one line, and for one that Masterplan has written.</summary>
    public Dictionary<string, int> Lines { get; init; } = [];

    /// <summary>Throws if there is a fault. A field that could not be read is reported once.</summary>
    public void Refuse(string name, IReadOnlyList<ConfigurationFault> ofText, IEnumerable<ConfigurationFault> ofRules)
    {
        var unread = ofText.Select(fault => fault.Path).ToHashSet(StringComparer.Ordinal);
        List<ConfigurationFault> all = [.. ofText, .. ofRules.Where(fault => !unread.Contains(fault.Path))];
        if (all.Count == 0)
            return;
        var faults = all.Take(MostFaults).Select(WithLine).ToList();
        if (all.Count > MostFaults)
            faults.Add(new("", $"{all.Count - MostFaults} more faults are not shown."));
        throw new ConfigurationException($"The spec of cluster '{Printable(name)}'", faults);
    }

    private ConfigurationFault WithLine(ConfigurationFault fault)
    {
        var place = Lines.TryGetValue(fault.Path, out var line) ? $" (line {line})" : "";
        return new(Printable(fault.Path), Printable(fault.Message) + place);
    }

    /// <summary>Messages quote the user's values, which may be long or have control characters.</summary>
    private static string Printable(string text)
    {
        if (text.Length > LongestMessage)
            text = $"{text[..(LongestMessage / 2)]}…{text[^(LongestMessage / 2)..]}";
        return Unprintable().Replace(text, found => found.Value == "\n" ? @"\n" : $@"\u{(int)found.Value[0]:x4}");
    }

    [GeneratedRegex(@"[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]")]
    private static partial Regex Unprintable();
}
