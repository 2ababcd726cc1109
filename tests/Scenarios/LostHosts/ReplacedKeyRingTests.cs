using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.WorstDay;
using Masterplan.Simulator;

namespace Masterplan.Scenarios.LostHosts;

public sealed class ReplacedKeyRingTests
{
    private const string Fetch = "backup demo --fetch https://sos-ch-gva-2.exo.io/copies/rehearsal";

    private const string WithBucket = """
        addOns: {coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false}
        backup: {bucket: copies}
        """;

    [Fact]
    public async Task Copy_from_the_first_phase_restores_old_backups_and_the_old_ring_opens_nothing_new()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(more: WithBucket));
        var earlier = await BackUpAsync(stage);
        var oldRing = CopyRing(stage, "old");
        await stage.SucceedAsync("key-ring rotate");
        var newRing = CopyRing(stage, "new");
        var key = (await stage.SucceedAsync("key-ring rotate --complete")).Summary["key"];
        var later = await BackUpAsync(stage);
        (await stage.SucceedAsync("audit --verify")).Summary["linesInBucket"].ShouldNotBeEmpty();

        UseRing(stage, oldRing);
        foreach (var command in new[] { "backup demo", "kubeconfig demo", "key-ring rotate", "serve" })
            (await stage.RunAsync(command.Split(' '))).ShouldExitWith(8).Errors.ShouldContain($"it lacks the file '{key}'");
        LoseDatabase(stage);
        (await stage.RunAsync($"{Fetch} --backup {later}".Split(' '))).ShouldExitWith(8).Errors.ShouldContain("could not be decrypted");

        LoseDatabase(stage);
        UseRing(stage, newRing);
        await stage.SucceedAsync($"{Fetch} --backup {earlier}");
        await stage.SucceedAsync($"restore demo --backup {earlier} --yes");

        var status = (await stage.SucceedAsync("key-ring")).Summary;
        (status["key"], status["secretsWithOldKey"]).ShouldBe((key, "0"));
        (await stage.SucceedAsync("audit --verify")).Summary["notes"].ShouldContain("earlier log");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Replacement_voids_saved_plans()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var plan = $"{stage.Keys}.plan";
        await stage.SucceedAsync($"apply demo --spec {stage.Spec(workers: 2)} --dry-run --out {plan}");
        await stage.SucceedAsync("key-ring rotate");
        await stage.SucceedAsync("key-ring rotate --complete");

        (await stage.RefuseAsync($"apply demo --plan {plan}")).ShouldContain("the key ring was replaced since");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Older_database_keeps_the_new_key_and_the_bucket_shows_its_lost_audit_lines()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(stage.Spec(more: WithBucket));
        var copies = DatabaseFiles(stage).ToDictionary(file => file, File.ReadAllBytes);
        await stage.SucceedAsync("key-ring rotate");
        var key = (await stage.SucceedAsync("key-ring rotate --complete")).Summary["key"];
        await BackUpAsync(stage);

        LoseDatabase(stage);
        foreach (var (file, content) in copies)
            await File.WriteAllBytesAsync(file, content, TestContext.Current.CancellationToken);

        (await stage.SucceedAsync("key-ring")).Summary["key"].ShouldBe(key);
        (await stage.SucceedAsync("key-ring rotate --complete")).Summary["secretsWithOldKey"].ShouldBe("0");
        (await stage.RunAsync("audit", "--verify")).Summary["fault"].ShouldContain("were changed or lost");
    }

    private static async Task<string> BackUpAsync(Stage stage)
    {
        await stage.SucceedAsync("backup demo");
        return (await stage.SucceedAsync("backup demo --list")).Lines[0]["id"];
    }

    private static string CopyRing(Stage stage, string name)
    {
        var copy = Directory.CreateDirectory($"{stage.Keys}.{name}").FullName;
        ScratchFolder.Copy(stage.Keys, copy);
        return copy;
    }

    private static void UseRing(Stage stage, string copy)
    {
        Directory.Delete(stage.Keys, recursive: true);
        Directory.Move(copy, stage.Keys);
    }

    private static string[] DatabaseFiles(Stage stage) => Directory.GetFiles(stage.Data, "masterplan.db*");

    private static void LoseDatabase(Stage stage) => Array.ForEach(DatabaseFiles(stage), File.Delete);
}
