using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Backups;

public sealed class KeyRingTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Wrong_key_ring_writes_nothing_and_the_right_one_works_again(bool isOfAnotherDatabase)
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var right = $"{stage.Keys}.right";
        Directory.Move(stage.Keys, right);
        if (isOfAnotherDatabase)
            await using (var other = new Stage())
            {
                (await LoginAsync(other)).ShouldSucceed();
                Directory.Move(other.Keys, stage.Keys);
            }

        var (mutations, runs) = ((await stage.MutationsAsync()).Count, (await stage.RunAsync("runs")).ShouldSucceed().Lines.Count);

        (await LoginAsync(stage)).ShouldExitWith(8).Errors.ShouldContain($"The key ring '{stage.Keys}'");
        string[][] commands = [["bootstrap", "second", "--spec", stage.Spec()], ["backup", "demo"], ["kubeconfig", "demo"], ["serve"]];
        foreach (var command in commands)
            (await stage.RunAsync(command)).ShouldExitWith(8).Errors.ShouldContain("MASTERPLAN_KEYS");

        (await stage.MutationsAsync()).Count.ShouldBe(mutations);
        (await stage.RunAsync("runs")).ShouldSucceed().Lines.Count.ShouldBe(runs);
        Directory.Exists(stage.Keys).ShouldBe(isOfAnotherDatabase);
        if (isOfAnotherDatabase)
            Directory.Delete(stage.Keys, recursive: true);
        Directory.Move(right, stage.Keys);
        await using var records = stage.Records;
        records.Secrets().Keys.ShouldNotContain(name => name.Contains("registries") || name.Contains("second"));
    }

    [Fact]
    public async Task Cluster_can_be_torn_down_after_the_loss_of_the_key_ring()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        Directory.Delete(stage.Keys, recursive: true);

        (await stage.RunAsync("teardown", "demo")).ShouldSucceed();

        await stage.ShouldBeEmptyAsync();
        (await LoginAsync(stage)).ShouldSucceed();
        File.GetUnixFileMode(stage.Keys).ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private static Task<Ended> LoginAsync(Stage stage) =>
        stage.PipeAsync("sesame", "registry-login", "demo", "registry.example.org", "--username", "ada");
}
