using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Json;

namespace Masterplan.Runtime.Activities.Http;

/// <summary>Null allows everything.</summary>
internal static class HttpLimits
{
    public const string RequestTooLarge = "Request too large";
    public const string FileTooLarge = "File too large";
    public const string InvalidExtension = "Invalid file extension";
    public const string InvalidMimeType = "Invalid file MIME type";

    public static string? Broken(HttpEndpoint endpoint, ActivityExecutionContext context, HttpRequestData request)
    {
        if (request.Size > context.Get(endpoint.RequestSizeLimit))
            return RequestTooLarge;
        if (request.Files.Any(file => file.Size > context.Get(endpoint.FileSizeLimit)))
            return FileTooLarge;
        if (!request.Files.All(file => HasExtension(file, context.Get(endpoint.AllowedFileExtensions), otherwise: true))
            || request.Files.Any(file => HasExtension(file, context.Get(endpoint.BlockedFileExtensions), otherwise: false)))
            return InvalidExtension;
        return context.Get(endpoint.AllowedMimeTypes) is { Count: > 0 } types
            && !request.Files.All(file => types.Contains(file.ContentType, StringComparer.OrdinalIgnoreCase)) ? InvalidMimeType : null;
    }

    public static int StatusOf(string broken) => broken is RequestTooLarge or FileTooLarge ? 413 : 415;

    private static bool HasExtension(HttpFileData file, ICollection<string>? extensions, bool otherwise) =>
        extensions is not { Count: > 0 }
            ? otherwise
            : extensions.Any(extension => file.FileName.EndsWith($".{extension.TrimStart('.')}", StringComparison.OrdinalIgnoreCase));
}

public sealed record HttpFileData(string Name, string FileName, string ContentType, long Size);

/// <summary>The input of runs that a request starts. It is stored, so headers with credentials are omitted.</summary>
public sealed record HttpRequestData
{
    public const string InputKey = RuntimeJson.RequestInput;

    /// <summary>The name of the run's property with the id of the request to answer.</summary>
    internal const string PropertyKey = "HttpRequestId";

    public required string Id { get; init; }

    public required string Method { get; init; }

    public required string Path { get; init; }

    public IReadOnlyDictionary<string, string> RouteData { get; init; } = new Dictionary<string, string>();

    public IReadOnlyDictionary<string, string> Query { get; init; } = new Dictionary<string, string>();

    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    /// <summary>In bytes.</summary>
    public long Size { get; init; }

    public IReadOnlyList<HttpFileData> Files { get; init; } = [];

    /// <summary>Parsed if it is JSON or a form, otherwise text. Null without a body.</summary>
    public object? Content { get; init; }

    public Dictionary<string, object?> ToInput() =>
        new() { [InputKey] = Size > RawJson.Large ? RawJson.Of(this) : this };

    internal static HttpRequestData? Of(ActivityExecutionContext context)
    {
        context.WorkflowInput.TryGetValue(InputKey, out var input);
        if (input is not RawJson large)
            return Values.To<HttpRequestData>(input);

        var fields = RawJson.ReadFields(large.Utf8, kept: "content");
        fields.Remove("content", out var content);
        return Values.To<HttpRequestData>(fields)! with { Content = content };
    }
}
