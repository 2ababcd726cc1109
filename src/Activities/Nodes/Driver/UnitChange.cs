using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;

namespace Masterplan.Activities.Driver;

/// <summary>Changes the files and units of a node.</summary>
internal sealed class UnitChange(ClusterScope scope, INode node, NodeConfiguration desired)
{
    public static Task<NodeArtifact> KubeletAsync(ClusterScope scope, KubernetesVersion version) =>
        NodeBinaries.ArtifactAsync(scope, NodeArtifacts.KubeletUrl(version), KubeletPath(version));

    public static string KubeletPath(KubernetesVersion version) => $"{NodePaths.Downloads}/kubelet-{version}";

    /// <summary>Changes files and units, but no static pod.</summary>
    public async Task WriteAsync(NodeChanges changes)
    {
        changes = await new HaproxyChange(scope, node, desired).ReloadAsync(changes);
        if (changes.HasInventory)
            await SettingsInventory.BeginAsync(scope, node, desired);

        var units = changes.Units.Select(unit => unit.File).ToList();
        if (units.Count > 0)
            await node.UploadAsync(
                [.. changes.Units.Select(unit => unit.RestartDue)], scope.CancellationToken);
        await scope.UploadAsync(node, [.. changes.Files, .. units]);
        if (units.Count > 0)
            await node.MustRunAsync(scope.CancellationToken, "systemctl", "daemon-reload");

        var names = desired.Units.Select(unit => unit.Name).ToList();
        var disabled = await node.DisabledAsync(names, scope.CancellationToken);
        if (disabled.Count > 0)
            await node.MustRunAsync(
                scope.CancellationToken, ["systemctl", "enable", "--no-reload", .. disabled]);

        var stopped = units.Count < names.Count
            ? await node.StoppedAsync(names, scope.CancellationToken)
            : [];
        var toRestart = changes.Units.Select(unit => unit.Name).Union(stopped).OrderBy(names.IndexOf);
        await scope.RestartAsync(node, [.. toRestart]);
        if (units.Count > 0)
            await node.DeleteAsync(
                [.. changes.Units.Select(unit => unit.RestartDue.Path)], scope.CancellationToken);

        var stray = await node.StrayPathsAsync(desired, scope.CancellationToken);
        await scope.RemoveAsync(node, stray);
    }

    /// <summary>For a plan that assumes the node's state, and cannot ask for its units.</summary>
    public async Task ListAsync(NodeChanges changes)
    {
        await scope.UploadAsync(node, [.. changes.Files, .. changes.Units.Select(unit => unit.File)]);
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
        await scope.UploadAsync(node, [.. changes.Files, .. changes.Units.Select(unit => unit.File)]);
        await node.MustRunAsync(scope.CancellationToken, "systemctl", "daemon-reload");

        var restart = new NodeCommand("systemctl", "restart", NodeUnits.Kubelet) { Limit = NodeLimits.Restart };
        await scope.ChangeAsync(
            [Change.Of(Verbs.Restart, Subjects.Unit, NodeUnits.Kubelet, node.Name)],
            () => node.MustRunAsync(restart, scope.CancellationToken));
        await scope.RememberAsync(node.Name, row => row.Version = version.ToString());
    }
}
