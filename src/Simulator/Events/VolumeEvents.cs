using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Faults;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Events;

/// <summary>A team adds its database to the backups, and later needs them.</summary>
internal static class VolumeEvents
{
    /// <summary>What Exoscale may do if a volume with snapshots is deleted. Without a fault, it refuses.</summary>
    private static readonly string?[] Answers = [null, FaultNames.SnapshotsCascade, FaultNames.SnapshotsSurvive];

    public static EventKind DataLost { get; } = new("data-lost", HappenAsync)
    {
        Steps = 2,
        NeedsHost = true,
        HappensTwice = true,
        Related = ["cancel", "host-killed", "cloud-away", "storage-quota"],
    };

    private static async Task<string?> HappenAsync(Scene scene, Random random)
    {
        if (!scene.Plan.Spec.AddOns.Volumes || scene.Runs.Has(WorkflowIds.Undelete))
            return null;

        var isNew = scene.Database.Install();
        if (isNew || !scene.Database.IsCovered)
            return await CoverAsync(scene);

        var before = scene.Database.Snapshots;
        var backup = await scene.Terminal.TypeAsync($"backup {scene.Name}");
        await Task.Delay(TimeSpan.FromMinutes(1), scene.Clock);
        var accident = scene.Database.Snapshots.Except(before).Any() ? await DamageAsync(scene, random) : "";
        return $"A team runs {backup} before a migration.{accident}";
    }

    private static async Task<string> CoverAsync(Scene scene)
    {
        if (Answers[scene.History.Seed % Answers.Length] is { } answer)
            scene.World.World.Faults.Set(answer, isOn: true);

        var spec = scene.Plan.Spec;
        var entry = new VolumeBackupSpec { Namespace = DatabaseTeam.Space, Command = ["sleep", "2"] };
        if (!scene.Database.IsCovered)
            spec = spec with { Backup = spec.Backup with { Volumes = [.. spec.Backup.Volumes, entry] } };

        return $"A team adds its database to the backups, and runs {await scene.Terminal.ApplyAsync(spec)}.";
    }

    private static async Task<string> DamageAsync(Scene scene, Random random)
    {
        var volume = scene.Database.Volume!.Value;
        if (!await scene.Portal.TryAsync(api =>
            api.BlockStorage.CreateSnapshotAsync(volume, DatabaseTeam.OwnSnapshot)))
            return "";

        scene.Database.DamagedVolume = volume;
        var undelete = $"undelete {scene.Name} --namespace {DatabaseTeam.Space}";
        if (random.Chance(0.5) && scene.Workloads.Delete("namespaces", DatabaseTeam.Space))
            return $" It deletes its namespace by mistake, and runs {await scene.Terminal.TypeAsync(undelete)}.";

        var revert = await scene.Terminal.TypeAsync($"{undelete} --revert-claim {DatabaseTeam.Claim}");
        return $" It drops a table by mistake, and runs {revert}.";
    }
}
