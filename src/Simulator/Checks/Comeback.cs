using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Checks;

/// <summary>The teardown was a mistake. The bucket must bring the data back.</summary>
internal static class Comeback
{
    /// <summary>
    /// True if a cluster may exist again. That takes long, so only every eighth history tries each way.
    /// </summary>
    public static async Task<bool> CheckAsync(Scene scene, Pacer pacer, DateTimeOffset backedUp)
    {
        if (scene.Internet.Bucket is not { } bucket || scene.History.Seed % 8 < 6)
            return false;

        if (scene.Workloads.Writes.Find(write => write.At < backedUp).Name is not { } written)
            return false;

        // A fetch during the teardown may have brought the records back.
        if (await scene.Host.FindPlanAsync() is not null)
            return false;

        // The secrets of applications have ended with the cluster.
        var (name, bare) = (scene.Name, scene.History.Spec with { Manifests = [], Charts = [] });
        string[] commands = scene.History.Seed % 8 == 6
            ? [$"backup {name} --fetch {bucket}", $"restore {name}"]
            :
            [
                $"bootstrap {name} --spec {scene.Terminal.Write(bare, "new.yaml")}",
                $"undelete {name} --namespace {Workloads.Space} --object configmap/{written} --bucket {bucket}",
            ];
        foreach (var command in commands)
        {
            if (!await Takeover.SucceedsAsync(scene, pacer, command))
                return true;
        }

        if (scene.Workloads.Find("configmaps", written) is null)
            scene.Break(Promise.Takeover, $"The ConfigMap '{written}' has not returned after the teardown.");

        return true;
    }
}
