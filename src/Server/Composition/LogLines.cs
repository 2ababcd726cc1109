using Masterplan.Operations.Setup;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Masterplan.Server.Composition;

/// <summary>The single lines of .NET's simple formatter, which itself would pass control characters on.</summary>
internal sealed class LogLines() : ConsoleFormatter(FormatterName)
{
    public const string FormatterName = "lines";

    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var text = $"{logEntry.Formatter(logEntry.State, logEntry.Exception)} {logEntry.Exception}".TrimEnd().Replace('\n', ' ');

        // Only a library's message needs the name of its source.
        var isOwn = logEntry.Category.StartsWith($"{nameof(Masterplan)}.", StringComparison.Ordinal);
        var source = isOwn ? "" : $"{logEntry.Category}[{logEntry.EventId.Id}] ";
        textWriter.WriteLine(Printable.Line($"{Word(logEntry.LogLevel)}: {source}{text}"));
    }

    private static string Word(LogLevel level) => level switch
    {
        LogLevel.Critical => "crit",
        LogLevel.Error => "fail",
        LogLevel.Warning => "warn",
        LogLevel.Information => "info",
        LogLevel.Debug => "dbug",
        _ => "trce",
    };
}
