using Masterplan.Host.Commands.Help;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

/// <summary>Escapes the control characters in each line that is written with <c>WriteLine</c>. Text that is written
/// with <c>Write</c> passes unchanged: tables, the log, and the pieces of coloured lines. Those use <see cref="Printable"/>.</summary>
internal sealed class TerminalWriter(TextWriter console, Func<bool> isMessage, bool isTerminal = false) : TextWriter
{
    /// <summary>The output of these commands is a file's content.</summary>
    private static readonly string[] PrintingFiles = ["kubeconfig", "ssh-key", "spec", "completion", "logs", "help"];

    public override Encoding Encoding => console.Encoding;

    public static void Install(RootCommand root, string[] args)
    {
        var call = new Lazy<ParseResult>(() => root.Parse(args));
        root.HelpName = CalledName.Current.ToString();
        Hints.Current = new CommandHints(CalledName.Current, call);
        Console.SetOut(new TerminalWriter(Console.Out, () => !IsVerbatim(call.Value), !Console.IsOutputRedirected));
        Console.SetError(new TerminalWriter(Console.Error, () => true, !Console.IsErrorRedirected));
    }

    public override void WriteLine(string? value)
    {
        var text = value ?? "";
        if (!Printable.IsPlain(text))
            text = isMessage() ? Printable.Message(text) : Printable.File(text);
        console.WriteLine(isTerminal && isMessage() ? WordWrap.Apply(text, Console.WindowWidth) : text);
    }

    public override void Write(char value) => console.Write(value);

    public override void Write(string? value) => console.Write(value);

    public override void Write(char[] buffer, int index, int count) => console.Write(buffer, index, count);

    public override void Flush() => console.Flush();

    private static bool IsVerbatim(ParseResult call) => call.Action is HelpPages
        || call.GetResult(CommonOptions.Json) is { Implicit: false }
        || PrintingFiles.Contains(call.CommandResult.Command.Name);
}
