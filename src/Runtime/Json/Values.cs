using System.Collections;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using System.Xml;

namespace Masterplan.Runtime.Json;

internal static class Values
{
    public static T? To<T>(object? value) => typeof(T) != typeof(object) && value is T same ? same : (T?)To(value, typeof(T));

    /// <summary>Throws a <see cref="FormatException"/> that names the value and the type.</summary>
    public static object? To(object? value, Type type)
    {
        var target = Nullable.GetUnderlyingType(type) ?? type;
        if (value is null or JsonElement { ValueKind: JsonValueKind.Null or JsonValueKind.Undefined })
            return type.IsValueType && target == type ? Activator.CreateInstance(type) : null;
        if (target == typeof(object) && value is RawJson large)
            return JsonSerializer.Deserialize<object>(large.Utf8.Span, RuntimeJson.Options);
        if (target == typeof(object))
            return value is JsonElement or JsonNode ? Plain(value) : value;
        if (target.IsInstanceOfType(value))
            return value;
        try
        {
            return Convert(value, target);
        }
        catch (Exception e) when (e is FormatException or JsonException or InvalidCastException or OverflowException or ArgumentException
            or NotSupportedException)
        {
            throw new FormatException($"The value {Shown(value)} is not a {NameOf(target)}.", e);
        }
    }

    /// <summary>Takes a sequence, a JSON array as text, or a single value.</summary>
    public static IEnumerable<object?> Items(object? value) => value switch
    {
        null => [],
        string text when text.AsSpan().TrimStart().StartsWith("[") => RuntimeJson.Deserialize<List<object?>>(text)!,
        string text => [text],
        JsonElement or JsonNode => RuntimeJson.Deserialize<object>(JsonOf(value)) is List<object?> list ? list : [value],
        IDictionary => [value],
        IEnumerable sequence => sequence.Cast<object?>(),
        _ => [value],
    };

    /// <summary>Converts to plain JSON data, so that a value is the same before and after it is stored.</summary>
    public static object? Plain(object? value) => value switch
    {
        null or string or bool or int or long or double or RawJson => value,
        _ => RuntimeJson.Deserialize<object>(JsonOf(value)),
    };

    public static string JsonOf(object? value) => value switch
    {
        null => "null",
        string => RuntimeJson.Serialize(value),
        RawJson raw => raw.ToString(),
        JsonElement element => element.GetRawText(),
        JsonNode node => node.ToJsonString(RuntimeJson.Options),
        _ => UnpooledJson.Write(value, value.GetType()),
    };

