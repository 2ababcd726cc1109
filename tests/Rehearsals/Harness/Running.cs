using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using System.Threading.Channels;

namespace Masterplan.Rehearsals.Harness;

/// <summary>A command whose lines are read as they come: a process of its own, or one inside this process.</summary>
public sealed class Running : IDisposable
{
    private readonly string command;
    private readonly Process? process;
    private readonly Channel<Line> unread = Channel.CreateUnbounded<Line>();
    private readonly ConcurrentQueue<Line> lines = new();
    private readonly Task<(int ExitCode, string Errors)> ending;
    private readonly string? data;
    private readonly CancellationTokenSource stop = new();
    private bool isDisposed;

    private Running(string command, Process process)
    {
        (this.command, this.process) = (command, process);
        ending = EndAsync(process);
    }

    private Running(string[] arguments, IReadOnlyDictionary<string, string?> environment, string? data, Func<Task> begin)
    {
        (command, this.data) = ($"masterplan {string.Join(' ', arguments)}", data);
        ending = EndAsync(arguments, environment, begin);
    }

    /// <summary>The process that runs it.</summary>
    public int Id => process?.Id ?? Environment.ProcessId;

    public static Running Start(string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string?> environment)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true, RedirectStandardInput = true };
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        var process = Process.Start(start)!;
        process.StandardInput.Close();
        return new($"{Path.GetFileName(program)} {string.Join(' ', start.ArgumentList)}", process);
    }

    /// <summary>Runs one of the program's commands inside this process.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="environment">Its settings.</param>
    /// <param name="data">Its data folder; null if it works through a server.</param>
    /// <param name="begin">What must have been done before it starts.</param>
    public static Running Inside(string[] arguments, IReadOnlyDictionary<string, string?> environment, string? data, Func<Task> begin) => new(arguments, environment, data, begin);

    /// <summary>The next line; null at the end of the output.</summary>
    public async Task<Line?> NextAsync()
    {
        using var guard = new CancellationTokenSource(ProgramUnderTest.Guard);
        try
        {
            return await unread.Reader.ReadAsync(guard.Token);
        }
        catch (ChannelClosedException)
        {
            return null;
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"`{command}` printed nothing for {ProgramUnderTest.Guard}. Its last lines:\n{string.Join('\n', lines.TakeLast(8))}");
        }
    }

    /// <summary>Reads on until a line that is wanted; null when none came.</summary>
    public async Task<Line?> NextAsync(Func<Line, bool> wanted)
    {
        while (await NextAsync() is { } line)
        {
            if (wanted(line))
                return line;
        }

        return null;
    }

    /// <summary>SIGKILL; inside this process, the databases take nothing more from it.</summary>
    public async Task<Ended> KillAsync()
    {
        if (process is not null)
        {
            process.Kill();
            return await EndAsync();
        }

        using var cut = data is null ? null : new StorageCut(data, checkpoints: 0);
        await stop.CancelAsync();
        return await EndAsync() with { ExitCode = 137 };
    }

    /// <summary>SIGTERM.</summary>
    public void Stop()
    {
        if (process is null)
            stop.Cancel();
        else
            Process.Start("kill", ["-TERM", $"{Id}"]).WaitForExit();
    }

    /// <summary>A script has as much time as all of its commands.</summary>
    public async Task<Ended> EndAsync(int commands = 1)
    {
        var guard = ProgramUnderTest.Guard * commands;
        try
        {
            var (exitCode, errors) = await ending.WaitAsync(guard);
            return new(command, exitCode, [.. lines], errors);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"`{command}` did not end within {guard}. Its last lines:\n{string.Join('\n', lines.TakeLast(8))}");
        }
    }

    public void Dispose()
    {
        if (isDisposed)
            return;
        isDisposed = true;
        if (process is null)
        {
            stop.Cancel();
            return;
        }

        if (!process.HasExited)
            process.Kill();
        process.Dispose();
    }

    private async Task<(int ExitCode, string Errors)> EndAsync(Process process)
    {
        var errors = process.StandardError.ReadToEndAsync();
        while (await process.StandardOutput.ReadLineAsync() is { } text)
            Add(text);
        unread.Writer.Complete();
        await process.WaitForExitAsync();
        return (process.ExitCode, await errors);
    }

    private async Task<(int ExitCode, string Errors)> EndAsync(string[] arguments, IReadOnlyDictionary<string, string?> environment, Func<Task> begin)
    {
        await begin();
        using var errors = new StringWriter();
        await using var output = new LineWriter(Add);
        var exitCode = await InsideProgram.RunAsync(arguments, environment, output, errors, stop.Token);
        unread.Writer.Complete();
        return (exitCode, errors.ToString());
    }

    private void Add(string text)
    {
        var line = new Line(text);
        lines.Enqueue(line);
        unread.Writer.TryWrite(line);
    }

    private sealed class LineWriter(Action<string> add) : TextWriter
    {
        private readonly StringBuilder line = new();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            if (value != '\n')
            {
                line.Append(value);
                return;
            }

            add(line.ToString());
            line.Clear();
        }
    }
}
