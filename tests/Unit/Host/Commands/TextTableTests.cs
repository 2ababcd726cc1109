using Masterplan.Host.Commands;
using Spectre.Console;

namespace Masterplan.Host.Tests.Commands;

public sealed class TextTableTests
{
    [Fact]
    public void A_table_has_one_line_a_row() =>
        new TextTable(["ID", "STATUS"], [["1", "under way"], ["234", ""]]).Lines().ShouldBe(["ID   STATUS", "1    under way", "234"]);

    [Fact]
    public void A_narrow_terminal_wraps_sentences_and_keeps_names_and_brackets()
    {
        using var screen = new StringWriter();
        var terminal = AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(screen), Ansi = AnsiSupport.No });
        terminal.Profile.Width = 30;

        terminal.Write(new TextTable(["RUN", "STATUS"], [["0123456789abcdef", "[red] has nothing to do"]]).Wrapped());

        var lines = screen.ToString().Split('\n');
        lines.ShouldAllBe(line => line.Length <= 30);
        lines.SelectMany(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .ShouldBe(["RUN", "STATUS", "0123456789abcdef", "[red]", "has", "nothing", "to", "do"]);
    }
}
