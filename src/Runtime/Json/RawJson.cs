using System.Runtime.InteropServices;
using System.Text.Json.Serialization;

namespace Masterplan.Runtime.Json;

/// <summary>A large object or list that stays JSON until it is read. As plain data, it needs ten times the memory.</summary>
[JsonConverter(typeof(Converter))]
public sealed class RawJson
{
    /// <summary>In bytes.</summary>
    public const int Large = 256 * 1024;

    /// <summary>A run's input adds two levels, and its reader takes 64.</summary>
    private const int MaxDepth = 62;

    private RawJson(ReadOnlyMemory<byte> utf8) => Utf8 = utf8;

    public ReadOnlyMemory<byte> Utf8 { get; }

    /// <summary>Null unless it is a large object or list. Throws a <see cref="JsonException"/> if it is no JSON.</summary>
    public static RawJson? IfLarge(ReadOnlyMemory<byte> utf8)
    {
        var reader = new Utf8JsonReader(utf8.Span, new() { MaxDepth = MaxDepth });
        reader.Read();
        var isLarge = SkipsLarge(ref reader);
        reader.Read();
        return isLarge ? new(utf8) : null;
    }

    public static RawJson Of(object value) => new(Encoding.UTF8.GetBytes(Values.JsonOf(value)));

    public override string ToString() => Encoding.UTF8.GetString(Utf8.Span);

    /// <summary>Reads an object as plain data, except for one field if that is large.</summary>
    internal static Dictionary<string, object?> ReadFields(ReadOnlyMemory<byte> utf8, string kept)
    {
        var fields = new Dictionary<string, object?>();
        var reader = new Utf8JsonReader(utf8.Span);
        reader.Read();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            var name = reader.GetString()!;
            reader.Read();
            var ahead = reader;
            if (name == kept && SkipsLarge(ref ahead))
            {
                fields[name] = new RawJson(utf8[(int)reader.TokenStartIndex..(int)ahead.BytesConsumed]);
                reader = ahead;
            }
            else
                fields[name] = PlainObjectConverter.ReadValue(ref reader);
        }

        return fields;
    }

    /// <summary>True for the stored input of a run that a large request has started or resumed.</summary>
    internal static bool BeginsWithLarge(string json, string field) =>
        json.Length > Large && json.StartsWith($"{{\"{field}\":", StringComparison.Ordinal);

    private static bool SkipsLarge(ref Utf8JsonReader reader)
    {
        var start = reader.BytesConsumed;
        reader.Skip();
        return reader.BytesConsumed - start > Large;
    }

    private sealed class Converter : JsonConverter<RawJson>
    {
        public override RawJson Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(JsonMarshal.GetRawUtf8Value(JsonElement.ParseValue(ref reader)).ToArray());

        public override void Write(Utf8JsonWriter writer, RawJson value, JsonSerializerOptions options) =>
            writer.WriteRawValue(value.Utf8.Span, skipInputValidation: true);
    }
}
