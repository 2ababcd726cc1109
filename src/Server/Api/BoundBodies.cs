using Masterplan.Operations.Setup;
using Masterplan.Server.Elsa.Requests;
using Microsoft.AspNetCore.Http.Metadata;

namespace Masterplan.Server.Api;

/// <summary>ASP.NET binds a body to a parameter before any filter runs, and refuses it without a reason.</summary>
internal static class BoundBodies
{
    public static void Check(EndpointBuilder endpoint)
    {
        var body = endpoint.Metadata.OfType<IAcceptsMetadata>().FirstOrDefault();
        if (endpoint.RequestDelegate is not { } answer || body is null)
            return;

        endpoint.RequestDelegate = async context =>
        {
            if (await RefusalAsync(context.Request) is { } refusal)
            {
                await refusal.ExecuteAsync(context);
                return;
            }

            await answer(context);
            if (IsMute(context.Response, StatusCodes.Status400BadRequest))
                await Problems.Of(await CauseAsync(context.Request, body))!.ExecuteAsync(context);
        };
    }

    /// <summary>The router refuses another content type before it has chosen an endpoint.</summary>
    public static void UseContentTypeCause(this IApplicationBuilder app) => app.Use(async (context, next) =>
    {
        await next(context);

        const int Status = StatusCodes.Status415UnsupportedMediaType;
        const string Cause = "The body must be JSON. Send it with Content-Type: application/json.";
        if (IsMute(context.Response, Status) && context.Request.Path.StartsWithSegments("/api"))
            await Problems.Of(Status, Cause, exitCode: ExitCodes.BadInput).ExecuteAsync(context);
    });

    private static bool IsMute(HttpResponse response, int status) =>
        response.StatusCode == status && response is { HasStarted: false, ContentType: null };

    private static async Task<IResult?> RefusalAsync(HttpRequest request)
    {
        try
        {
            if (request.HasJsonContentType())
                await JsonBody.CheckAsync(request, request.GetTypedHeaders().ContentType?.Encoding);
            return null;
        }
        catch (Exception exception) when (exception is RequestRefusedException or BadHttpRequestException)
        {
            return Problems.Of(exception);
        }
    }

    /// <summary>The parser's own message may quote a secret.</summary>
    private static async Task<RequestRefusedException> CauseAsync(HttpRequest request, IAcceptsMetadata body)
    {
        const string NoObject = "The body is not a JSON object.";
        if (!request.Body.CanSeek || body.RequestType is not { } type)
            return new(RequestRefusedException.General, NoObject);

        try
        {
            request.Body.Position = 0;
            await JsonSerializer.DeserializeAsync(request.Body, type, JsonSerializerOptions.Web, request.HttpContext.RequestAborted);
            return new(RequestRefusedException.General, NoObject);
        }
        catch (JsonException fault) when (fault is { Path.Length: > 2, InnerException: not JsonException })
        {
            var path = fault.Path[2..];
            return new(path, $"Expected {Expected(type, path)}.");
        }
        catch (JsonException fault)
        {
            var place = $"line {fault.LineNumber + 1}, byte {fault.BytePositionInLine + 1}";
            return new(RequestRefusedException.General, $"{NoObject} Check it at {place}.");
        }
    }

    private static string Expected(Type request, string path)
    {
        var field = request.GetProperties().FirstOrDefault(one => one.Name.Equals(path, StringComparison.OrdinalIgnoreCase));
        var type = field?.PropertyType ?? typeof(string);
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type.IsEnum)
            return "one of " + string.Join(", ", Enum.GetNames(type));

        return Type.GetTypeCode(type) switch
        {
            TypeCode.String => "a string in quotes",
            TypeCode.Boolean => "true or false",
            TypeCode.Object when type.IsAssignableTo(typeof(IEnumerable<string>)) => "a list of strings",
            TypeCode.Object => "an object",
            _ => "a number",
        };
    }
}
