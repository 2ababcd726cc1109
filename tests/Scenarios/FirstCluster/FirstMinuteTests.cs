using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.FirstCluster;

/// <summary>The text that a new user reads in a pipe.</summary>
public sealed class FirstMinuteTests
{
    private const int LongestOutput = 70;

    /// <summary>The script prints these before the program starts.</summary>
    private const int BuildLines = 2;

    [Fact]
    [Trait("Needs", "time")]
    public async Task The_first_command_is_short_and_warns_of_nothing()
    {
        await using var stage = new Stage();

        var built = (await stage.PipeAsync("", "bootstrap", "demo")).ShouldSucceed();

        (built.Lines.Count + built.Errors.Trim().Split('\n').Length).ShouldBeLessThanOrEqualTo(LongestOutput - BuildLines, built.Output);
        built.Output.ShouldNotContain("skipped");
        (built.Output + built.Errors).ShouldNotMatch("(?i)warning|advisories");
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Everyday_commands_say_only_what_has_happened()
    {
        await using var stage = new Stage();
        await stage.BootstrapAsync();

        (await TextAsync(stage, "backup demo")).ShouldNotMatch("skipped|0 changes");
        (await TextAsync(stage, "backup demo --verbose")).ShouldContain("Copy to bucket  skipped");
        await TextAsync(stage, $"apply demo --spec {stage.Spec(workers: 2)} --yes");
        (await TextAsync(stage, "runs")).Split("cluster-apply")[0].ShouldNotContain("cluster-bootstrap");
        await TextAsync(stage, "unprotect demo --yes");
        await TextAsync(stage, "restore demo --yes");
        (await TextAsync(stage, "audit")).ShouldMatch("the latest backup is [0-9]{8}-");
    }

    private static async Task<string> TextAsync(Stage stage, string command) =>
        (await stage.PipeAsync("", command.Split(' '))).ShouldSucceed().Output;
}
