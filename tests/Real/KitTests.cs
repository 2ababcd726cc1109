using Masterplan.Real.Harness;

namespace Masterplan.Real;

/// <summary>The main job once more, with the three templates that are drawn with the six activities.</summary>
[Trait("Length", "long")]
public sealed class KitTests(RealCluster cluster) : RealTests(cluster)
{
    [RealFact]
    public async Task Templates_build_grow_and_upgrade_a_cluster_without_a_lost_request()
    {
        await Cluster.BuildWithTemplatesAsync(workers: 1, "build-small-cluster", "add-one-worker", "upgrade-node-by-node");
        await Cluster.ShouldHaveNodesAsync(workers: 1, Lab.OldVersion);

        await Lab.RunAsync("run", "Add one worker", Name);
        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.OldVersion);
        await Cluster.ShouldHaveServedAsync();

        await TroubledUpgrade.RunAsync(Lab, "UpgradeWorker", "run", "Upgrade node by node", Name, "--input", $"Version={Lab.NewVersion}");
        await Cluster.ShouldHaveNodesAsync(workers: 2, Lab.NewVersion);
        await Cluster.ShouldHaveServedAsync();

        (await Lab.PrintAsync("status", Name)).ShouldContain("is healthy");
    }
}