    public static bool IsJson(string text)
    {
        try
        {
            JsonDocument.Parse(text).Dispose();
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>Unlike a conversion, it refuses a text that is no JSON.</summary>
    public static JsonElement Parse(string json) => IsJson(json)
        ? To<JsonElement>(json)
        : throw new FormatException($"The value {Shown(json)} is not JSON.");

    public static string NameOf(Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(NameOf))}>"
        : type.Name;

    private static object? Convert(object value, Type target) => value switch
    {
        JsonElement { ValueKind: JsonValueKind.String } element => FromText(element.GetString()!, target),
        JsonValue node when node.GetValueKind() == JsonValueKind.String => FromText(node.GetValue<string>(), target),
        string text => FromText(text, target),
        _ when target == typeof(string) => TextOf(value),
        List<object?> numbers when target == typeof(byte[]) => numbers.Select(To<byte>).ToArray(),

        // A cast would round to 15 digits.
        double when target == typeof(decimal) => FromNumberText(TextOf(value), target),
        decimal when target == typeof(double) => FromNumberText(TextOf(value), target),
        IConvertible number when target.IsPrimitive || target == typeof(decimal) => FromNumber(number, target),
        IConvertible number when target.IsEnum => Enum.ToObject(target, number),
        RawJson large => JsonSerializer.Deserialize(large.Utf8.Span, target, RuntimeJson.Options),
        _ => JsonSerializer.Deserialize(JsonOf(value), target, RuntimeJson.Options),
    };

    private static object FromNumber(IConvertible number, Type target)
    {
        if (number is double or float or decimal && target != typeof(double) && target != typeof(float) && target != typeof(decimal))
        {
            var exact = number.ToDecimal(CultureInfo.InvariantCulture);
            if (exact != decimal.Truncate(exact))
                throw new FormatException("It has a fraction.");
        }

        return System.Convert.ChangeType(number, target, CultureInfo.InvariantCulture);
    }

    private static string TextOf(object value) => value switch
    {
        bool flag => flag ? "true" : "false",
        DateTime or DateTimeOffset or DateOnly or TimeOnly or Uri or byte[] => (string)Plain(value)!,
        IFormattable formattable => formattable.ToString(null, CultureInfo.InvariantCulture),
        JsonElement { ValueKind: not (JsonValueKind.Object or JsonValueKind.Array) } element => element.GetRawText(),
        _ => JsonOf(value),
    };

    private static object? FromText(string text, Type target)
    {
        var culture = CultureInfo.InvariantCulture;
        if (target == typeof(string)) return text;
        if (target == typeof(TimeSpan)) return DurationText.Parse(text) ?? AsReleased(text);
        if (target == typeof(DateTimeOffset)) return DateTimeOffset.Parse(text, culture, DateTimeStyles.AssumeUniversal);
        if (target == typeof(DateTime)) return DateTime.Parse(text, culture, DateTimeStyles.RoundtripKind);
        if (target == typeof(DateOnly)) return DateOnly.FromDateTime(To<DateTimeOffset>(text).DateTime);
        if (target == typeof(TimeOnly)) return TimeOnly.FromDateTime(To<DateTimeOffset>(text).DateTime);
        if (target == typeof(Guid)) return Guid.Parse(text);
        if (target == typeof(Uri)) return new Uri(text, UriKind.RelativeOrAbsolute);
        if (target == typeof(byte[])) return System.Convert.FromBase64String(text);
        if (target.IsEnum) return Enum.Parse(target, text, ignoreCase: true);
        if (target == typeof(bool)) return bool.Parse(text);
        if (target.IsPrimitive || target == typeof(decimal)) return FromNumberText(text, target);
        if (target == typeof(JsonElement)) return JsonSerializer.SerializeToElement(To<JsonNode>(text));
        if (target == typeof(JsonNode)) return IsJson(text) ? JsonNode.Parse(text) : JsonValue.Create(text);
        return JsonSerializer.Deserialize(text, target, RuntimeJson.Options);
    }

    /// <summary>Published workflows may have 2 for two days, or 01:30 for an hour and a half.</summary>
    private static TimeSpan AsReleased(string text) =>
        text.StartsWith('P') ? XmlConvert.ToTimeSpan(text) : TimeSpan.Parse(text, CultureInfo.InvariantCulture);

    private static object FromNumberText(string text, Type target) =>
        target == typeof(double) || target == typeof(float)
            ? System.Convert.ChangeType(double.Parse(text, CultureInfo.InvariantCulture), target, CultureInfo.InvariantCulture)
            : FromNumber(decimal.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture), target);

    private static string Shown(object value)
    {
        var text = value as string ?? JsonOf(value);
        return $"'{(text.Length > 80 ? text[..80] + "…" : text)}'";
    }
}

public static class RuntimeJson
{
    /// <summary>The input with a run's request. Every reader of the run loads it, and few need its body.</summary>
    internal const string RequestInput = "HttpRequest";

    public static JsonSerializerOptions Options { get; } = Create(indented: false);

    public static JsonSerializerOptions Indented { get; } = Create(indented: true);

    public static string Serialize<T>(T value) => UnpooledJson.Write(value, typeof(T));

    public static T? Deserialize<T>(string json)
    {
        if (typeof(T) == typeof(Dictionary<string, object?>) && RawJson.BeginsWithLarge(json, RequestInput))
            return (T)(object)RawJson.ReadFields(Encoding.UTF8.GetBytes(json), kept: RequestInput);

        return UnpooledJson.Read<T>(json);
    }

    private static JsonSerializerOptions Create(bool indented) => new(JsonSerializerDefaults.Web)
    {
        WriteIndented = indented,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals,
        ReferenceHandler = ReferenceHandler.IgnoreCycles,
        Converters = { new JsonStringEnumConverter(), new PlainObjectConverter() },
    };
}
