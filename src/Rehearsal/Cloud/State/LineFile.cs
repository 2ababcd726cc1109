namespace Masterplan.Rehearsal.Cloud.State;

/// <summary>Appended lines survive a kill of the process. An incomplete last line is dropped at the next start.</summary>
internal sealed class LineFile : IDisposable
{
    private const byte NewLine = (byte)'\n';
    private readonly string _path;
    private FileStream _stream;

    public LineFile(string path)
    {
        _path = path;
        var bytes = File.Exists(path) ? File.ReadAllBytes(path) : [];
        var whole = bytes.AsSpan().LastIndexOf(NewLine) + 1;
        Lines = WholeLines(bytes);
        _stream = Open(path, FileMode.OpenOrCreate);
        _stream.SetLength(whole);
        _stream.Position = whole;
        Count = Lines.Count;
    }

    public IReadOnlyList<ReadOnlyMemory<byte>> Lines { get; private set; }

    public int Count { get; private set; }

    /// <summary>Creates or replaces a whole file.</summary>
    public static void Write(string path, IEnumerable<byte[]> lines)
    {
        using var file = new LineFile(path);
        file.Replace(lines);
    }

    public void Append(ReadOnlySpan<byte> line)
    {
        var before = _stream.Position;
        try
        {
            _stream.Write((ReadOnlySpan<byte>)[.. line, NewLine]);
            Count++;
        }
        catch (IOException)
        {
            // A full disk may have written a part of the line, which must not begin the next one.
            _stream.SetLength(before);
            _stream.Position = before;
            throw;
        }
    }

    public void Replace(IEnumerable<byte[]> lines)
    {
        var next = $"{_path}.next";
        Count = 0;
        using (var output = Open(next, FileMode.Create))
        {
            foreach (var line in lines)
            {
                output.Write((ReadOnlySpan<byte>)[.. line, NewLine]);
                Count++;
            }
        }

        _stream.Dispose();
        File.Move(next, _path, overwrite: true);
        _stream = Open(_path, FileMode.Open);
        _stream.Seek(0, SeekOrigin.End);
        Lines = [];
    }

    public void Dispose() => _stream.Dispose();

    private static FileStream Open(string path, FileMode mode)
    {
        var options = new FileStreamOptions { Mode = mode, Access = FileAccess.ReadWrite, Share = FileShare.Read, BufferSize = 0 };
        if (mode is not FileMode.Open)
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new(path, options);
    }

    private static List<ReadOnlyMemory<byte>> WholeLines(byte[] bytes)
    {
        var lines = new List<ReadOnlyMemory<byte>>();
        foreach (var line in bytes.AsSpan().Split(NewLine))
            lines.Add(bytes.AsMemory(line));
        return lines[..^1];
    }
}

internal sealed class StateFolder(string path)
{
    public string Path { get; } =
        Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute).FullName;

    public string Journal => System.IO.Path.Combine(Path, "cloud.jsonl");

    public string Latencies => System.IO.Path.Combine(Path, "latencies.jsonl");

    public string Description => System.IO.Path.Combine(Path, "rehearsal.json");

    public string Log => System.IO.Path.Combine(Path, "rehearsal.log");

    public string ServeLock => System.IO.Path.Combine(Path, "serve.lock");

    public string StartLock => System.IO.Path.Combine(Path, "start.lock");
}
