using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Plan;

[Trait("Needs", "system")]
public sealed class LostMastersTests
{
    [Theory]
    [InlineData(1, 1, "No master is left")]
    [InlineData(3, 2, "Most masters are lost")]
    public async Task A_bootstrap_refuses_and_names_the_restore_that_works(int masters, int lost, string finding)
    {
        await using var stage = new Stage();
        await LoseAsync(stage, masters, lost);
        var before = (await stage.MutationsAsync()).Count;

        foreach (var command in new[] { "plan", "bootstrap" })
        {
            var errors = (await stage.RunAsync(command, "demo")).ShouldExitWith(2).Errors;
            errors.ShouldContain(finding);
            errors.ShouldContain("restore demo");
        }

        (await stage.MutationsAsync()).Count.ShouldBe(before);
        (await stage.RunAsync("restore", "demo")).ShouldSucceed();
        (await stage.KubectlAsync("get", "configmap", "precious")).ShouldSucceed();
        await stage.ShouldHaveNothingToDoAsync();
    }

    [Fact]
    public async Task An_empty_start_keeps_the_earlier_backups()
    {
        await using var stage = new Stage();
        var backup = await LoseAsync(stage, masters: 1, lost: 1);
        (await stage.RunAsync("plan", "demo", "--start-empty")).ShouldSucceed().Texts("losses").ShouldHaveSingleItem().ShouldContain("starts empty");

        var spec = stage.Write($"{(await stage.RunAsync("spec", "demo")).Summary["spec"]}\nbackup: {{keep: 1, keepDaily: 0, keepWeekly: 0}}");
        (await stage.RunAsync("bootstrap", "demo", "--start-empty", "--spec", spec)).ShouldSucceed();
        await stage.ShouldBeAsPlannedAsync();
        (await stage.KubectlAsync("get", "configmap", "precious")).ShouldExitWith(1);

        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        (await stage.RunAsync("restore", "demo", "--backup", backup)).ShouldSucceed();
        (await stage.KubectlAsync("get", "configmap", "precious")).ShouldSucceed();
    }

    /// <summary>Returns the id of the last backup.</summary>
    private static async Task<string> LoseAsync(Stage stage, int masters, int lost)
    {
        await stage.BootstrapAsync(masters);
        await stage.CreateConfigMapAsync("precious");
        (await stage.RunAsync("backup", "demo")).ShouldSucceed();
        using var portal = new Portal(stage);
        await portal.DeleteAsync(Enumerable.Range(1, lost).Select(number => $"demo-master-{number}"));
        return (await stage.RunAsync("backup", "demo", "--list")).ShouldSucceed().Summary["id"];
    }
}
