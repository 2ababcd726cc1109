using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;

namespace Masterplan.Scenarios.WorstDay;

/// <summary>No rotation drops a key while its successor is only on Masterplan's host.</summary>
[Trait("Length", "long")]
public sealed class RotationBucketTests
{
    [Theory]
    [InlineData("rotate demo", "rotate demo --complete")]
    [InlineData("status demo", "certificates demo --rotate-encryption-key")]
    public async Task Old_keys_stay_until_the_bucket_has_the_new_ones(string before, string dropping)
    {
        await using var stage = await WithBucketDownAsync();
        await stage.RunAsync(before.Split(' '));
        var master = await stage.MachineAsync("demo-master-1");
        var old = master.Disk.ReadText("/etc/kubernetes/encryption.yaml")!.Split('\n').Where(line => line.Contains("secret:")).ToList();

        var waiting = (await stage.RunAsync(dropping.Split(' '))).ShouldExitWith(3);

        waiting.Incidents.ShouldHaveSingleItem().ShouldContain("The old keys stay");
        waiting.Output.ShouldContain("Check that the bucket exists");
        old.ShouldAllBe(key => master.Disk.ReadText("/etc/kubernetes/encryption.yaml")!.Contains(key));
        stage.FailRequests(_ => false);
        (await stage.RunAsync("runs", "retry", waiting.Run)).ShouldSucceed();
        old.ShouldContain(key => !master.Disk.ReadText("/etc/kubernetes/encryption.yaml")!.Contains(key));
    }

    [Fact]
    public async Task Stolen_keys_are_dropped_without_the_bucket()
    {
        await using var stage = await WithBucketDownAsync();

        var run = await stage.RunAsync("rotate", "demo", "--leak", "demo-worker-1", "--yes");

        (await stage.StatusOfAsync(run.Run)).ShouldBe("succeeded", $"{run}");
    }

    private static async Task<Stage> WithBucketDownAsync()
    {
        var stage = new Stage();
        var bucket = new BucketServer(stage);
        (stage.Environment["MASTERPLAN_BUCKET_KEY"], stage.Environment["MASTERPLAN_BUCKET_SECRET"]) = (BucketServer.Key, BucketServer.Secret);
        await stage.BootstrapAsync();
        (await stage.ApplyAsync(workers: 1, $"backup: {{bucket: {BucketServer.Bucket}, endpoint: '{bucket.Address}'}}")).ShouldSucceed();
        stage.FailRequests(request => request.RequestUri!.Port == new Uri(bucket.Address).Port);
        return stage;
    }
}
