using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

/// <summary>The standard output, or a new file that only its owner can read. The file gets its name only when it is whole.</summary>
internal sealed class ArchiveTarget : IDisposable
{
    public const string StandardOutput = "-";

    private readonly Stream _stream;

    private ArchiveTarget(string name, Stream stream) => (Name, _stream) = (name, stream);

    /// <summary>A full path, or <see cref="StandardOutput"/>.</summary>
    public string Name { get; }

    public bool IsFile => Name != StandardOutput;

    public string Shown => IsFile ? $"'{Name}'" : "the standard output";

    public static ArchiveTarget Open(string name)
    {
        if (name != StandardOutput)
            return Create(Path.GetFullPath(name));
        if (!Console.IsOutputRedirected)
            throw Refusal("The keys would appear on this terminal. Add a pipe, or name a file.");

        return new(name, Platform.OpenStandardOutput());
    }

    public void Write(ReadOnlyMemory<byte> content) => Guard(() => _stream.Write(content.Span));

    public void Complete() => Guard(() =>
    {
        if (_stream is not FileStream file)
            return;

        file.Flush(flushToDisk: true);
        file.Dispose();
        if (IsFile)
            File.Move(file.Name, Name, overwrite: false);
    });

    public void Dispose()
    {
        _stream.Dispose();
        if (IsFile)
            File.Delete(((FileStream)_stream).Name);
    }

    private static ConfigurationException Refusal(string problem) => new("The option --out", "", problem);

    private static ArchiveTarget Create(string path)
    {
        if (Path.Exists(path))
            throw Refusal($"'{path}' exists. Name a new file, or - for a pipe.");

        var folder = Path.GetDirectoryName(path)!;
        if (!Directory.Exists(folder))
            throw Refusal($"'{path}' cannot be created, because the folder '{folder}' does not exist.");

        try
        {
            var partial = $"{path}.{RandomNumberGenerator.GetHexString(6, lowercase: true)}.partial";
            return new(path, new FileStream(partial, Platform.PrivateFile()));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Refusal($"'{path}' cannot be created: {exception.Message}");
        }
    }

    private void Guard(Action act)
    {
        try
        {
            act();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Refusal($"The backup cannot be written to {Shown}: {exception.Message}");
        }
    }
}
