using System.Diagnostics;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Tests.Workflows.Runbooks;

/// <summary>In the scripts, § stands for a reference.</summary>
public sealed class ShellScriptTests
{
    private const string Letters = "'\"\\$`(){}<;&|*#! \n\t-=aé";

    /// <summary>Each prints the value in brackets, and a line break.</summary>
    private static readonly string[] Printers =
    [
        "say [§]", "say \"[§]\"", "say '[§]'", "say $'[§]'", "say \\\n [§]", "x=§; say \"[$x]\"",
        "say \"$(say [§])\"", "say \"$(say \"$(say '[§]')\")\"", "x=`say \"[§]\"`; say \"$x\"",
        "(say [§]) # it's §", ": \"it's\" \\' a#'b' '\\' \"$\" $((1 << 2)); say [§]", "say \"[${none:-§}]\"",
        "case a in a) say [§];; esac", "cat <<<[§]", "cat <<END\n[§]\nEND", "cat <<-'END'\n\tEND\nsay [§]",
        ": <<A; cat <<'B'\nit's\nA\n[§]\nB", "bash -c 'printf \"[%s]\\n\" \"$1\"' - §",
        "bash <<'END'\nprintf '%s\\n' \"[§]\"\nEND",
    ];

    [Fact]
    public async Task Bash_gets_any_value_in_any_quotes_as_it_is()
    {
        var random = new Random(86);
        for (var round = 0; round < 20; round++)
        {
            var value = random.GetString(Letters, round);
            var script = Expand(string.Join('\n', Printers.OrderBy(_ => random.Next())), value);
            var start = new ProcessStartInfo("bash", ["-ec", $"say() {{ printf '%s\\n' \"$@\"; }}\n{script}"]);
            (start.RedirectStandardOutput, start.Environment["V"]) = (true, value);

            using var bash = Process.Start(start)!;

            var output = await bash.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
            output.ShouldBe(string.Concat(Printers.Select(_ => $"[{value}]\n")), script);
        }
    }

    [Fact]
    public void Any_text_can_be_read()
    {
        var random = new Random(86);
        for (var round = 0; round < 2000; round++)
            Expand(random.GetString($"{Letters}<<\n§", 20) + "§", "7").ShouldNotContain("input:");
    }

    [Theory]
    [InlineData("eval \"echo §\"")]
    [InlineData("if sudo /bin/bash -euo pipefail -c \"echo §\"; then :; fi")]
    [InlineData("ssh db echo \"§\"")]
    [InlineData("true | awk -F: \"/§/\"")]
    [InlineData("python3 -u -c \"print('§')\"")]
    [InlineData("echo \"$((1 + (§)))\"")]
    [InlineData("(( § > 1 ))")]
    [InlineData("[[ \"§\" -gt 1 ]]")]
    [InlineData("echo \"${list[§]}\"")]
    [InlineData("sh <<END\necho \"§\"\nEND")]
    [InlineData("cat <<END | sh\necho \"§\"\nEND")]
    [InlineData("cat <<'END'\n§\nEND")]
    public void A_place_that_is_read_as_code_takes_only_plain_values(string script)
    {
        Should.NotThrow(() => Expand(script, "worker-1"));
        Should.Throw<StepInputException>(() => Expand(script, "a[$(id)]\nEND"));
    }

    [Theory]
    [InlineData("/bin/sh -ec", "Shell")]
    [InlineData("timeout 5 busybox ash -c --", "Shell")]
    [InlineData("bash --login -o pipefail -c", "Shell")]
    [InlineData("node -e", "Other")]
    [InlineData("sh -c script", "None")]
    [InlineData("sh job.sh -c", "None")]
    [InlineData("python job.py -c", "None")]
    [InlineData("awk -v", "None")]
    [InlineData("grep -c", "None")]
    public void The_words_before_an_argument_show_whether_it_is_code(string words, string kind) =>
        $"{CodeArguments.KindAfter(words.Split(' '))}".ShouldBe(kind);

    private static string Expand(string script, string value) =>
        ShellScript.Expand(script.Replace("§", "${input:Text}"), _ => value, _ => "V", text => text);
}
