using System.Collections.Concurrent;
using System.Text;
using System.Threading.Channels;

namespace Masterplan.Rehearsals.Harness;

/// <summary>A command whose lines are read as they come. The guard bounds each wait for it, on the clock that it runs on.</summary>
public abstract class Running(string command, TimeProvider clock, TimeSpan guard) : IDisposable
{
    protected const int Killed = 137;

    private readonly Channel<Line> _unread = Channel.CreateUnbounded<Line>();
    private readonly ConcurrentQueue<Line> _lines = new();
    private Task<(int ExitCode, string Errors)> _ending = null!;
    private bool _isDisposed;

    /// <summary>The process that runs it.</summary>
    public virtual int Id => Environment.ProcessId;

    /// <summary>The next line; null at the end of the output.</summary>
    public async Task<Line?> NextAsync()
    {
        using var limit = new CancellationTokenSource(guard, clock);
        try
        {
            return await _unread.Reader.ReadAsync(limit.Token);
        }
        catch (ChannelClosedException)
        {
            return null;
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"`{command}` printed nothing for {guard}. Its last lines:\n{string.Join('\n', _lines.TakeLast(8))}");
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

    /// <summary>SIGKILL.</summary>
    public abstract Task<Ended> KillAsync();

    /// <summary>SIGTERM.</summary>
    public abstract void Stop();

    /// <summary>A script has as much time as all of its commands.</summary>
    public async Task<Ended> EndAsync(int commands = 1)
    {
        try
        {
            var (exitCode, errors) = await _ending.WaitAsync(guard * commands, clock);
            return new(command, exitCode, [.. _lines], errors);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"`{command}` did not end within {guard * commands}. Its last lines:\n{string.Join('\n', _lines.TakeLast(8))}");
        }
    }

    public void Dispose()
    {
        if (!_isDisposed)
            Release();
        _isDisposed = true;
        GC.SuppressFinalize(this);
    }

    /// <summary>Ends the command if it still runs.</summary>
    protected abstract void Release();

    /// <summary>Starts the work, which writes the command's output.</summary>
    protected void Follow(Func<TextWriter, Task<(int ExitCode, string Errors)>> work) => _ending = FollowAsync(work);

    private async Task<(int ExitCode, string Errors)> FollowAsync(Func<TextWriter, Task<(int ExitCode, string Errors)>> work)
    {
        try
        {
            return await work(new LineWriter(Add));
        }
        finally
        {
            _unread.Writer.Complete();
        }
    }

    private void Add(string text)
    {
        var line = new Line(text);
        _lines.Enqueue(line);
        _unread.Writer.TryWrite(line);
    }

    private sealed class LineWriter(Action<string> add) : TextWriter
    {
        private readonly StringBuilder _line = new();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            if (value != '\n')
            {
                _line.Append(value);
                return;
            }

            add(_line.ToString());
            _line.Clear();
        }
    }
}
