using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;

namespace Masterplan.Server.Api;

/// <summary>
/// Reports a bug of the host as one, so that a command blames neither its input nor the network.
/// </summary>
internal sealed class InternalErrors(RequestDelegate next, ILogger<InternalErrors> log)
{
    public async Task InvokeAsync(HttpContext context)
    {
        try
        {
            await next(context);
        }
        catch (Exception exception) when (IsBug(exception) && !context.Response.HasStarted)
        {
            // The exception's message may quote a secret.
            log.LogError(exception, "A request has ended with an internal error.");
            var detail = $"An internal error occurred ({exception.GetType().Name}); the host's log has more. "
                + "Something may have been changed. `masterplan runs` shows whether a run has started.";
            await Problems.Of(
                StatusCodes.Status500InternalServerError, detail, exitCode: ExitCodes.Unexpected)
                .ExecuteAsync(context);
        }
    }

    /// <summary>A host that stops disposes its services, and the client then tries its successor.</summary>
    private static bool IsBug(Exception exception) =>
        ExitCodes.Of(exception) == ExitCodes.Unexpected
        && exception is not ObjectDisposedException
        && exception is not NotYetException
        && !Transience.IsTransient(exception);
}
