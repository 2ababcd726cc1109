using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

public sealed class TerminalTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task Upgrade_and_rollback_show_their_plan_and_start_only_after_a_yes()
    {
        await using var stage = Stage.OfProcesses();
        await stage.BootstrapAsync();

        foreach (var command in new[] { "upgrade demo --to v1.37.1", "rollback demo" })
        {
            var before = (await stage.RunAsync("runs")).Lines.Count;
            (await TypeAsync(command, "n")).ShouldExitWith(14).Output.ShouldMatch(@"(?s)In all: .*kubelet.*Continue\? .*Nothing was started");
            (await stage.RunAsync("runs")).Lines.Count.ShouldBe(before);
            (await TypeAsync(command, "y")).ShouldSucceed().Output.ShouldContain("succeeded");
        }

        Task<Ended> TypeAsync(string command, string answer) =>
            stage.BashAsync($"echo {answer} | TERM=dumb script -qec 'stty cols 80 rows 24; ./masterplan {command}' /dev/null");
    }
}
