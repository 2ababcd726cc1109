using Masterplan.Host.Commands;

namespace Masterplan.Host.Tests.Commands;

public sealed class SuggestionsTests
{
    [Theory]
    [InlineData("bootstarp demo", "bootstrap")]
    [InlineData("worker_add demo", "worker-add")]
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
}
