using System.Reflection;
using System.Text.RegularExpressions;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>Reads flags, feature gates and sysctls: a mapping, or a list of name=value as on a command line.</summary>
internal sealed partial class SettingsReader(PropertyInfo member, string path, Action<string, SpecNode, string> refuse)
{
    private readonly Dictionary<string, string> _settings = new(StringComparer.Ordinal);

    private bool IsFlags => member.Name == nameof(ComponentSpec.Flags);

    public Dictionary<string, string> Read(SpecNode node)
    {
        foreach (var (key, value) in node.Merged(name => name))
            Add(key.Text, key, value);
        foreach (var item in node.Items.Where(item => !item.IsNull))
            AddItem(item);
        return _settings;
    }

    private void AddItem(SpecNode item)
    {
        var parts = Assignment().Match(item.Text);
        if (item.Kind != SpecNodeKind.Scalar || !parts.Success)
        {
            refuse(path, item, "Write each item as name=value, or use a mapping.");
            return;
        }

        // A flag without a value is a switch. In brackets, it may also be the rest of a value that a comma has split.
        var value = parts.Groups["value"];
        var isSwitch = IsFlags && !value.Success && item.Text.StartsWith('-');
        Add(parts.Groups["name"].Value, item, item with { Text = isSwitch ? "true" : value.Value, IsBare = !value.Success && !isSwitch });
    }

    private void Add(string written, SpecNode place, SpecNode value)
    {
        // Kubernetes reads an underscore in a flag's name as a dash.
        var name = IsFlags ? written.Trim(' ').TrimStart('-').Replace('_', '-') : written.Trim(' ');
        var entry = $"{path}['{name}']";
        if (value.IsNull)
            refuse(entry, place, "It has no value. Write one, or '' for an empty string. In brackets, a value with commas needs quotes.");
        else if (TextOf(value) is not { } text)
            refuse(entry, place, IsFlags ? "It takes one value, or a list of values." : "It takes one value.");
        else if (!_settings.TryAdd(name, text))
            refuse(entry, place, "It is written twice. Keep one.");
    }

    private string? TextOf(SpecNode value) => value.Kind switch
    {
        SpecNodeKind.Scalar when member.Name == nameof(ComponentSpec.FeatureGates) && SpecSpellings.Boolean(value.Text) is { } isOn =>
            isOn ? "true" : "false",
        SpecNodeKind.Scalar => value.Text,
        SpecNodeKind.List when IsFlags && value.Items.All(item => item is { Kind: SpecNodeKind.Scalar, IsNull: false }) =>
            string.Join(',', value.Items.Select(item => item.Text)),
        _ => null,
    };

    [GeneratedRegex(@"\A(?<name>[^=\s]+)((=| += *| +)(?<value>.*))?\z", RegexOptions.Singleline)]
    private static partial Regex Assignment();
}
