using Masterplan.Operations.Clusters.Backups;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Setup;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// The host's machine is lost.
/// A new one, with only the recovery code and the bucket, must manage the cluster as it is.
/// </summary>
internal static class Takeover
{
    public static async Task CheckAsync(Scene scene, Pacer pacer, Plans plans)
    {
        if (scene.Internet.Bucket is not { } bucket)
            return;
        if (!await SucceedsAsync(scene, pacer, $"backup {scene.Name}"))
            return;

        // The new host has no record of what earlier runs have changed.
        await plans.CheckAsync();
        await WayOut.CheckFileAsync(scene);
        if (scene.History.Seed % 2 == 1)
            await WayOut.ForgetAsync(scene);

        var machines = scene.World.Nodes().Select(node => node.Id).ToList();
        await scene.Host.MoveWithRecoveryCodeAsync();
        scene.Story.Add("takeover", "The host's machine is lost. A new one has only the recovery code.");
        if (!await SucceedsAsync(scene, pacer, $"backup {scene.Name} --fetch {bucket}")
            || !await SucceedsAsync(scene, pacer, $"bootstrap {scene.Name}"))
            return;
        if (!scene.World.Nodes().Select(node => node.Id).SequenceEqual(machines))
            scene.Break(Promise.Takeover, "The new host has changed the cluster's machines.");
        else if (Differences.FromSpec(scene).FirstOrDefault() is { } difference)
            scene.Break(Promise.Takeover, $"After the new host's bootstrap, {difference}.");
    }

    /// <summary>A sound cluster is not enough: the host must see it so.</summary>
    public static async Task<string?> FindUnfinishedAsync(Scene scene)
    {
        if (!scene.Host.IsRunning || await scene.Terminal.StatusAsync() is not { } status)
            return "the host does not know the cluster";

        var open = status.Conditions.FirstOrDefault(one => one is { Key: LostRuns.Key } or { Part: "workflow" });
        if (open is not null)
            return $"the status says: {Story.FirstSentence(open.Cause)}";

        return status.Health == HealthVerdict.Healthy ? null : $"the status is {status.Health}";
    }

    public static async Task<bool> SucceedsAsync(Scene scene, Pacer pacer, string command)
    {
        var typed = await scene.Terminal.TypeAsync(command);
        scene.Story.Add("takeover", $"The operator runs {typed}.");
        await pacer.FinishWorkAsync();
        if (typed.ExitCode != ExitCodes.Success)
            scene.Break(Promise.Takeover, $"{typed.Shown} was refused: {typed.Refusal}.");
        else if (typed.Run is { } run && !scene.Runs.HasSucceeded(run))
            scene.Break(Promise.Takeover, $"The run of {typed} did not succeed.");
        return scene.Violation is null;
    }
}
