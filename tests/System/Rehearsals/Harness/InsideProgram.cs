using System.CommandLine;
using System.Text;
using Masterplan.Host.Commands;
using Masterplan.Operations.Setup;

namespace Masterplan.Rehearsals.Harness;

/// <summary>The program's commands inside this process, each with output of its own: a process for each would spend most of its time on starting.</summary>
internal static class InsideProgram
{
    private static readonly AsyncLocal<(TextWriter Output, TextWriter Errors)?> Current = new();
    private static readonly RootCommand Root = RootCommandFactory.Create();

    static InsideProgram()
    {
        Console.SetOut(new Router(Console.Out, current => current.Output));
        Console.SetError(new Router(Console.Error, current => current.Errors));
        StorageCut.Prepare();
    }

    public static Task<int> RunAsync(string[] arguments, IReadOnlyDictionary<string, string?> environment, TextWriter output, TextWriter errors, CancellationToken stop) => Task.Run(
        () =>
        {
            Current.Value = (output, errors);
            Settings.Use(environment);
            return CommandRunner.RunAsync(Root, arguments, stop);
        },
        CancellationToken.None);

    /// <summary>Writes to the command that is running here, or else to the console.</summary>
    private sealed class Router(TextWriter console, Func<(TextWriter Output, TextWriter Errors), TextWriter> choose) : TextWriter
    {
        public override Encoding Encoding => console.Encoding;

        private TextWriter Target => Current.Value is { } current ? choose(current) : console;

        public override void Write(char value) => Target.Write(value);

        public override void Write(char[] buffer, int index, int count) => Target.Write(buffer, index, count);

        public override void Write(string? value) => Target.Write(value);

        public override void Flush() => Target.Flush();
    }
}
