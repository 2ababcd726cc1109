using System.Diagnostics;

namespace Masterplan.Rehearsals.Harness;

/// <summary>A command in a process of its own.</summary>
internal sealed class ChildProcess : Running
{
    private readonly Process _process;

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
        var errors = _process.StandardError.ReadToEndAsync();
        while (await _process.StandardOutput.ReadLineAsync() is { } text)
            output.WriteLine(text);
        await _process.WaitForExitAsync();
        return (_process.ExitCode, await errors);
    }
}
