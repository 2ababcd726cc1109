using System.ComponentModel;

namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The user's own settings of a component that runs as a static pod.</summary>
internal sealed record ComponentSpec
{
    [Description("More flags, as in event-ttl: 2h. Flags that Masterplan owns are refused.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    [Setting]
    public IReadOnlyDictionary<string, string> Flags { get; init; } = new Dictionary<string, string>();

    [Description("Feature gates, each true or false.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    [Setting]
    public IReadOnlyDictionary<string, string> FeatureGates { get; init; } = new Dictionary<string, string>();

    [Description("Files that the flags name. They are written to the nodes, and mounted into the component's pod at the same path.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<FileSpec> Files { get; init; } = [];

    public bool IsEmpty() => Flags.Count + FeatureGates.Count + Files.Count == 0;
}

internal sealed record FileSpec : SpecItem
{
    [Description("The absolute path, below /etc, /opt, /srv or /var.")]
    public string Path { get; init; } = "";

    [Description("The file's text. Only admins read it in the spec.")]
    [Multiline]
    public string Content { get; init; } = "";

    [Description("The permissions in octal. The owner is root.")]
    public string Mode { get; init; } = "0644";

    public override string Identity() => Path;
}

/// <summary>A map of names and values for another program. Its values may contain commas, and none is left out for being empty.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SettingAttribute : Attribute;
