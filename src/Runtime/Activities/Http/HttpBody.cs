using System.Security;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>The content of a request or a response. Without a given type, the content decides.</summary>
internal sealed class HttpBody(object? content, string? type)
{
    private const string Json = "application/json";
    private const string Form = "application/x-www-form-urlencoded";

    public string Type { get; } = type ?? TypeOf(content);

    public bool IsText => content is string;

    public string Text => content as string ?? Values.JsonOf(content);

    /// <summary>Encodes each value for the content type. A reference that stands alone is the whole content.</summary>
    public static HttpBody Expand(string template, string? type, Func<ValueReference, object> valueOf)
    {
        if (ValueReference.Alone(template) is { } alone)
            return new(valueOf(alone), type);

        type ??= TypeOf(ValueReference.Replace(template, _ => "0"));
        var media = MediaOf(type);
        return new(ValueReference.Replace(template, one => Encode(valueOf(one), one, media)), type);
    }

    public HttpContent ToContent()
    {
        if (MediaOf(Type) == Form && Values.Plain(content) is Dictionary<string, object?> fields)
            return new FormUrlEncodedContent(fields.ToDictionary(field => field.Key, field => Values.To<string>(field.Value)));

        var body = new ByteArrayContent(content as byte[] ?? Encoding.UTF8.GetBytes(Text));
        body.Headers.TryAddWithoutValidation(HttpHeader.ContentType, Type);
        return body;
    }

    private static string MediaOf(string type) => type.Split(';')[0].Trim().ToLowerInvariant();

    private static string TypeOf(object? content) => content switch
    {
        byte[] => "application/octet-stream",
        string text when text.AsSpan().TrimStart() is ['{' or '[', ..] && Values.IsJson(text) => Json,
        string text when text.StartsWith("<?xml", StringComparison.Ordinal) => "application/xml",
        string => "text/plain; charset=utf-8",
        _ => Json,
    };

    private static string Encode(object value, ValueReference reference, string media)
    {
        var text = Values.To<string>(value)!;
        if (media == Form)
            return HttpAddress.EncodeParameter(text, reference);
        if (media == "text/html" || media.EndsWith("xml", StringComparison.Ordinal))
            return EncodeInXml(text, reference.Before);
        if (!media.EndsWith("json", StringComparison.Ordinal))
            return text;
        if (reference.IsInJsonString)
            return Values.JsonOf(text)[1..^1];

        // A secret has no type, so outside quotes it may be a number or an object.
        return reference.IsSecret && Values.IsJson(text) ? text : Values.JsonOf(value);
    }

    /// <summary>Parsers normalize the white space of attributes, and line ends everywhere.</summary>
    private static string EncodeInXml(string text, ReadOnlySpan<char> before)
    {
        var escaped = SecurityElement.Escape(text).Replace("\r", "&#13;").Replace("\n", "&#10;").Replace("\t", "&#9;");
        var isInSection = before.LastIndexOf("<![CDATA[") > before.LastIndexOf("]]>");
        return isInSection ? $"]]>{escaped}<![CDATA[" : escaped;
    }
}
