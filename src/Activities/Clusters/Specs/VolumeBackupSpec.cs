using System.ComponentModel;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record VolumeBackupSpec : SpecItem
{
    internal const string AllNamespaces = "*";

    [Description("The PVCs' namespace, or '*' for all. With labels, it may be left out.")]
    public string Namespace { get; init; } = "";

    [Description("Labels that a PVC must have, all of them.")]
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    [Description("A program and its arguments. It runs before the snapshot, in a pod that uses the PVC.")]
    [Multiline]
    public IReadOnlyList<string> Command { get; init; } = [];

    [Description("The container that runs the command. Empty takes the first that mounts the PVC.")]
    public string Container { get; init; } = "";

    public override string Identity()
    {
        var labels = Labels.Select(label => $"{label.Key}={label.Value}").Order(StringComparer.Ordinal);
        return string.Join(' ', labels.Prepend(Namespace)).Trim();
    }

    internal bool Matches(string space, JsonNode? labels) =>
        (Namespace is "" or AllNamespaces || Namespace == space)
        && Labels.All(label => (string?)labels?[label.Key] == label.Value);

    internal static IEnumerable<ConfigurationFault> FaultsOf(ClusterSpec spec)
    {
        var choosesClaims = spec.Backup.Volumes.Any(entry => entry.Identity() != AllNamespaces || entry.Command.Count > 0);
        if (choosesClaims && !spec.AddOns.Volumes)
            yield return new("backup.volumes", "Snapshots need addOns.volumes: true.");

        foreach (var (index, entry) in spec.Backup.Volumes.Index())
        {
            var path = $"backup.volumes[{index}]";
            foreach (var fault in entry.FaultsOfChoice().Concat(entry.FaultsOfCommand()))
                yield return fault with { Path = $"{path}.{fault.Path}" };
            if (spec.Backup.Volumes.Take(index).Any(entry.IsHiddenBy))
                yield return new(path, "An earlier entry matches all its PVCs. Move it up, or remove it.");
        }
    }

    private bool IsHiddenBy(VolumeBackupSpec earlier) =>
        earlier.Identity().Length > 0 && earlier.Matches(Namespace, JsonSerializer.SerializeToNode(Labels));

    private IEnumerable<ConfigurationFault> FaultsOfChoice()
    {
        if (Identity().Length == 0)
            yield return new("namespace", "Name a namespace, '*' for all, or labels.");
        if (Namespace is not ("" or AllNamespaces) && !HealthRules.Label().IsMatch(Namespace))
            yield return new("namespace", $"'{Namespace}' is neither a namespace's name nor '*'.");

        foreach (var (key, value) in Labels)
        {
            if (!NodeTaint.IsKey(key) || !NodeTaint.IsValue(value))
                yield return new("labels", $"Kubernetes does not take '{key}: {value}' as a label.");
        }
    }

    private IEnumerable<ConfigurationFault> FaultsOfCommand()
    {
        if (Command is [var program, ..] && (program.Length == 0 || program.Any(char.IsWhiteSpace)))
            yield return new("command", "No shell reads it. Write a list, as in [sh, -c, 'exit 0'].");
        if (Mentions("${secret:"))
            yield return new("command", "It takes no reference to a secret. Use the container's variables.");
        if (Mentions("fsfreeze") || Mentions("xfs_freeze"))
            yield return new("command", "Nothing would thaw the file system. A snapshot needs no freeze.");

        if (Container.Length > 0 && Command.Count == 0)
            yield return new("container", "It has no effect without a command.");
        else if (Container.Length > 0 && !HealthRules.Label().IsMatch(Container))
            yield return new("container", $"'{Container}' is not a container's name.");
    }

    private bool Mentions(string text) => Command.Any(word => word.Contains(text, StringComparison.Ordinal));
}
