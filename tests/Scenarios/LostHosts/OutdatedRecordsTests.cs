using System.Text;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.LostHosts;

public sealed class OutdatedRecordsTests
{
    [Theory]
    [Trait("Length", "long")]
    [InlineData("bootstrap demo")]
    [InlineData("upgrade demo --to v1.37.1")]
    [InlineData("restore demo")]
    public async Task An_older_database_destroys_no_key_and_downgrades_no_node(string command)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync(masters: 3);
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        var fetched = await ForgetAfterwardsAsync(stage, "certificates demo --rotate-encryption-key", "upgrade demo --to v1.37.1");
        var key = (await KeysAsync(stage)).ShouldHaveSingleItem();

        fetched.Summary["notes"].ShouldContain("newer encryption key");
        (await stage.RunAsync(command.Split(' '))).ShouldSucceed();

        (await KeysAsync(stage))[0].ShouldBe(key);
        (await stage.KubectlAsync("get", "pods", "-A", "-o", "jsonpath={..image}")).ShouldSucceed().Output.ShouldNotContain("v1.36");
        await stage.ShouldHaveVersionsAsync("v1.37.1", "v1.37.1");
        var again = (await stage.RunAsync("bootstrap", "demo")).ShouldSucceed();
        again.Summary["changes"].ShouldBe("0", string.Join('\n', await stage.ChangesAsync(again.Run)));
    }

    [Fact]
    public async Task A_teardown_deletes_machines_that_the_database_does_not_know()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        await ForgetAfterwardsAsync(stage, "worker-add demo --workers 2");
        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();
        await stage.ShouldBeEmptyAsync();
    }

    [Fact]
    [Trait("Needs", "time")]
    public async Task A_database_from_between_the_phases_of_a_rotation_does_not_bring_the_old_trust_back()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        (await stage.RunAsync("rotate", "demo")).ShouldSucceed();
        await ForgetAfterwardsAsync(stage, "rotate demo --complete");

        var refused = (await stage.RunAsync("bootstrap", "demo")).ShouldExitWith(3);

        refused.Incidents.ShouldHaveSingleItem().ShouldContain("has dropped keys");
        (await stage.RunAsync("runs", "cancel", refused.Run)).ShouldSucceed();
        (await stage.RunAsync("rotate", "demo", "--complete")).ShouldSucceed();
        await stage.ShouldHaveNothingToDoAsync();
    }

    private static async Task<Ended> ForgetAfterwardsAsync(Stage stage, params string[] commands)
    {
        var old = Files().ToDictionary(file => file, File.ReadAllBytes);
        foreach (var command in commands)
            (await stage.RunAsync(command.Split(' '))).ShouldSucceed();
        Array.ForEach(Files(), File.Delete);
        foreach (var (file, content) in old)
            await File.WriteAllBytesAsync(file, content);
        return (await stage.RunAsync("backup", "demo", "--fetch")).ShouldSucceed();

        string[] Files() => Directory.GetFiles(stage.Data, "masterplan.db*");
    }

    private static async Task<string[]> KeysAsync(Stage stage)
    {
        await using var master = await stage.DoorAsync("demo-master-2");
        var file = Encoding.UTF8.GetString(await master.ReadAsync("/etc/kubernetes/encryption.yaml", 0, 4096));
        return [.. file.Split('\n').Where(line => line.Contains("secret:", StringComparison.Ordinal))];
    }
}
