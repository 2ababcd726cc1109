using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Runs;

public sealed class RunDetailTests
{
    [Fact]
    public async Task A_run_shows_its_origin_and_changes_and_folds_skipped_steps()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();
        var run = (await stage.RunAsync("worker-add", "demo", "--workers", "2")).ShouldSucceed().Run;

        var shown = (await stage.RunPlainAsync("runs", "show", run)).ShouldSucceed().Output;
        var whole = (await stage.RunPlainAsync("runs", "show", run, "--verbose")).ShouldSucceed().Output;
        var json = (await stage.RunAsync("runs", "show", run)).ShouldSucceed().Summary;

        var starter = json.Json.GetProperty("run").GetProperty("startedBy").GetString()!;
        starter.ShouldEndWith("(command line)");
        json["reason"].ShouldContain("2");
        shown.Split('\n')[1].ShouldBe($"version {json["version"]} of the workflow, started by {starter}: {json["reason"]}");
        (await stage.ChangesAsync(run)).ShouldBeSubsetOf(shown.Split('\n').Select(line => line.Trim()));
        shown.ShouldNotContain("  skipped");
        shown.ShouldContain($"{whole.Split("  skipped").Length - 1} steps had nothing to do");
    }
}
