using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.ExceptionServices;
using System.Text.Json;
using Masterplan.Exoscale.Operations;
using RestSharp;
using RestSharp.Serializers.Json;

namespace Masterplan.Exoscale.Http;

/// <summary>Paths are relative to the endpoint and already escaped.</summary>
internal sealed class ExoscaleRequests : IDisposable
{
    private static readonly SystemTextJsonSerializer Json = new(ExoscaleJson.Options);

    private readonly RestClient _client;
    private readonly Action<ExoscaleCall>? _observer;
    private readonly ConcurrentDictionary<string, SharedRead> _reads = new(StringComparer.Ordinal);
    private readonly Func<string, Exception>? _refusal;

    internal ExoscaleRequests(ExoscaleOptions options, TimeProvider clock, HttpMessageHandler connection)
    {
        _observer = options.Observer;
        var endpoint = new Uri(options.EffectiveEndpoint.AbsoluteUri.TrimEnd('/'));
        _client = new(HandlerChain.Create(options, clock, connection), disposeHandler: true, o =>
        {
            o.BaseUrl = endpoint;
            o.Timeout = Timeout.InfiniteTimeSpan;
            o.FollowRedirects = false;
            o.UserAgent = "masterplan";
        }, serializers => serializers.UseSerializer(() => Json));
    }

    /// <summary>Shares the connections of the other, but refuses each change.</summary>
    internal ExoscaleRequests(ExoscaleRequests other, Func<string, Exception> refusal) =>
        (_client, _observer, _reads, _refusal) = (other._client, other._observer, other._reads, refusal);

    public void Dispose() => _client.Dispose();

    internal Task<T> GetAsync<T>(string path, CancellationToken cancellationToken) => SendAsync<T>(new(path), cancellationToken);

    internal Task<T> GetAsync<T>(string path, IEnumerable<(string Name, string? Value)> query, CancellationToken cancellationToken)
    {
        var request = new RestRequest(path);
        foreach (var (name, value) in query.Where(q => !string.IsNullOrEmpty(q.Value)))
            request.AddQueryParameter(name, value);
        return SendAsync<T>(request, cancellationToken);
    }

    /// <summary>Signs a request that is usually sent unsigned.</summary>
    internal Task<T> GetSignedAsync<T>(string path, CancellationToken cancellationToken) =>
        SendAsync<T>(new(path) { Interceptors = [new SignatureDemand()] }, cancellationToken);

    /// <summary>For lists that many launches need at the same time.</summary>
    internal Task<T> GetSharedAsync<T>(string path, CancellationToken cancellationToken) =>
        _reads.GetOrAdd(path, _ => new()).GetAsync(() => GetAsync<T>(path, cancellationToken), cancellationToken);

