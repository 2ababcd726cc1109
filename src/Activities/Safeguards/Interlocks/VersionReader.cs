using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Safeguards.Interlocks;

/// <summary>Reads the versions of a cluster's programs from its records, which a plan changes as a run would.</summary>
internal sealed class VersionReader(ClusterScope scope)
{
    public async Task<List<RunningProgram>> ReadAsync()
    {
        var upgrade = scope.FindUpgrade();
        var roles = scope.Plan.AllNodes.ToDictionary(node => node.Name, node => node.Role);
        var programs = new List<RunningProgram>();
        foreach (var row in await scope.NodesAsync())
        {
            if (row.ConfiguredAt is null || !roles.TryGetValue(row.Name, out var role))
                continue;

            var version = await scope.VersionAsync(row);
            programs.Add(new(row.Name, RunningProgram.Kubelet, version));
            programs.Add(new(row.Name, StaticPods.KubeProxy, version));
            if (role == NodeRole.Worker)
                continue;

            programs.Add(new(row.Name, StaticPods.Etcd, version));
            foreach (var program in StaticPods.ControlPlane)
                programs.Add(new(row.Name, program, ServedBy(upgrade, row.Name, program, version)));
        }

        return programs;
    }

    public async Task<bool> RunsAsync(RunningProgram program)
    {
        if (scope.IsAssumed(program.Node))
            return true;

        if (program.IsApiServer)
        {
            var hasMachine = await scope.FindInstanceAsync(program.Node) is { SshAddress: not null };
            return hasMachine && await (await scope.ApiServerAsync(program.Node)).IsReadyAsync(scope.CancellationToken);
        }

        var api = await scope.FindApiServerAsync();
        var node = api is null ? null : await api.NodeAsync(program.Node, scope.CancellationToken);
        return node?.IsReady() == true;
    }

    private static KubernetesVersion ServedBy(UpgradeRecord? upgrade, string master, string program, KubernetesVersion ofNode)
    {
        if (upgrade is null)
            return ofNode;

        var build = upgrade.BuildOf(master, program, ofNode);
        return build.EmulatedMinor is null ? KubernetesVersion.Parse(build.Version) : upgrade.Lower;
    }
}
