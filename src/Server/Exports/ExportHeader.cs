using System.Buffers.Binary;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;

namespace Masterplan.Server.Exports;

/// <summary>The file begins with <c>masterplan export</c>, a line end, four bytes of length, and this as JSON. All that follows is bound to
/// these bytes. Later formats keep these members, so that a program can always name the version that reads a file.</summary>
internal sealed record ExportHeader
{
    public const int NewestFormat = 1;
    private const int Longest = 64 * 1024;

    /// <summary>OWASP recommends 210,000 for PBKDF2 with SHA-512.</summary>
    public const int Iterations = 600_000;
    private static readonly byte[] Mark = Encoding.ASCII.GetBytes("masterplan export\n");

    public required int Format { get; init; }

    public required string Program { get; init; }

    public required DateTimeOffset MadeAt { get; init; }

    /// <summary>The version of the tables; 0 for format 0, which has <see cref="Schemas"/> instead.</summary>
    public int Schema { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonObject? Schemas { get; init; }

    public required long RunsUnderWay { get; init; }

    public required byte[] Salt { get; init; }

    public required int Rounds { get; init; }

    public static string ThisProgram { get; } = typeof(ExportHeader).Assembly.GetName().Version!.ToString(3);

    public static ExportHeader New(int schema, long runsUnderWay, TimeProvider clock, int rounds = Iterations) => new()
    {
        Format = NewestFormat,
        Program = ThisProgram,
        MadeAt = clock.GetUtcNow(),
        Schema = schema,
        RunsUnderWay = runsUnderWay,
        Salt = RandomNumberGenerator.GetBytes(32),
        Rounds = rounds,
    };

    public byte[] ToBytes()
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(this, JsonSerializerOptions.Web);
        var bytes = new byte[Mark.Length + sizeof(int) + json.Length];
        Mark.CopyTo(bytes, 0);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(Mark.Length), json.Length);
        json.CopyTo(bytes, Mark.Length + sizeof(int));
        return bytes;
    }

    public static (ExportHeader Header, byte[] Bytes) Read(Stream file, string name)
    {
        var start = new byte[Mark.Length + sizeof(int)];
        var length = file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false) == start.Length
            ? BinaryPrimitives.ReadInt32LittleEndian(start.AsSpan(Mark.Length)) : 0;
        if (!start.AsSpan().StartsWith(Mark) || length is <= 0 or > Longest)
            throw new ExportException($"'{name}' is no export of "
                + "Masterplan's, or its beginning is damaged. Nothing was changed. Name a file that `masterplan export` wrote.");
        var json = new byte[length];
        var isWhole = file.ReadAtLeast(json, length, throwOnEndOfStream: false) == length;
        return (isWhole ? Parse(json) : null) is { } header
            ? (header, [.. start, .. json])
            : throw new ExportException($"The beginning of '{name}' is damaged or cut short. Nothing was changed. Use another copy of it.");
    }

    public void RefuseNewer(string name, int schema)
    {
        if (Format > NewestFormat || Schema > schema)
            throw new ExportException($"'{name}' was written by Masterplan {Program}, which is newer than this program, {ThisProgram}. "
                + $"Nothing was changed. Import it with {Program} or a later release.");
    }

    private static ExportHeader? Parse(byte[] json)
    {
        try
        {
            // A damaged number of rounds shall not keep the machine busy for ever.
            var header = JsonSerializer.Deserialize<ExportHeader>(json, JsonSerializerOptions.Web);
            var isComplete = header is { Rounds: > 0 and <= 100 * Iterations, Salt: not null };
            return isComplete && header is { Schema: > 0 } or { Schema: 0, Schemas: not null } ? header : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

internal sealed class ExportException(string message, Exception? inner = null) : MasterplanException(message, isTransient: false, inner)
{
    public override int ExitCode => ExitCodes.Store;
}

/// <summary>Encrypts chunks with AES-256-GCM, or decrypts those of a named file. The nonce counts them and marks the last. Each chunk is
/// bound to the tag of the one before, the first to the header's proof. So no chunk can be changed, moved, removed or added.</summary>
internal sealed class Chunks(ExportKey key, string? file = null) : ICryptoTransform
{
    public const int Length = 64 * 1024;
    public const int TagLength = 16;
    private readonly AesGcm _cipher = new(key.Key, TagLength);
    private byte[] _before = key.Proof;
    private byte[]? _held;
    private long _count;

    public int InputBlockSize => file is null ? Length : Length + TagLength;

    public int OutputBlockSize => file is null ? Length + TagLength : Length;

    public bool CanTransformMultipleBlocks => false;

    public bool CanReuseTransform => false;

    /// <summary>Holds back one chunk, because the last one is marked.</summary>
    public int TransformBlock(byte[] inputBuffer, int inputOffset, int inputCount, byte[] outputBuffer, int outputOffset)
    {
        var ready = _held is null ? [] : Transform(_held, isLast: false);
        _held = inputBuffer[inputOffset..(inputOffset + inputCount)];
        ready.CopyTo(outputBuffer, outputOffset);
        return ready.Length;
    }

    public byte[] TransformFinalBlock(byte[] inputBuffer, int inputOffset, int inputCount)
    {
        var rest = inputBuffer[inputOffset..(inputOffset + inputCount)];
        if (_held is null || rest.Length == 0)
            return Transform(_held ?? rest, isLast: true);
        return [.. Transform(_held, isLast: false), .. Transform(rest, isLast: true)];
    }

    public void Dispose() => _cipher.Dispose();

    private byte[] Transform(byte[] chunk, bool isLast)
    {
        var nonce = new byte[12];
        BinaryPrimitives.WriteInt64BigEndian(nonce, _count++);
        nonce[^1] = isLast ? (byte)1 : (byte)0;
        var result = file is null ? Encrypt(nonce, chunk) : Decrypt(nonce, chunk);
        _before = (file is null ? result : chunk)[^TagLength..];
        return result;
    }

    private byte[] Encrypt(byte[] nonce, byte[] plain)
    {
        var chunk = new byte[plain.Length + TagLength];
        _cipher.Encrypt(nonce, plain, chunk.AsSpan(0, plain.Length), chunk.AsSpan(plain.Length), _before);
        return chunk;
    }

    private byte[] Decrypt(byte[] nonce, byte[] chunk)
    {
        try
        {
            var plain = chunk.Length < TagLength ? throw new AuthenticationTagMismatchException() : new byte[chunk.Length - TagLength];
            _cipher.Decrypt(nonce, chunk.AsSpan(0, plain.Length), chunk.AsSpan(plain.Length), plain, _before);
            return plain;
        }
        catch (AuthenticationTagMismatchException exception)
        {
            var place = _count * (Length + TagLength);
            throw new ExportException(
                $"'{file}' is damaged or cut short, near byte {place}. Nothing was changed. Use another copy of it.", exception);
        }
    }
}
