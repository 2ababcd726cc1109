using Masterplan.Host.Commands;

namespace Masterplan.Host.Tests.Commands;

public sealed class HintsTests
{
    [Theory]
    [InlineData("Run `masterplan bootstrap demo` first.", "Run `mp bootstrap demo --data /d` first.")]
    [InlineData("Run `masterplan ssh demo n -- sudo ip link`.", "Run `mp ssh demo n --data /d -- sudo ip link`.")]
    [InlineData("Take one with: ./masterplan backup demo", "Take one with: mp backup demo --data /d")]
    [InlineData("Next: masterplan restore demo --backup 7", "Next: mp restore demo --backup 7 --data /d")]
    [InlineData("Next: masterplan upgrade demo --to v1.37.1. Then wait.", "Next: mp upgrade demo --to v1.37.1 --data /d. Then wait.")]
    [InlineData("then: ./masterplan runs retry 1a   (or skip)", "then: mp runs retry 1a --data /d   (or skip)")]
    [InlineData("\"$(./masterplan kubeconfig demo --path || echo no)\"", "\"$(mp kubeconfig demo --path --data /d || echo no)\"")]
    [InlineData("`masterplan status` or\n`./masterplan runs`", "`mp status --data /d` or\n`mp runs --data /d`")]
    [InlineData("`masterplan status --data /other`", "`mp status --data /other`")]
    [InlineData("`masterplan --help`, `masterplan COMMAND --help`", "`mp --help`, `mp COMMAND --help`")]
    public void A_hint_gets_the_name_and_the_data_folder_of_the_call(string message, string shown) =>
        Of("mp", "runs", "show", "1a", "--data", "/d").Rewrite(message).ShouldBe(shown);

    [Theory]
    [InlineData("masterplan: interrupted.")]
    [InlineData("Working the queue of '/srv/masterplan status'.")]
    [InlineData("The folder /srv/./masterplan status is missing.")]
    [InlineData("The role: masterplan may not log in.")]
    [InlineData("masterplan  admin")]
    public void Other_text_stays(string message) => Of("mp", "status", "--data", "/d").Rewrite(message).ShouldBe(message);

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
        Of("mp", call.Split(' ')).Rewrite($"`masterplan {hint}`").ShouldBe($"`mp {hint}{added}`");

    [Fact]
    public void Paths_are_quoted_for_the_shell() =>
        Of("/opt/my tools/mp", "status", "--data", "/it's $here").Rewrite("`masterplan runs`")
            .ShouldBe(@"`'/opt/my tools/mp' runs --data '/it'\''s $here'`");

    [Fact]
    public void A_relative_data_folder_is_named_in_full() =>
        Of("mp", "status", "--data", "here").Rewrite("`masterplan runs`").ShouldContain(Path.GetFullPath("here"));

    private static CommandHints Of(string name, params string[] call) => new(new(name), new(() => RootCommandFactory.Create().Parse(call)));
}
