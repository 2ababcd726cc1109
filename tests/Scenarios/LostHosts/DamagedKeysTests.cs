using System.Text;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;

namespace Masterplan.Scenarios.LostHosts;

public sealed class DamagedKeysTests
{
    private const string Master = "demo-master-1";
    private const string AccountKey = "/etc/kubernetes/pki/sa.key";

    /// <summary>Each letter is a key, and spaces separate the masters.</summary>
    [Theory]
    [InlineData("a", "a a a", null)]
    [InlineData("a", "x a a", null)]
    [InlineData("a", "xa a", null)]
    [InlineData("a", "x y a", null)]
    [InlineData("a", "b", "b")]
    [InlineData("a", "ba ab ab", "ba")]
    [InlineData("a", "x b b", "b")]
    public void A_key_is_newer_only_if_no_master_is_alone_with_it(string stored, string masters, string? adopted)
    {
        var newer = OutdatedRecords.FindNewer(KeysOf(stored), [.. masters.Split(' ').Select(KeysOf)]);

        (newer is null ? null : string.Concat(newer.Select(key => key.Secret))).ShouldBe(adopted);

        static List<EncryptionKey> KeysOf(string letters) =>
            [.. letters.Select(letter => new EncryptionKey("key1", $"{letter}"))];
    }

    [Fact]
    public Task A_damaged_encryption_key_is_found_and_repaired_and_not_adopted() =>
        ShouldRepairAsync([ControlPlaneFiles.Encryption], "kube-apiserver");

    [Fact]
    [Trait("Length", "long")]
    public Task Every_kind_of_key_is_found_and_repaired() => ShouldRepairAsync(
        SharedKeys.Paths, "kube-apiserver", "kube-controller-manager", "kubernetes-etcd", "infra-etcd", "flanneld");

    [Fact]
    [Trait("Length", "long")]
    public async Task The_manifest_of_an_only_master_proves_the_records_right()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await DamageAsync(stage, AccountKey);

        var status = await stage.SucceedAsync("status demo");

        status.Summary["health"].ShouldBe("degraded");
        status.Summary["advice"].ShouldContain(AccountKey);
        (await stage.SucceedAsync("bootstrap demo")).Summary["warnings"].ShouldContain("damaged keys");

        await stage.ShouldHaveNothingToDoAsync();
    }

    private static async Task ShouldRepairAsync(IReadOnlyList<string> paths, params string[] restarted)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        var disk = (await stage.MachineAsync(Master)).Disk;
        var sound = paths.Where(disk.IsFile).ToDictionary(path => path, disk.ReadText);
        foreach (var path in sound.Keys)
            await DamageAsync(stage, path);

        var status = await stage.SucceedAsync("status demo");
        var planned = (await stage.RunAsync("plan", "demo")).Steps();
        var steps = await stage.ChangesAsync((await stage.SucceedAsync("bootstrap demo")).Run);

        status.Summary["health"].ShouldBe("degraded");
        sound.Keys.ShouldAllBe(path => status.Summary["advice"].Contains(path));
        sound.ShouldAllBe(file => disk.ReadText(file.Key) == file.Value);
        steps.Distinct().ShouldBe(planned.Distinct(), ignoreOrder: true);
        steps.ShouldAllBe(step => step.Contains(Master));
        restarted.ShouldAllBe(name => steps.Any(step => step.StartsWith("restart") && step.Contains(name)));
        disk.IsFile($"{ControlPlaneFiles.Encryption}.damaged").ShouldBeTrue();
        (await stage.SucceedAsync("status demo")).Summary["health"].ShouldBe("healthy");
        await stage.ShouldHaveNothingToDoAsync();
    }

    private static async Task DamageAsync(Stage stage, string path)
    {
        var text = path == ControlPlaneFiles.Encryption
            ? ControlPlaneFiles.EncryptionConfiguration(EncryptionKey.First())
            : "damaged";
        await using var master = await stage.DoorAsync(Master);
        await master.UploadAsync([new(path, Encoding.UTF8.GetBytes(text), "0600")]);
    }
}
