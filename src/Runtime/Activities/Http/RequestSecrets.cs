using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>Puts stored secrets into the literal inputs of a request, and removes them from its response.</summary>
internal sealed class RequestSecrets(ActivityExecutionContext context)
{
    private readonly IStepSecrets? _secrets = context.GetService<IStepSecrets>();
    private bool _isUsed;

    /// <summary>The result of an expression may come from a caller, so it stays as it is.</summary>
    public T? Expand<T>(Input input, T? value)
    {
        if (_secrets is null || input.Expression.Type is not ("Literal" or "Object"))
            return value;

        return Values.To<T>(Map(value, text =>
        {
            var expanded = _secrets.Expand(context, text);
            _isUsed |= expanded != text;
            return expanded;
        }));
    }

    public HttpReply Hide(HttpReply reply)
    {
        if (!_isUsed)
            return reply;

        var hide = _secrets!.MaskOf(context);
        return reply with
        {
            Content = Map(reply.Content, hide),
            Headers = reply.Headers.ToDictionary(header => header.Key, header => hide(header.Value)),
            Summary = hide(reply.Summary),
        };
    }

    private static object? Map(object? value, Func<string, string> change) => value switch
    {
        string text => change(text),
        Uri url => new Uri(change(url.OriginalString), UriKind.RelativeOrAbsolute),
        IDictionary<string, string> texts => texts.ToDictionary(one => one.Key, one => Map(one.Value, change)),
        IDictionary<string, object?> fields => fields.ToDictionary(one => one.Key, one => Map(one.Value, change)),
        List<object?> items => items.ConvertAll(item => Map(item, change)),
        _ => value,
    };
}

/// <summary>The host's stored secrets, as the steps of one run may use them.</summary>
public interface IStepSecrets
{
    string Expand(ActivityExecutionContext context, string text);

    Func<string, string> MaskOf(ActivityExecutionContext context);
}
