using System.Buffers;

namespace Masterplan.Runtime.Json;

/// <summary>
/// System.Text.Json borrows its buffers from a pool, which then keeps one of each size for every thread.
/// A few values of some megabytes would fill the heap that way.
/// </summary>
internal static class UnpooledJson
{
    private const int LargestKept = 64 * 1024;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _kept;

    public static string Write(object? value, Type type)
    {
        var buffer = _kept ?? new();
        _kept = null;
        buffer.ResetWrittenCount();
        using (var writer = new Utf8JsonWriter(buffer, new() { Encoder = RuntimeJson.Options.Encoder, SkipValidation = true }))
            JsonSerializer.Serialize(writer, value, type, RuntimeJson.Options);

        _kept = buffer.Capacity <= LargestKept ? buffer : null;
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    public static T? Read<T>(string json) => json.Length <= LargestKept
        ? JsonSerializer.Deserialize<T>(json, RuntimeJson.Options)
        : JsonSerializer.Deserialize<T>(Encoding.UTF8.GetBytes(json), RuntimeJson.Options);

    public static string? ReadString(ref Utf8JsonReader reader)
    {
        if (!reader.ValueIsEscaped || reader.ValueSpan.Length <= LargestKept)
            return reader.GetString();

        var bytes = new byte[reader.ValueSpan.Length];
        return Encoding.UTF8.GetString(bytes, 0, reader.CopyString(bytes));
    }
}
