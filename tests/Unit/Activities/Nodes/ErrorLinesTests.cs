using Masterplan.Activities.Nodes;

namespace Masterplan.Activities.Tests.Nodes;

public sealed class ErrorLinesTests
{
    [Fact]
    public void The_last_errors_are_shown_once_and_without_the_routine_of_systemd()
    {
        const string Attempt = """
            I1226 starting
            E1226 run.go:72] unknown flag: --gone
            kubelet.service: Main process exited, code=exited, status=1/FAILURE
            kubelet.service: Failed with result 'exit-code'.

            """;
        Describe(Attempt + Attempt).ShouldBe("Last errors of kubelet on 'node': E1226 run.go:72] unknown flag: --gone");
    }

    [Fact]
    public void A_log_without_errors_counts_only_if_its_program_has_ended()
    {
        Describe("starting\nlast words").ShouldBeEmpty();
        Describe("starting\nlast words", hasEnded: true).ShouldEndWith("'node': last words");
        Describe("last words\nkubelet.service: Main process exited, code=exited\nstarting").ShouldEndWith("'node': last words");
    }

    [Theory]
    [InlineData("error: GET https://robot:sesame@mirror.example/v2", "sesame")]
    [InlineData("error near Authorization = \"Basic c2VzYW1l\"", "c2VzYW1l")]
    [InlineData("{\"level\":\"error\",\"password\":\"sesame\"}", "sesame")]
    [InlineData("failed with --token=sesame", "sesame")]
    [InlineData("invalid key q83vEjRWeJq83vEjRWeJq83vEjRWeJq83vEjRWeJq8M=", "q83v")]
    [InlineData("error \u001b[2J", "\u001b")]
    public void Secrets_and_control_characters_are_removed(string line, string secret)
    {
        Describe(line).ShouldStartWith(ErrorLines.Heading);
        Describe(line).ShouldNotContain(secret);
    }

    private static string Describe(string log, bool hasEnded = false) => ErrorLines.Describe("kubelet", "node", log, hasEnded);
}
