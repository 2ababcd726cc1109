using System.Text.Json.Serialization;

namespace Masterplan.Runtime.Json;

/// <summary>Reads values of type object as plain data: string, long, double, decimal, bool, list and dictionary.</summary>
internal sealed class PlainObjectConverter : JsonConverter<object?>
{
    private const int DigitsOfDouble = 15;
    private const int Segment = 16 * 1024;

    public override bool HandleNull => true;

    public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => ReadValue(ref reader);

    public override void Write(Utf8JsonWriter writer, object? value, JsonSerializerOptions options)
    {
        if (value is null)
            writer.WriteNullValue();
        else if (value.GetType() == typeof(object))
            writer.WriteRawValue("{}");
        else if (value is string { Length: > Segment } text)
            WriteInSegments(writer, text);
        else
            JsonSerializer.Serialize(writer, value, value.GetType(), options);
    }

    public static object? ReadValue(ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.Null => null,
        JsonTokenType.True => true,
        JsonTokenType.False => false,
        JsonTokenType.String => UnpooledJson.ReadString(ref reader),
        JsonTokenType.Number => reader.TryGetInt64(out var whole) ? whole : ReadNumber(ref reader),
        JsonTokenType.StartArray => ReadArray(ref reader),
        JsonTokenType.StartObject => ReadObject(ref reader),
        _ => throw new JsonException($"Unexpected token {reader.TokenType}."),
    };

    /// <summary>To escape a text at once, the writer would take buffers of many times its size.</summary>
    private static void WriteInSegments(Utf8JsonWriter writer, ReadOnlySpan<char> text)
    {
        for (; text.Length > Segment; text = text[Segment..])
            writer.WriteStringValueSegment(text[..Segment], isFinalSegment: false);
        writer.WriteStringValueSegment(text, isFinalSegment: true);
    }

    /// <summary>A decimal only if a double would lose digits.</summary>
    private static object ReadNumber(ref Utf8JsonReader reader)
    {
        var rounded = reader.GetDouble();
        if (reader.ValueSpan.Length <= DigitsOfDouble || !reader.TryGetDecimal(out var exact))
            return rounded;

        var text = rounded.ToString(CultureInfo.InvariantCulture);
        var fits = decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var kept) && kept == exact;
        return fits ? rounded : exact;
    }

    private static List<object?> ReadArray(ref Utf8JsonReader reader)
    {
        var list = new List<object?>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            list.Add(ReadValue(ref reader));
        return list;
    }

    private static Dictionary<string, object?> ReadObject(ref Utf8JsonReader reader)
    {
        var map = new Dictionary<string, object?>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            var name = reader.GetString()!;
            reader.Read();
            map[name] = ReadValue(ref reader);
        }

        return map;
    }
}
