using Masterplan.Host.Setup;

namespace Masterplan.Host.Api;

/// <summary>Kestrel refuses a large body while it is read. The check of a signature reads it before any endpoint runs.</summary>
internal static class BodyLimit
{
    private const int Status = StatusCodes.Status413PayloadTooLarge;

    public static void UseBodyLimit(this IApplicationBuilder app) => app.Use(async (context, next) =>
    {
        try
        {
            await next(context);
        }
        catch (BadHttpRequestException exception) when (exception.StatusCode == Status && !context.Response.HasStarted)
        {
            await Problems.Of(Status, exception.Message, exitCode: ExitCodes.BadInput).ExecuteAsync(context);
        }
    });
}
