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
        Suggestions.For(RootCommandFactory.Create().Parse(line)).ShouldHaveSingleItem().ShouldStartWith($"Did you mean '{name}'");

    [Fact]
    public void A_word_that_is_near_nothing_gets_no_suggestion() =>
        Suggestions.For(RootCommandFactory.Create().Parse("xyz")).ShouldBeEmpty();
}
