using System.Collections.Concurrent;
using System.Diagnostics;

namespace Masterplan.Rehearsals.Harness;

/// <summary>A command in a process of its own.</summary>
internal sealed class ChildProcess : Running
{
    private readonly Process _process;
    private readonly ConcurrentQueue<string> _errors = new();

    public ChildProcess(string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string?> environment)
        : base($"{Path.GetFileName(program)} {string.Join(' ', arguments)}", TimeProvider.System, ProgramUnderTest.Guard)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true, RedirectStandardInput = true };
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        _process = Process.Start(start)!;
        _process.StandardInput.Close();
        Follow(ReadAsync);
    }

    public override int Id => _process.Id;

    public string ErrorsSoFar => string.Concat(_errors);

    public override Task<Ended> KillAsync()
    {
        _process.Kill();
        return EndAsync();
    }

    public override void Stop() => Process.Start("kill", ["-TERM", $"{Id}"]).WaitForExit();

    protected override void Release()
    {
        if (!_process.HasExited)
            _process.Kill();
        _process.Dispose();
    }

    private async Task<(int ExitCode, string Errors)> ReadAsync(TextWriter output)
    {
        var errors = ReadErrorsAsync();
        while (await _process.StandardOutput.ReadLineAsync() is { } text)
            output.WriteLine(text);
        await _process.WaitForExitAsync();
        return (_process.ExitCode, await errors);
    }

    private async Task<string> ReadErrorsAsync()
    {
        var buffer = new char[4096];
        while (await _process.StandardError.ReadAsync(buffer) is > 0 and var count)
            _errors.Enqueue(new(buffer, 0, count));
        return ErrorsSoFar;
    }
}