    internal async Task<T?> FindAsync<T>(string path, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return await GetAsync<T>(path, cancellationToken);
        }
        catch (ExoscaleException e) when (e.Kind is ExoscaleErrorKind.NotFound)
        {
            return null;
        }
    }

    internal Task<Operation> PostAsync(string path, object body, CancellationToken cancellationToken) =>
        PostAsync<Operation>(path, body, cancellationToken);

    internal Task<T> PostAsync<T>(string path, object body, CancellationToken cancellationToken) =>
        ChangeAsync<T>(path, Method.Post, body, cancellationToken);

    internal Task<Operation> PutAsync(string path, object? body, CancellationToken cancellationToken) =>
        PutAsync<Operation>(path, body, cancellationToken);

    internal Task<T> PutAsync<T>(string path, object? body, CancellationToken cancellationToken) =>
        ChangeAsync<T>(path, Method.Put, body, cancellationToken);

    internal Task<Operation> DeleteAsync(string path, CancellationToken cancellationToken) =>
        RemoveAsync(path, Method.Delete, null, cancellationToken);

    internal Task<Operation> DetachAsync(string path, object? body, CancellationToken cancellationToken) =>
        RemoveAsync(path, Method.Put, body, cancellationToken);

    private async Task<Operation> RemoveAsync(string path, Method method, object? body, CancellationToken cancellationToken)
    {
        try
        {
            return await ChangeAsync<Operation>(path, method, body, cancellationToken);
        }
        catch (ExoscaleException e) when (e.Kind is ExoscaleErrorKind.NotFound)
        {
            return Operation.NothingToDo;
        }
    }

    private Task<T> ChangeAsync<T>(string path, Method method, object? body, CancellationToken cancellationToken)
    {
        if (_refusal is not null)
            throw _refusal($"{method.ToString().ToUpperInvariant()} {path}");

        var request = new RestRequest(path, method);
        if (body is not null)
            request.AddJsonBody(body);
        return SendAsync<T>(request, cancellationToken);
    }

    /// <summary>From the header of an answer.</summary>
    internal async Task<DateTimeOffset?> GetDateAsync(string path, CancellationToken cancellationToken)
    {
        var response = await ExecuteAsync(new(path), cancellationToken);
        return DateTimeOffset.TryParse(response.GetHeaderValue("Date"), CultureInfo.InvariantCulture, out var date) ? date : null;
    }

    private async Task<T> SendAsync<T>(RestRequest request, CancellationToken cancellationToken)
    {
        var method = request.Method.ToString().ToUpperInvariant();
        try
        {
            var response = await ExecuteAsync(request, cancellationToken);
            Surprises.UnknownValue = null;
            var parsed = Parse<T>(response);
            _observer?.Invoke(new(method, request.Resource, (int)response.StatusCode, BodyOf(request), response.Content ?? "")
            {
                Unexpected = Surprises.Of(parsed!),
            });
            return parsed;
        }
        catch (ExoscaleException fault)
        {
            _observer?.Invoke(ExoscaleCall.Failed(method, request.Resource, BodyOf(request), fault));
            throw;
        }
    }

    private async Task<RestResponse> ExecuteAsync(RestRequest request, CancellationToken cancellationToken)
    {
        // Without its name, the path of a resource is that of the collection.
        if (Uri.UnescapeDataString(request.Resource).Split('/').Any(part => part.Trim() is "" or "." or ".."))
            throw new ExoscaleException(ExoscaleErrorKind.Refused, $"A name in '{request.Resource}' is empty, so no request was sent.");

        var response = await _client.ExecuteAsync(request, cancellationToken);
        if (response.ErrorException is { } error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ExceptionDispatchInfo.Throw(error);
        }

        return response;
    }

    private static string? BodyOf(RestRequest request) =>
        request.Parameters.OfType<BodyParameter>().Select(Json.Serialize).FirstOrDefault();

    private static T Parse<T>(RestResponse response)
    {
        var what = $"{response.Request.Method.ToString().ToUpperInvariant()} {response.ResponseUri}";
        try
        {
            return (response.Content is null ? default : Json.Deserialize<T>(response)) ?? throw Unexpected(what, response, null);
        }
        catch (JsonException e)
        {
            throw Unexpected(what, response, e);
        }
    }

    private static ExoscaleException Unexpected(string what, RestResponse response, JsonException? inner) =>
        new(
            ExoscaleErrorKind.Answer,
            $"{what} returned something other than the API's JSON: '{ErrorText.Of(response.Content ?? "")}'. Check the endpoint.",
            inner)
        {
            StatusCode = response.StatusCode,
            IsOutcomeUnknown = response.Request.Method is not (Method.Get or Method.Delete),
        };
}

/// <summary>Unknown members are ignored.</summary>
internal static class ExoscaleJson
{
    public static JsonSerializerOptions Options { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.KebabCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters = { new TolerantEnumConverter() },
    };
}

/// <summary>Reads enum values that are newer than this client as <c>Unknown</c>, the first member.</summary>
internal sealed class TolerantEnumConverter : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => typeToConvert.IsEnum;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Converter<>).MakeGenericType(typeToConvert))!;

    private sealed class Converter<T> : JsonConverter<T>
        where T : struct, Enum
    {
        private static readonly Dictionary<string, T> Values = Enum.GetValues<T>().ToDictionary(
            v => JsonNamingPolicy.KebabCaseLower.ConvertName(v.ToString()));
        private static readonly Dictionary<T, string> Names = Values.ToDictionary(v => v.Value, v => v.Key);

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var text = reader.TokenType is JsonTokenType.String ? reader.GetString()! : $"{reader.TokenType}";
            if (Values.TryGetValue(text, out var value))
                return value;
            Surprises.UnknownValue = $"the unknown {typeof(T).Name} '{text}'";
            reader.Skip();
            return default;
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(Names[value]);
    }
}
