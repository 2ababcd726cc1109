using System.Text.Json;
using Masterplan.Host.Commands;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Json;
using Masterplan.Server.Composition;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Masterplan.Host.Tests.Operations.Setup;

public sealed class PrintableTests
{
    private const string Foreign = "a\u001b[2J\u009b\u007f\u202e\rb\nforged é";

    [Fact]
    public void A_cell_stays_on_its_line() => Printable.Line(Foreign).ShouldBe(@"a\u001b[2J\u009b\u007f\u202e\u000db\u000aforged é");

    [Fact]
    public void The_console_escapes_a_message_and_indents_its_further_lines() =>
        Written(Foreign + "\r\n  a fault", isVerbatim: false)
            .ShouldBe("a\\u001b[2J\\u009b\\u007f\\u202e\\u000db\n  forged é\n  a fault\n");

    [Fact]
    public void A_printed_file_keeps_its_lines() =>
        Written("a:\r\n\tb\nc # \u001b\rd", isVerbatim: true).ShouldBe("a:\r\n\tb\nc # \\u001b\nd\n");

    [Fact]
    public void A_line_of_JSON_keeps_its_values()
    {
        var line = Written(RuntimeJson.Serialize(Foreign), isVerbatim: true).TrimEnd('\n');
        Printable.IsPlain(line).ShouldBeTrue();
        JsonSerializer.Deserialize<string>(line).ShouldBe(Foreign);
    }

    [Fact]
    public void An_entry_of_the_log_is_one_line_with_its_exception()
    {
        using var log = new StringWriter();
        new LogLines().Write(new LogEntry<string>(LogLevel.Error, "Runs", 3, "a\nb", new IOException("\u001b"), (text, _) => text), null, log);
        log.ToString().ShouldBe("fail: Runs[3] a b System.IO.IOException: \\u001b\n");
    }

    private static string Written(string line, bool isVerbatim)
    {
        using var console = new StringWriter();
        using var writer = new TerminalWriter(console, () => !isVerbatim);
        writer.WriteLine(line);
        return console.ToString();
    }
}
