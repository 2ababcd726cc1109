using Masterplan.Operations.Setup;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Simulator;

/// <summary>
/// Runs parts of this program in virtual processes, each with its own variables, output and ids.
/// </summary>
internal static class VirtualProgram
{
    private static readonly AsyncLocal<ProgramSetup?> Current = new();

    static VirtualProgram()
    {
        Console.SetOut(new Router(Console.Out, setup => setup.Output));
        Console.SetError(new Router(Console.Error, setup => setup.Errors));
    }

    public static Task<T> RunAsync<T>(VirtualProcess process, ProgramSetup setup, Func<Task<T>> work) =>
        process.RunAsync(() =>
        {
            Current.Value = setup;
            Settings.Use(setup.Variables);
            IdentityGenerator.Use(process.Random);
            return work();
        });

    private sealed class Router(TextWriter console, Func<ProgramSetup, TextWriter> choose) : TextWriter
    {
        public override Encoding Encoding => console.Encoding;

        private TextWriter Target
        {
            get
            {
                if (VirtualProcess.Running is { IsKilled: true })
                    return Null;
                return Current.Value is { } setup ? choose(setup) : console;
            }
        }

        public override void Write(char value) => Target.Write(value);

        public override void Write(char[] buffer, int index, int count) => Target.Write(buffer, index, count);

        public override void Write(string? value) => Target.Write(value);

        public override void WriteLine(string? value) => Target.WriteLine(value);

        public override void Flush() => Target.Flush();
    }
}

/// <summary>A variable without a value hides that of the real process.</summary>
internal sealed record ProgramSetup(
    IReadOnlyDictionary<string, string?> Variables, TextWriter Output, TextWriter Errors);
