using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.WireGuard;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Nodes.Settings;

/// <summary>Compares a node with its plan. It first restores the binaries and keys without which the comparison would be wrong.</summary>
internal static class NodeComparison
{
    public static async Task<(NodeConfiguration Desired, NodeChanges Changes)> CompareAsync(
        ClusterScope scope, INode node)
    {
        var desired = await scope.ConfigurationAsync(node.Name);
        string[] paths = [.. desired.Paths, SettingsInventory.Path, SettingsFiles.BaseSysctls, TunnelFiles.SettingsPath];
        var facts = await node.InspectAsync(paths, scope.CancellationToken);
        var found = facts.ToDictionary();
        await SharedKeys.RefuseWrongRecordsAsync(scope, node.Name, desired, found);

        if (desired.AllFiles.Any(file => HasOtherContent(file, found)))
        {
            await OutdatedRecords.RefuseOldTrustAsync(scope, node.Name, found);
            await OutdatedRecords.AdoptKeysAsync(scope, node);
            await OutdatedRecords.AdoptVersionAsync(scope, node);
            desired = await scope.ConfigurationAsync(node.Name);
        }

        var isInService = (await scope.NodeAsync(node.Name)).ConfiguredAt is not null
            && !scope.IsAssumed(node.Name);
        foreach (var mark in await NodeBinaries.UpdateAsync(scope, node, desired))
            found[mark.Path] = mark.Fact;

        if (isInService)
            await KeyRepair.PrepareAsync(scope, node, desired, found);

        var changes = NodeChanges.Compare(desired, found);
        if (isInService)
        {
            await RestoreFirstBootAsync(scope, node, found);
            await LiveSysctls.RestoreAsync(scope, node, desired, changes);
        }

        return (desired, changes);
    }

    /// <summary>Ignition runs only once, so no reboot brings its files back.</summary>
    private static async Task RestoreFirstBootAsync(
        ClusterScope scope, INode node, Dictionary<string, FileFact> found)
    {
        var sysctls = TextFile.Readable(SettingsFiles.BaseSysctls, SettingsFiles.BaseSysctlsText);
        if (found.GetValueOrDefault(sysctls.Path)?.Sha256 != sysctls.Fact.Sha256)
            await scope.UploadAsync(node, [sysctls]);

        await NodeBinaries.RestoreMissingAsync(scope, node);
    }

    private static bool HasOtherContent(NodeFile file, Dictionary<string, FileFact> found) =>
        found.TryGetValue(file.Path, out var fact) && fact.Sha256 != file.Fact.Sha256;
}
