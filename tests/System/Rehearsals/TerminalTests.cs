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

    [Theory]
    [Trait("Length", "long")]
    [InlineData("teardown demo", "demo", "to continue")]
    [InlineData("worker-remove demo --workers 1", "y", "Continue")]
    [InlineData("apply demo --spec SPEC", "y", "Continue")]
    public async Task A_yes_to_an_outdated_plan_shows_the_new_one(string command, string answer, string prompt)
    {
        await using var stage = Stage.OfProcesses();
        await stage.BootstrapAsync(workers: 2);
        using var host = await ServingHost.StartAsync(stage, Stage.Speed, TestContext.Current.CancellationToken);
        var screen = stage.Write("");
        var typed = command.Replace("SPEC", stage.Spec(workers: 1));

        var ended = await stage.BashAsync($$"""
            answers() {
                until grep -q '{{prompt}}' {{screen}}; do sleep 0.1; done
                ./masterplan worker-add demo --workers 3 >&2
                echo {{answer}}
                until grep -q 'plan has changed' {{screen}}; do sleep 0.1; done
                echo n
            }
            answers | TERM=dumb script -qfec 'stty cols 200 rows 24; ./masterplan {{typed}}' {{screen}}
            """);

        ended.ShouldExitWith(14).Output.ShouldMatch(@"(?s)plan has changed.*(demo-worker-3|4 in all).*Nothing was started\.");
    }
}
