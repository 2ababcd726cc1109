using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

internal static class BucketEvents
{
    public static IReadOnlyList<EventKind> All { get; } =
    [
        new("bucket-litter", Litter) { IsOutside = true },
        new("bucket-locked", Lock) { IsOutside = true },
        new("bucket-wiped", WipeAsync) { IsOutside = true, NeedsHost = true, Moment = PlannedEvent.Before },
    ];

    private static string? Litter(Scene scene, Random random)
    {
        if (scene.Internet.Bucket is null)
            return null;

        var copies = scene.Internet.Copies;
        copies.AddForeign($"{copies.Folder}notes.txt");
        copies.AddForeign($"{copies.Folder}{scene.Now:yyyyMMdd-HHmmss}-zzzz/manifest");
        return "A stray file and a backup of another key ring appear in the bucket.";
    }

    private static string? Lock(Scene scene, Random random)
    {
        if (scene.Internet.Bucket is null)
            return null;

        var bucket = scene.Internet.Copies.Bucket;
        (bucket.KeepsVersions, bucket.Denied) = (true, BucketRights.Delete);
        return "The bucket keeps versions from now on, and its key may delete nothing.";
    }

    private static async Task<string?> WipeAsync(Scene scene, Random random)
    {
        var (internet, copies) = (scene.Internet, scene.Internet.Copies);
        if (!internet.HasWorkingBucket || internet.IsCloudAway || internet.LastCopy is null)
            return null;
        if (scene.IsEnding || scene.Runs.Active.Count > 0)
            return null;

        copies.Bucket.KeepsVersions = true;
        foreach (var path in copies.OwnPaths)
        {
            if (random.Chance(0.5))
                copies.AddForeign(path);
            else
                copies.Hide(path);
        }

        var typed = await scene.Terminal.TypeAsync($"backup {scene.Name} --fetch {internet.Bucket}");
        if (typed.ExitCode != ExitCodes.Success)
            scene.Break(Promise.Takeover, $"{typed.Shown} found no old version: {typed.Refusal}.");

        return $"Every copy in the versioned bucket is deleted or overwritten. The operator runs {typed}.";
    }
}
