using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.Driver;

/// <summary>Changes the files and units of a node.</summary>
internal sealed class UnitChange(ClusterScope scope, INode node, NodeConfiguration desired)
{
    private List<string> UnitNames => [.. desired.Units.Select(unit => unit.Name)];

    public static Task<NodeArtifact> KubeletAsync(ClusterScope scope, KubernetesVersion version) =>
        NodeBinaries.ArtifactAsync(scope, NodeArtifacts.KubeletUrl(version), KubeletPath(version));

    public static string KubeletPath(KubernetesVersion version) => $"{NodePaths.Downloads}/kubelet-{version}";

    /// <summary>Changes files and units, but no static pod.</summary>
    public async Task WriteAsync(NodeChanges changes)
    {
        changes = await new HaproxyChange(scope, node, desired).ReloadAsync(changes);
        if (changes.HasInventory)
            await SettingsInventory.BeginAsync(scope, node, desired);

        // A mark on the node says that a restart is due, so that an interrupted attempt does not lose it.
        var marks = changes.Units.Select(unit => unit.RestartDue).ToList();
        var changesUnits = marks.Count > 0;
        if (changesUnits)
            await node.UploadAsync(marks, scope.CancellationToken);

        await UploadAsync(changes);
        if (changesUnits)
            await ReloadSystemdAsync();

        await EnableUnitsAsync();
        await RestartChangedAndStoppedAsync(changes);
        if (changesUnits)
            await node.DeleteAsync([.. marks.Select(mark => mark.Path)], scope.CancellationToken);

        var stray = await node.StrayPathsAsync(desired, scope.CancellationToken);
        await scope.RemoveAsync(node, stray);
    }

    /// <summary>For a plan that assumes the node's state, and cannot ask for its units.</summary>
    public async Task ListAsync(NodeChanges changes)
    {
        await UploadAsync(changes);
        await scope.RestartAsync(node, [.. changes.Units.Select(unit => unit.Name)]);
    }

    /// <summary>A missing or damaged download is repeated before it replaces the working kubelet.</summary>
    public async Task ReplaceKubeletAsync(KubernetesVersion version)
    {
        const string Installed = $"{NodePaths.Binaries}/kubelet";
        var prepared = await KubeletAsync(scope, version);
        await NodeBinaries.FetchAsync(scope, node, prepared);
        await scope.ChangeAsync(
            [Change.Of(Verbs.Write, Subjects.File, Installed, node.Name)],
            () => node.MustRunAsync(scope.CancellationToken, "mv", "-T", prepared.Path, Installed));

        var kubelet = desired.Units.Single(unit => unit.Name == NodeUnits.Kubelet);
        var found = await node.InspectAsync([.. desired.AllFiles.Select(file => file.Path)], scope.CancellationToken);
        var changes = NodeChanges.Compare(desired with { Units = [kubelet] }, found);
        changes = await new HaproxyChange(scope, node, desired).ReloadAsync(changes);
        await UploadAsync(changes);
        await ReloadSystemdAsync();

        var restart = new NodeCommand("systemctl", "restart", NodeUnits.Kubelet) { Limit = NodeLimits.Restart };
        await scope.ChangeAsync(
            [Change.Of(Verbs.Restart, Subjects.Unit, NodeUnits.Kubelet, node.Name)],
            () => node.MustRunAsync(restart, scope.CancellationToken));
        await scope.RememberAsync(node.Name, row => row.Version = version.ToString());
    }

    private Task UploadAsync(NodeChanges changes) =>
        scope.UploadAsync(node, [.. changes.Files, .. changes.Units.Select(unit => unit.File)]);

    private async Task ReloadSystemdAsync() => await node.MustRunAsync(scope.CancellationToken, "systemctl", "daemon-reload");

    private async Task EnableUnitsAsync()
    {
        var disabled = await node.DisabledAsync(UnitNames, scope.CancellationToken);
        if (disabled.Count > 0)
            await node.MustRunAsync(scope.CancellationToken, ["systemctl", "enable", "--no-reload", .. disabled]);
    }

    private async Task RestartChangedAndStoppedAsync(NodeChanges changes)
    {
        var all = UnitNames;
        var due = changes.Units.Select(unit => unit.Name).ToHashSet();
        if (due.Count < all.Count)
            due.UnionWith(await node.StoppedAsync(all, scope.CancellationToken));

        await scope.RestartAsync(node, [.. due.OrderBy(all.IndexOf)]);
    }
}
