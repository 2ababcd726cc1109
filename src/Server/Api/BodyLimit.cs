using Masterplan.Operations.Setup;

namespace Masterplan.Server.Api;

/// <summary>Kestrel refuses a large or incomplete body while it is read, which may be before any endpoint runs.</summary>
internal static class BodyLimit
{
    /// <summary>In bytes. A definition of 1,000 activities has a tenth of it.</summary>
    public const int Largest = 8 * 1024 * 1024;

    public static void UseBodyLimit(this IApplicationBuilder app) => app.Use(async (context, next) =>
    {
        try
        {
            await next(context);
        }
        catch (BadHttpRequestException exception) when (!context.Response.HasStarted)
        {
            await Problems.Of(exception.StatusCode, exception.Message, exitCode: ExitCodes.BadInput).ExecuteAsync(context);
        }
    });
}
