using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>
/// Expands the references in the inputs of a request or a response, and removes secrets from a reply.
/// The result of an expression may come from a caller, so it stays as it is.
/// </summary>
internal sealed class HttpValues(ActivityExecutionContext context, IStepSecrets? secrets)
{
    private bool _hasUsedSecret;

    public static bool NamesSecret(Input input) =>
        ValueReference.In($"{input.Expression.Value}").Any(one => one.IsSecret);

    public Uri Address(Input<Uri?> url) =>
        IsWritten(url) && url.Expression.Value is string text && ValueReference.In(text).Any()
            ? HttpAddress.Expand(text, TextOf)
            : url.Get(context)!;

    public string? Text(Input<string?> input) =>
        IsWritten(input) && context.Get(input) is { } text ? Expand(text) : context.Get(input);

    /// <summary>The step's content type replaces a header of that name.</summary>
    public Dictionary<string, string> Headers(Input<IDictionary<string, string>?> input, Input<string?> contentType)
    {
        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in context.Get(input) ?? new Dictionary<string, string>())
            headers[name] = IsWritten(input) ? Expand(value ?? "") : value ?? "";
        if (Text(contentType) is { Length: > 0 } type)
            headers[HttpHeader.ContentType] = type;

        foreach (var (name, value) in headers)
            HttpHeader.Check(name, value);
        return headers;
    }

    public HttpBody? Body(Input<object?> input, string? type)
    {
        var content = context.Get(input);
        if (content is null || (content is "" && type is null))
            return null;
        if (!IsWritten(input))
            return new(content, type);
        if (content is string text)
            return HttpBody.Expand(text, type, ValueOf);

        return new(Map(content, ExpandField), type);
    }

    public HttpReply Hide(HttpReply reply)
    {
        if (!_hasUsedSecret)
            return reply;

        var hide = secrets!.MaskOf(context);
        return reply with
        {
            Content = Map(reply.Content, hide),
            Headers = reply.Headers.ToDictionary(header => header.Key, header => hide(header.Value)),
            Summary = hide(reply.Summary),
        };
    }

    private static bool IsWritten(Input input) => input.Expression.Type is "Literal" or "Object";

    /// <summary>A changed name never replaces a field before it.</summary>
    private static object? Map(object? value, Func<string, object> change) => value switch
    {
        string text => change(text),
        IDictionary<string, object?> fields => fields
            .Select(one => (Name: Values.To<string>(change(one.Key))!, Value: Map(one.Value, change)))
            .DistinctBy(one => one.Name)
            .ToDictionary(),
        List<object?> items => items.ConvertAll(item => Map(item, change)),
        _ => value,
    };

    private string Expand(string text) => ValueReference.Replace(text, TextOf);

    private object ExpandField(string text) => ValueReference.Alone(text) is { } alone ? ValueOf(alone) : Expand(text);

    private string TextOf(ValueReference reference) => Values.To<string>(ValueOf(reference))!;

    private object ValueOf(ValueReference reference)
    {
        if (!reference.IsSecret || secrets is null)
            return context.ValueOf(reference);

        _hasUsedSecret = true;
        return secrets.Expand(context, $"{reference}");
    }
}

/// <summary>The host's stored secrets, as the steps of one run may use them.</summary>
public interface IStepSecrets
{
    string Expand(ActivityExecutionContext context, string text);

    Func<string, string> MaskOf(ActivityExecutionContext context);
}
