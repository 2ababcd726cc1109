using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Nodes.Settings;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

/// <summary>
/// Checks the nodes' settings against the programs of an upgrade.
/// The first master downloads those that have settings.
/// </summary>
internal sealed class SettingsReview(
    ResourceLedger ledger, ClusterSecrets secrets, INodeConnector connector, ArtifactPins pins)
{
    public async Task AddToAsync(
        UpgradeReport report, ClusterPlan plan, string target, CancellationToken cancellationToken)
    {
        var accepted = secrets.AcceptedSettings(plan.Name);
        if (report.VersionFaults.Count > 0 || !KubernetesVersion.TryParse(target, out var version))
            return;

        if (accepted.Behind(plan) is [var behind, ..])
        {
            report.Warnings.Add(
                $"Node '{behind.Name}' lacks the settings of the spec, "
                + "and the upgrade keeps those that it has. "
                + $"`masterplan bootstrap {plan.Name}` applies them.");
        }

        var resources = await ledger.ListAsync(plan.Name, cancellationToken);
        var masters = NodeTarget.MastersOf(plan, resources, secrets);
        if (accepted.Versions.Count == 0 || masters.Count == 0)
            return;

        try
        {
            await using var node = await connector.OpenAnyAsync(masters, cancellationToken);
            var check = new SettingsCheck(node, version, cancellationToken);
            foreach (var (program, path, own) in Components(plan, accepted))
                await check.ComponentAsync(program, path, own);

            foreach (var (path, configuration) in KubeletConfigurations(plan, accepted))
            {
                var kubelet = await FetchKubeletAsync(node, plan, version, cancellationToken);
                await check.KubeletAsync(kubelet, path, configuration);
            }

            report.VersionFaults.AddRange(check.Refusals.Distinct());
            report.Warnings.AddRange(check.Warnings.Distinct());
        }
        catch (Exception exception) when (Transience.IsTransient(exception))
        {
            report.Obstacles.Add($"The settings could not be checked against {version}: {exception.Message}");
        }
    }

    private static IEnumerable<(string Program, string Path, ComponentSpec Own)> Components(
        ClusterPlan plan, AcceptedSettings accepted) =>
        plan.AllNodes
            .Select(accepted.Of)
            .SelectMany(SettingsCheck.Components)
            .DistinctBy(component => (component.Program, JsonSerializer.Serialize(component.Own)));

    /// <summary>A pool without nodes has its settings too.</summary>
    private static IEnumerable<(string Path, string Configuration)> KubeletConfigurations(
        ClusterPlan plan, AcceptedSettings accepted) =>
        from pool in plan.Spec.Pools()
        let nodes = plan.AllNodes.Where(node => node.PoolName == pool.Name)
        let inUse = nodes.Select(accepted.Of).DefaultIfEmpty(accepted.OfPool(pool.Name))
        from settings in inUse.DistinctBy(settings => settings.Kubelet)
        where settings.Kubelet != SpecTree.Empty
        let role = pool.Pool is WorkersSpec ? NodeRole.Worker : NodeRole.Master
        let example = new PlannedNode("", role, 1, pool.Name, pool.Pool, null)
        select ($"{pool.Path}.kubelet", KubeletFiles.Configuration(plan.Spec, example, settings));

    private async Task<string> FetchKubeletAsync(
        INode node, ClusterPlan plan, KubernetesVersion version, CancellationToken token)
    {
        var url = NodeArtifacts.KubeletUrl(version);
        var checksum = await pins.ResolveAsync(plan, url, token);
        var download = NodeArtifacts.Download(plan.Spec, url);
        var artifact = new NodeArtifact(download, checksum, UnitChange.KubeletPath(version))
        {
            Login = secrets.MirrorLogin(plan),
        };

        await node.FetchAsync(artifact, token);
        return artifact.Path;
    }
}
