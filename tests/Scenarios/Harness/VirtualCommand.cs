using System.CommandLine;
using System.Runtime.InteropServices;
using Masterplan.Host.Commands;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator;

namespace Masterplan.Rehearsals.Harness;

/// <summary>One of the program's commands in a virtual process.</summary>
internal sealed partial class VirtualCommand : Running
{
    private static readonly RootCommand Root = RootCommandFactory.Create();
    private static readonly AsyncLocal<TextReader?> Input = new();
    private readonly VirtualProcess _process;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<int> _killed = new();
    private Task<int>? _work;

    static VirtualCommand()
    {
        // With a terminal as its input, a command would ask there.
        using var nothing = File.OpenHandle("/dev/null");
        _ = Duplicate((int)nothing.DangerousGetHandle(), 0);
        Console.SetIn(new InputRouter());
        StorageCut.Prepare();
    }

    public VirtualCommand(
        VirtualProcess process, VirtualClock clock, string[] arguments,
        IReadOnlyDictionary<string, string?> environment, string input, Task begun, bool mergesErrors)
        : base($"masterplan {string.Join(' ', arguments)}", clock, Stage.Guard)
    {
        _process = process;
        Follow(async output =>
        {
            await begun;
            Input.Value = new StringReader(input);
            var errors = new StringWriter();
            var setup = new ProgramSetup(environment, output, mergesErrors ? output : errors);
            _work = VirtualProgram.RunAsync(process, setup, () => CommandRunner.RunAsync(Root, arguments, _stop.Token));
            var exitCode = await await Task.WhenAny(_killed.Task, _work);
            return (exitCode, errors.ToString());
        });
    }

    public override async Task<Ended> KillAsync()
    {
        if (_work is not { IsCompleted: true })
        {
            await _process.KillAsync();
            _killed.TrySetResult(Killed);
        }

        return await EndAsync();
    }

    public override void Stop() => _stop.Cancel();

    protected override void Release() => _ = KillAsync();

    [LibraryImport("libc", EntryPoint = "dup2")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Duplicate(int from, int to);

    private sealed class InputRouter : TextReader
    {
        public override int Peek() => Input.Value?.Peek() ?? -1;

        public override int Read() => Input.Value?.Read() ?? -1;
    }
}
