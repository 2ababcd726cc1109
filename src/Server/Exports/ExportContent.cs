using System.Text.RegularExpressions;

namespace Masterplan.Server.Exports;

/// <summary>Reads the decrypted content of an export. Encryption proves only that its writer knew the passphrase.</summary>
internal sealed class ExportContent(Stream content, string file) : IDisposable
{
    private const int MostNames = 1_000;
    private const int LongestName = 63;

    /// <summary>PostgreSQL and SQLite store no larger value.</summary>
    private const int LargestValue = 1_000_000_000;

    /// <summary>Names of tables and columns become parts of SQL statements.</summary>
    private static readonly Regex NamePattern = new(@"^[A-Za-z_][A-Za-z0-9_]*\z");
    private readonly BinaryReader _reader = new(content);

    public static ExportException Malformed(string file, Exception cause) =>
        new($"The content of '{file}' is malformed: {cause.Message} Nothing was changed. Export the data again.", cause);

    public RowKind Kind() => Read(() => (RowKind)_reader.ReadByte());

    public bool IsAtEnd() => Read(() => content.ReadByte() == -1);

    public long Number() => Read(_reader.Read7BitEncodedInt64);

    public string Name() => Read(() => Encoding.UTF8.GetString(Bytes(LongestName)) is var name && NamePattern.IsMatch(name)
        ? name
        : throw new InvalidDataException($"'{name}' is not the name of a table or a column."));

    public List<T> List<T>(Func<T> item) => [.. Enumerable.Range(0, Read(() => Length(MostNames))).Select(_ => item())];

    public object? Value() => Read<object?>(() => (ValueKind)_reader.ReadByte() switch
    {
        ValueKind.Nothing => null,
        ValueKind.False => false,
        ValueKind.True => true,
        ValueKind.Integer => _reader.Read7BitEncodedInt64(),
        ValueKind.Real => _reader.ReadDouble(),
        ValueKind.Text => Encoding.UTF8.GetString(Bytes(LargestValue)),
        ValueKind.Bytes => Bytes(LargestValue),
        var kind => throw new InvalidDataException($"A value begins with {kind}."),
    });

    public void Dispose() => _reader.Dispose();

    private int Length(int most) => _reader.Read7BitEncodedInt() is var length && length >= 0 && length <= most
        ? length
        : throw new InvalidDataException($"A length of {length} is not between 0 and {most}.");

    /// <summary>The buffer grows with the bytes that arrive, so a false length takes no memory.</summary>
    private byte[] Bytes(int most)
    {
        var length = Length(most);
        var bytes = new byte[Math.Min(length, Chunks.Length)];
        content.ReadExactly(bytes);
        while (bytes.Length < length)
        {
            var filled = bytes.Length;
            Array.Resize(ref bytes, (int)Math.Min(length, 4L * filled));
            content.ReadExactly(bytes.AsSpan(filled));
        }

        return bytes;
    }

    private T Read<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is EndOfStreamException or InvalidDataException or FormatException)
        {
            throw Malformed(file, exception);
        }
    }
}
