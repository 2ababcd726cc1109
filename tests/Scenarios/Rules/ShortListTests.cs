using Masterplan.Activities.Backups;
using Masterplan.Activities.Etcd.Backups;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Meetings;
using Masterplan.Scenarios.WorstDay;
using Masterplan.Simulator.Actors;

namespace Masterplan.Scenarios.Rules;

/// <summary>Absence from a list proves nothing. Each list of the cloud stays empty during the whole command.</summary>
public sealed class ShortListTests
{
    private const string Fields = Desk.WithVolumes + "\nbackup: {volumes: [{namespace: shop}]}";

    public static TheoryData<string> Lists => [.. ShortLists.OfCloud];

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Lists))]
    public async Task A_backup_keeps_the_volume_of_a_deleted_claim(string list)
    {
        await using var stage = new Stage();
        var volume = await WithDeletedClaimAsync(stage);

        (await WithEmptyListAsync(stage, list, "backup demo")).ShouldSucceed();

        (await Applications.ReadAsync(stage, $"pv {volume}", "spec.persistentVolumeReclaimPolicy")).ShouldBe("Retain");
    }

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Lists))]
    public async Task An_undelete_binds_the_newest_data(string list)
    {
        await using var stage = new Stage();
        var volume = await WithDeletedClaimAsync(stage);

        var undelete = await WithEmptyListAsync(stage, list, "undelete demo --namespace shop");

        // No run changes anything while it cannot see the marks of its records' generation.
        if (list == "anti-affinity-group")
            undelete = await stage.RunAsync("runs", "retry", undelete.ShouldExitWith(3).Run);
        undelete.ShouldSucceed();
        (await Applications.ReadAsync(stage, "pvc data-database-0 -n shop", "spec.volumeName")).ShouldBe(volume);
    }

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Lists))]
    public async Task No_plan_or_status_calls_something_deleted(string list)
    {
        await using var stage = new Stage();
        await WithDatabaseAsync(stage);

        foreach (var command in (string[])["status demo", "restore demo --dry-run", "recover demo --dry-run", "undelete demo --namespace shop --revert-claim data-database-0 --dry-run"])
        {
            var ended = await WithEmptyListAsync(stage, list, command);
            ended.ExitCode.ShouldNotBe(1, $"{ended}");
            $"{ended.Output} {ended.Errors}".ShouldNotMatch("(instance|volume|snapshot)[^.\"]* (is|was) deleted\\.|has no snapshot|no longer has its snapshot", command);
        }
    }

    [Theory]
    [Trait("Length", "long")]
    [MemberData(nameof(Lists))]
    public async Task A_teardown_leaves_nothing_that_one_list_has_lacked(string list)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(more: Desk.WithVolumes));
        var hasLacked = false;
        var lastDeleted = "";
        stage.Network.Substitute = request =>
        {
            if (request.Method == HttpMethod.Delete)
                lastDeleted = request.RequestUri!.Segments[^2].TrimEnd('/');
            if (hasLacked || ShortLists.KindOf(request) != list || lastDeleted != DeletedBefore(list))
                return null;

            hasLacked = true;
            return ShortLists.Empty(request);
        };

        await stage.SucceedAsync("teardown demo");

        await stage.ShouldBeEmptyAsync();
    }

    [Theory]
    [Trait("Length", "long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_fetch_finds_its_copy_after_a_short_list_of_the_bucket(bool namesBackup)
    {
        await using var stage = new Stage();
        var server = stage.Listen(new MemoryBucket().HandleAsync);
        (stage.Environment[BucketKey.IdSetting], stage.Environment[BucketKey.SecretSetting]) = (BucketServer.Key, BucketServer.Secret);
        await stage.BootstrapAsync();
        (await stage.ApplyAsync(workers: 1, $"backup: {{bucket: backups, endpoint: '{server}'}}")).ShouldSucceed();
        var backup = await stage.BackUpAsync();
        Array.ForEach(Directory.GetFiles(stage.Data, "masterplan.db*"), File.Delete);
        var shortOnes = namesBackup ? int.MaxValue : 1;
        stage.Network.Substitute = request => ShortLists.KindOf(request) == ShortLists.Bucket && shortOnes-- > 0 ? ShortLists.Empty(request) : null;

        var fetched = await stage.SucceedAsync($"backup demo --fetch {server}/backups/rehearsal --backup {(namesBackup ? backup : EtcdBackups.Latest)}");

        fetched.Summary["backup"].ShouldBe(backup);
    }

    private static string DeletedBefore(string list) => list switch
    {
        "security-group" => "elastic-ip",
        "anti-affinity-group" => "security-group",
        "template" => "ssh-key",
        "api-key" or "iam-role" => "template",
        _ => "instance",
    };

    private static async Task<Ended> WithEmptyListAsync(Stage stage, string list, string command)
    {
        stage.Network.Substitute = request => ShortLists.KindOf(request) == list ? ShortLists.Empty(request) : null;
        var ended = await stage.RunAsync(command.Split(' '));
        stage.Network.Substitute = _ => null;
        return ended;
    }

    private static async Task WithDatabaseAsync(Stage stage)
    {
        await stage.BootstrapAsync(stage.Spec(more: Fields));
        await stage.StartDatabaseAsync();
        await stage.BackUpAsync();
    }

    /// <summary>Returns the name of the claim's PersistentVolume.</summary>
    private static async Task<string> WithDeletedClaimAsync(Stage stage)
    {
        await WithDatabaseAsync(stage);
        await stage.InjectAsync(FaultNames.SnapshotsCascade);
        var volume = await Applications.ReadAsync(stage, "pvc data-database-0 -n shop", "spec.volumeName");
        await stage.KubectlSucceedsAsync("delete namespace shop");
        await stage.KubectlSucceedsAsync($"wait --for=jsonpath={{.status.phase}}=Released pv/{volume}");
        return volume;
    }
}
