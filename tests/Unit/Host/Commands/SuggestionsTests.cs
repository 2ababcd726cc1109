using Masterplan.Host.Commands;

namespace Masterplan.Host.Tests.Commands;

public sealed class SuggestionsTests
{
    [Theory]
    [InlineData("bootstarp demo", "bootstrap")]
    [InlineData("worker_add demo", "worker-add")]
    [InlineData("delete demo", "teardown")]
    [InlineData("list", "status")]
    [InlineData("runs cancle 1", "cancel")]
    [InlineData("plan demo --spce a.yaml", "--spec")]
    [InlineData("plan -spec a.yaml demo", "--spec")]
    [InlineData("status demo --jsn", "--json")]
    public void The_nearest_name_is_suggested(string line, string name) =>
        Suggestions.Refusal(RootCommandFactory.Create().Parse(line))
            .Where(text => text.Contains("Did you mean")).ShouldHaveSingleItem().ShouldContain($"Did you mean '{name}'");

    [Theory]
    [InlineData("xyz", "'xyz' is not a command.")]
    [InlineData("upgarde demo --to v1.37.1", "'upgarde' is not a command. Did you mean 'upgrade'?")]
    public void An_unknown_command_gets_one_error(string line, string error) =>
        Suggestions.Refusal(RootCommandFactory.Create().Parse(line)).ShouldBe([$"masterplan: {error}", "`masterplan --help` lists the commands."]);

    [Theory]
    [InlineData("upgrade demo --too v1.37.1", "'--too' is not an option. Did you mean '--to'?")]
    [InlineData("status demo --everything", "'--everything' is not an option.")]
    public void An_unknown_option_gets_one_error(string line, string error) =>
        Suggestions.Refusal(RootCommandFactory.Create().Parse(line)).SkipLast(1).ShouldBe([$"masterplan: {error}"]);

    [Fact]
    public void A_bad_value_is_reported_beside_an_unknown_option()
    {
        var lines = Suggestions.Refusal(RootCommandFactory.Create().Parse("worker-add demo --workers many --jsn"));

        lines.ShouldContain(line => line.Contains("'--jsn' is not an option"));
        lines.ShouldContain(line => line.Contains("many"));
    }
}
