using Masterplan.Rehearsals.Harness;

namespace Masterplan.Rehearsals;

public sealed class SelftestSignalTests
{
    [Fact]
    [Trait("Length", "long")]
    public async Task Real_interrupt_is_followed_by_the_teardown_and_the_report()
    {
        await using var stage = Stage.OfProcesses();

        var ended = await stage.BashAsync("""
            touch lines
            env --default-signal=INT ./masterplan selftest --report report.json >lines &
            until grep -q '^build' lines; do kill -0 $!; sleep 0.1; done
            kill -INT $!
            wait $! || echo "exit code $?"
            cat lines report.json
            """);

        ended.ShouldSucceed().Output.ShouldContain("exit code 14");
        ended.Output.ShouldContain("Nothing of it is left in the account.");
        ended.Output.ShouldContain("\"status\": \"cancelled\"");
    }
}
