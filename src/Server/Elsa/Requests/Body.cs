using System.IO.Compression;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Operations.Access;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Elsa.Requests;

internal static class Body
{
    public static async Task<T> ReadAsync<T>(HttpRequest request)
    {
        var isEmpty = request.ContentLength is 0 || !request.HasJsonContentType() && request.ContentLength is null;
        if (!isEmpty)
            await JsonBody.CheckAsync(request);
        try
        {
            return (isEmpty ? default
                : await JsonSerializer.DeserializeAsync<T>(request.Body, ElsaJson.Options, request.HttpContext.RequestAborted))
                ?? RuntimeJson.Deserialize<T>("{}")!;
        }
        catch (JsonException exception)
        {
            throw Refused(exception);
        }
    }

    public static async Task<JsonObject> ReadObjectAsync(HttpRequest request)
    {
        await JsonBody.CheckAsync(request);
        try
        {
            var strict = new JsonDocumentOptions { AllowDuplicateProperties = false };
            return await JsonNode.ParseAsync(request.Body, null, strict, request.HttpContext.RequestAborted) as JsonObject
                ?? throw new RequestRefusedException(RequestRefusedException.General, "The request is not a JSON object.");
        }
        catch (JsonException exception)
        {
            throw Refused(exception);
        }
    }

    private static RequestRefusedException Refused(JsonException exception) =>
        new(exception.Path is { Length: > 2 } path ? path[2..] : RequestRefusedException.General, exception.Message, exception);
}

internal sealed class RequestRefusedException(IReadOnlyDictionary<string, IReadOnlyList<string>> errors, Exception? inner = null)
    : Exception("The request was refused.", inner)
{
    public const string General = "generalErrors";

    public RequestRefusedException(string member, string message, Exception? inner = null)
        : this(new Dictionary<string, IReadOnlyList<string>> { [member] = [message] }, inner)
    {
    }

    public IReadOnlyDictionary<string, IReadOnlyList<string>> Errors { get; } = errors;
}

internal static class ElsaJson
{
    public static JsonSerializerOptions Options => RuntimeJson.Options;

    public static IResult Json(object value, int status = StatusCodes.Status200OK) => Results.Json(value, Options, statusCode: status);

    /// <summary>The members of a value, and those that only Elsa's clients read.</summary>
    public static JsonObject Of<T>(T value, params (string Name, JsonNode? Value)[] more)
    {
        var model = JsonSerializer.SerializeToNode(value, Options)!.AsObject();
        foreach (var (name, added) in more.Where(member => member.Value is not null))
            model[name] = added;
        return model;
    }

    public static IResult Zip(IReadOnlyCollection<(string Name, byte[] Content)> files, string name)
    {
        if (files.Count == 0)
            return Results.NotFound();
        using var packed = new MemoryStream();
        using (var archive = new ZipArchive(packed, ZipArchiveMode.Create, leaveOpen: true))
            foreach (var (path, content) in files)
            {
                using var entry = archive.CreateEntry(path).Open();
                entry.Write(content);
            }

        return Results.File(packed.ToArray(), "application/zip", name);
    }

    public static IResult List<T>(IReadOnlyCollection<T> items) => Json(new { Items = items, items.Count });
}

internal class RefusalFilter : IEndpointFilter
{
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        try
        {
            return await next(context);
        }
        catch (OperationCanceledException) when (context.HttpContext.RequestAborted.IsCancellationRequested)
        {
            return Results.StatusCode(StatusCodes.Status499ClientClosedRequest);
        }
        catch (Exception exception) when (Refusal(exception, context.HttpContext.Response) is { } refusal)
        {
            return refusal;
        }
    }

    protected virtual IResult? Refusal(Exception exception, HttpResponse response)
    {
        if (exception is TooManyLoginsException tooMany)
            response.Headers.RetryAfter = Math.Ceiling(tooMany.Wait.TotalSeconds).ToString("0");
        return exception switch
        {
            RequestRefusedException refused => Refusal(StatusCodes.Status400BadRequest, refused.Errors),
            DefinitionException refused => Refusal(refused.Faults.Select(fault => (fault.Path, fault.ToString())), refused.Faults),
            ConfigurationException refused => Refusal(refused.Faults.Select(fault => (fault.Path, fault.ToString()))),
            DefinitionNotFoundException or RunNotFoundException => Results.NotFound(),
            AlreadyRunningException other => Refusal(StatusCodes.Status409Conflict, other.Message, RunLinks.Of(other.RunningInstanceId)),
            RunStateException or DefinitionInUseException or WorkflowIsCalledException =>
                Refusal(StatusCodes.Status409Conflict, exception.Message),
            DraftChangedException => Refusal(StatusCodes.Status412PreconditionFailed, exception.Message),
            ForbiddenException => Refusal(StatusCodes.Status403Forbidden, exception.Message),
            TooManyLoginsException => Refusal(StatusCodes.Status429TooManyRequests, exception.Message),
            InvalidDataException => Refusal(StatusCodes.Status400BadRequest, $"The form cannot be read: {exception.Message}"),
            BadHttpRequestException bad => Refusal(bad.StatusCode, bad.Message),
            ExoscaleException => Refusal(StatusCodes.Status502BadGateway, exception.Message),
            StoreException or MasterplanException => Refusal(StatusCodes.Status503ServiceUnavailable, exception.Message),
            _ => null,
        };
    }

    private static IResult Refusal(IEnumerable<(string Path, string Message)> faults, object? details = null) => Refusal(
        StatusCodes.Status400BadRequest,
        faults.GroupBy(fault => fault.Path.Length == 0 ? RequestRefusedException.General : fault.Path, fault => fault.Message)
            .ToDictionary(group => group.Key, group => (IReadOnlyList<string>)[.. group]),
        faults: details);

    private static IResult Refusal(int status, string message, object? links = null) =>
        Refusal(status, new Dictionary<string, IReadOnlyList<string>> { [RequestRefusedException.General] = [message] }, links);

    private static IResult Refusal(
        int status, IReadOnlyDictionary<string, IReadOnlyList<string>> errors, object? links = null, object? faults = null) =>
        Results.Json(new { StatusCode = status, Message = "One or more errors occurred!", Errors = errors, Links = links, Faults = faults },
            ElsaJson.Options, "application/problem+json", status);
}
