using System.CommandLine;
using Masterplan.Host.Commands;
using Masterplan.Host.Commands.Help;

namespace Masterplan.Host.Tests.Commands;

public sealed class HelpTests
{
    private static readonly RootCommand Root = RootCommandFactory.Create();

    [Fact]
    public void The_overview_fits_one_screen_and_names_every_command()
    {
        var lines = CommandOverview.Text(Root, "./masterplan").Split('\n');

        lines.Length.ShouldBeLessThan(24);
        lines.ShouldAllBe(line => line.Length < 80);
        var named = lines[3..^1].SelectMany(line => line.Length == 0 ? [] : line[0] == ' ' ? [line.Trim().Split(' ')[0]] : line.Split(':')[1].Split(','));
        named.Select(name => name.Trim()).Where(name => name.Length > 0).Append("help")
            .ShouldBe(Shown(Root).Select(command => command.Name), ignoreOrder: true);
    }

    [Fact]
    public void Every_command_has_examples_that_it_takes()
    {
        foreach (var command in Shown(Root).SelectMany(command => Shown(command).Append(command)))
        {
            using var help = new StringWriter();
            Root.Parse($"{CommandExamples.PathOf(command)} --help").Invoke(new() { Output = help }).ShouldBe(0);
            CommandExamples.Of(command).ShouldNotBeEmpty(command.Name);
            foreach (var example in CommandExamples.Of(command))
            {
                $"{help}".ShouldContain(example);
                Root.Parse(example.Split('<', '>')[0]).Errors.ShouldBeEmpty(example);
            }
        }
    }

    private static IEnumerable<Command> Shown(Command parent) => parent.Subcommands.Where(command => !command.Hidden);
}
