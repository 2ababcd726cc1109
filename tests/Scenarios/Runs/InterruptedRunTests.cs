using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Runs;

public sealed class InterruptedRunTests
{
    [Fact]
    public async Task Run_that_begins_during_a_status_is_interrupted_only_once_its_process_is_gone()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var reading = stage.DelayNextAsync(HttpMethod.Get, "/api/v1/nodes", TimeSpan.FromSeconds(8));
        var status = stage.RunPlainAsync("status", "demo");
        await reading;

        using var adding = stage.Start("worker-add", "demo", "--workers", "2", "--speed", "1");

        var output = (await status).Output;
        output.ShouldContain("worker-add");
        output.ShouldNotContain("Interrupted");
        await adding.KillAsync();
        (await stage.RunPlainAsync("status", "demo")).Output.ShouldContain("Interrupted");
    }

    [Fact]
    public async Task Status_beside_an_interrupted_run_says_why_it_compares_nothing()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        using var upgrade = stage.Start("upgrade", "demo", "--to", "v1.36.9");
        await upgrade.NextAsync(line => line.IsCheckpoint);
        await upgrade.KillAsync();

        var status = await stage.RunPlainAsync("status", "demo");

        status.Lines.Where(line => line.Text.StartsWith("Not checked: ", StringComparison.Ordinal))
            .ShouldHaveSingleItem(status.Output).Text.ShouldStartWith("Not checked: Nothing is compared while run ");
    }
}
