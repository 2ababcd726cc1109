using Masterplan.Activities.Workflows.Steps;
using Masterplan.Host.Commands;

namespace Masterplan.Host.Tests.Commands;

public sealed class HintsTests
{
    [Theory]
    [InlineData("bootstrap demo", "mp bootstrap demo --data /d")]
    [InlineData("ssh demo n -- sudo ip link", "mp ssh demo n --data /d -- sudo ip link")]
    [InlineData("status --data /other", "mp status --data /other")]
    [InlineData("--help", "mp --help")]
    public void A_hint_gets_the_name_and_the_data_folder_of_the_call(string hint, string shown) =>
        Of("mp", "runs", "show", "1a", "--data", "/d").LineOf(Hint.Of(hint)).ShouldBe(shown);

    [Theory]
    [InlineData("serve --data /d")]
    [InlineData("status --data /d --json")]
    public void A_hint_for_another_machine_stays_plain(string call) => Of("mp", call.Split(' ')).LineOf(new("runs")).ShouldBe("masterplan runs");

    [Fact]
    public void A_command_in_other_text_stays()
    {
        const string Reason = "Checked: `masterplan status demo`";
        HintedText text = $"{Reason} {new Hint("runs")}";

        text.ToString(Of("mp", "status", "--data", "/d").LineOf).ShouldBe($"{Reason} `mp runs --data /d`");
    }

    [Theory]
    [InlineData("status", "backup demo", "")]
    [InlineData("--data /d status", "backup demo", " --data /d")]
    [InlineData("status --server https://mp.example.org", "runs retry 1a", " --server https://mp.example.org")]
    [InlineData("runs --server https://mp.example.org show 1a", "runs retry 1a", " --server https://mp.example.org")]
    [InlineData("status --server https://mp.example.org", "backup demo --server https://mp.example.org/", "")]
    [InlineData("status --server https://mp.example.org", "serve", "")]
    [InlineData("status --server https://mp.example.org", "export FILE", "")]
    [InlineData("kubeconfig demo --server https://mp.example.org --data /d", "status", " --server https://mp.example.org")]
    [InlineData("bootstrap demo --cloud rehearsal", "runs retry 1a", " --cloud rehearsal")]
    [InlineData("bootstrap demo --cloud rehearsal", "status", "")]
    public void A_hint_carries_the_options_that_choose_the_clusters_if_its_command_takes_them(string call, string hint, string added) =>
        Of("mp", call.Split(' ')).LineOf(Hint.Of(hint)).ShouldBe($"mp {hint}{added}");

    [Fact]
    public void Paths_are_quoted_for_the_shell() =>
        Of("/opt/my tools/mp", "status", "--data", "/it's $here").LineOf(new("runs"))
            .ShouldBe(@"'/opt/my tools/mp' runs --data '/it'\''s $here'");

    [Fact]
    public void A_relative_data_folder_is_named_in_full() =>
        Of("mp", "status", "--data", "here").LineOf(new("runs")).ShouldContain(Path.GetFullPath("here"));

    private static CommandHints Of(string name, params string[] call) => new(new(name), new(() => RootCommandFactory.Create().Parse(call)));
}
