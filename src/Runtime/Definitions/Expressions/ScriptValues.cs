using System.Collections;
using Jint;
using Jint.Native;
using Jint.Native.Function;
using Jint.Native.Json;
using Jint.Native.Object;
using Jint.Runtime;
using Jint.Runtime.Descriptors;
using Jint.Runtime.Interop;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Definitions.Expressions;

/// <summary>Converts values on their way into one script, and back to plain data.</summary>
internal sealed class ScriptValues(Engine engine, long largestValue)
{
    private const long LargestWhole = 9_007_199_254_740_992;

    /// <summary>Deeper JSON would overflow the stack of its parser, which ends the process.</summary>
    private const int MaxDepth = 60;
    private const int BytesOfItem = 8;
    private const int BytesOfObject = 56;

    private static readonly JsValue ToJson = "toJSON";

    /// <summary>JavaScript rounds these numbers. They keep all digits while a script only moves them.</summary>
    private readonly Dictionary<JsValue, object> _exact = new(ReferenceEqualityComparer.Instance);
    private long _size;

    /// <summary>The prototype with the members of a .NET dictionary. Null if the script names none.</summary>
    public ObjectInstance? Dictionaries { get; init; }

    public static byte[] BytesOf(JsValue value) =>
        value is JsArray items && items.All(item => item.IsNumber() && item.AsNumber() is >= 0 and <= 255)
            ? [.. items.Select(item => (byte)item.AsNumber())]
            : throw new ExpressionException("Bytes are an array of numbers from 0 to 255.");

    public static JsArray NumbersOf(Engine engine, byte[] bytes) =>
        new(engine, Array.ConvertAll(bytes, value => (JsValue)(int)value));

    /// <summary>For inputs and outputs, which are plain data.</summary>
    public JsValue CopyOf(object? value) =>
        WithMembers(value is RawJson raw ? new JsonParser(engine).Parse(raw.ToString()) : ToScript(Values.Plain(value)));

    /// <summary>Gives each object in a value the members of a dictionary. Its own fields take precedence.</summary>
    public JsValue WithMembers(JsValue value)
    {
        if (Dictionaries is null || value is not (JsObject or JsArray))
            return value;

        var parent = value.AsObject();
        foreach (var key in parent.GetOwnPropertyKeys(Types.String))
            WithMembers(parent.Get(key));
        if (parent is JsObject)
            parent.Prototype = Dictionaries;
        return parent;
    }

    public JsValue ToScript(object? value) => value switch
    {
        null => JsValue.Null,
        string text => text,
        bool flag => flag ? JsBoolean.True : JsBoolean.False,
        int number => number,
        long number and > -LargestWhole and < LargestWhole => number,
        double number when double.IsFinite(number) => number,
        long or double or decimal => Exact(value),
        DateTime or DateTimeOffset => ScriptDates.Create(engine, Values.To<string>(value)!),
        byte[] bytes => StoredBytes(bytes),
        Dictionary<string, object?> fields =>
            JsObject.CreateFromEntries(engine, fields.Select(one => KeyValuePair.Create(one.Key, ToScript(one.Value)))),
        IList items => new JsArray(engine, items.Cast<object?>().Select(ToScript).ToArray()),
        _ => CopyOf(value),
    };

    public object? ToPlain(JsValue value)
    {
        _size = 0;
        return ToPlain(value, depth: 1);
    }

    private static bool IsData(JsValue value) => value is not (JsUndefined or JsSymbol or Function);

    private static bool IsWhole(double number) => double.IsInteger(number) && Math.Abs(number) < LargestWhole;

    private JsNumber Exact(object value)
    {
        var number = new JsNumber(double.Parse(Values.To<string>(value)!, CultureInfo.InvariantCulture));
        _exact[number] = value;
        return number;
    }

    /// <summary>As text and in JSON, the bytes of a variable are Base64.</summary>
    private JsArray StoredBytes(byte[] bytes)
    {
        var numbers = NumbersOf(engine, bytes);
        var encode = new ClrFunction(engine, "toString", (_, _) => Convert.ToBase64String(BytesOf(numbers)));
        foreach (var name in new[] { "toString", "toJSON" })
            numbers.FastSetProperty(name, new PropertyDescriptor(encode, PropertyFlag.NonEnumerable));
        return numbers;
    }

    private object? ToPlain(JsValue value, int depth)
    {
        Count(value is JsString text ? BytesOfItem + text.Length : BytesOfItem);
        return value switch
        {
            JsString => value.AsString(),
            JsBoolean => value.AsBoolean(),
            JsNumber when _exact.TryGetValue(value, out var exact) => exact,
            JsNumber when IsWhole(value.AsNumber()) => (long)value.AsNumber(),
            JsNumber when double.IsFinite(value.AsNumber()) || depth == 1 => value.AsNumber(),
            JsBigInt => RuntimeJson.Deserialize<object>(TypeConverter.ToString(value)),
            ObjectInstance parent and not Function => ContentOf(parent, depth),
            _ => null,
        };
    }

    /// <summary>As JSON.stringify, which would however empty a Set or a Map.</summary>
    private object? ContentOf(ObjectInstance parent, int depth)
    {
        if (depth > MaxDepth)
            throw new ExpressionException($"Its value is nested deeper than {MaxDepth} levels, or contains itself.");

        Count(BytesOfObject);
        if (parent.Get(ToJson) is Function convert)
            return ToPlain(engine.Call(convert, parent, []), depth + 1);

        return parent switch
        {
            JsArray items => ItemsOf(items, depth),
            JsObject => FieldsOf(parent, depth),
            JsSet or JsTypedArray => ToPlain(Call(engine.Intrinsics.Array, "from", parent), depth + 1),
            JsMap => ToPlain(Call(engine.Intrinsics.Object, "fromEntries", parent), depth + 1),
            _ when Call(parent, "valueOf") is not ObjectInstance and var boxed => ToPlain(boxed, depth),
            _ => FieldsOf(parent, depth),
        };
    }

    /// <summary>The array's enumerator would skip its holes.</summary>
    private List<object?> ItemsOf(JsArray array, int depth)
    {
        var items = new List<object?>();
        for (var index = 0u; index < array.Length; index++)
            items.Add(ToPlain(array[index], depth + 1));
        return items;
    }

    private Dictionary<string, object?> FieldsOf(ObjectInstance parent, int depth)
    {
        var fields = new Dictionary<string, object?>();
        foreach (var key in parent.GetOwnPropertyKeys(Types.String))
        {
            if (parent.GetOwnProperty(key).Enumerable && parent.Get(key) is var value && IsData(value))
                fields[key.ToString()] = ToPlain(value, depth + 1);
        }

        return fields;
    }

    private JsValue Call(ObjectInstance owner, string method, params JsValue[] arguments) =>
        owner.Get(method) is Function function ? engine.Call(function, owner, arguments) : owner;

    /// <summary>A value that repeats its parts is small in the script, and may be huge as JSON.</summary>
    private void Count(int bytes)
    {
        _size += bytes;
        if (_size > largestValue)
            throw new ExpressionException("Its value exceeds the memory limit.");
    }
}
