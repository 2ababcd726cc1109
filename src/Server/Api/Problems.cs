using Masterplan.Activities.Workflows.Steps;
using Masterplan.Exoscale;
using Masterplan.Operations.Access;
using Masterplan.Operations.Approvals;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Schedules;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines.Postgres;
using Masterplan.Server.Elsa.Requests;

namespace Masterplan.Server.Api;

/// <summary>Problem details (RFC 9457), with each fault under its path.</summary>
internal static class Problems
{
    private const string Whole = "request";

    public const string ExitCode = "exitCode";

    public static IResult Of(int status, string detail, IReadOnlyDictionary<string, string[]>? errors = null, object? links = null,
        int? exitCode = null)
    {
        var extensions = new Dictionary<string, object?>(StringComparer.Ordinal);
        if (errors is not null)
            extensions["errors"] = errors;
        if (links is not null)
            extensions["links"] = links;
        if (exitCode is not null)
            extensions[ExitCode] = exitCode;
        return Results.Problem(detail, statusCode: status, extensions: extensions);
    }

    /// <summary>Null for an unexpected exception.</summary>
    public static IResult? Of(Exception exception) => exception switch
    {
        ConfigurationException refused => Of(refused, path => path),
        RequestRefusedException refused =>
            Of(StatusCodes.Status400BadRequest, refused.Message,
                refused.Errors.ToDictionary(error => error.Key == RequestRefusedException.General ? Whole : error.Key,
                    error => error.Value.ToArray()), exitCode: ExitCodes.BadInput),
        BadHttpRequestException bad => Of(bad.StatusCode, bad.Message),
        AlreadyRunningException other =>
            Of(StatusCodes.Status409Conflict, other.Message, links: RunLinks.Of(other.RunningInstanceId), exitCode: ExitCodes.RunUnderWay),
        DefinitionException { MissingActivity: not null } =>
            Of(StatusCodes.Status409Conflict, exception.Message, exitCode: ExitCodes.BadInput),
        DefinitionException => Of(StatusCodes.Status409Conflict,
            $"{exception.Message}\nCorrect the workflow in Studio, or take the shipped version.", exitCode: ExitCodes.BadInput),
        ExoscaleException => Of(StatusCodes.Status502BadGateway, $"The cloud refused, or could not be reached: {exception.Message}",
            exitCode: ExitCodes.Cloud),
        _ => StatusOf(exception) is { } status ? Of(status, exception.Message, exitCode: ExitCodes.Of(exception)) : null,
    };

    private static int? StatusOf(Exception exception) => exception switch
    {
        RunNotFoundException or DefinitionNotFoundException or ScheduleNotFoundException or ApprovalNotFoundException =>
            StatusCodes.Status404NotFound,
        ForbiddenException => StatusCodes.Status403Forbidden,
        RunStateException or DefinitionInUseException => StatusCodes.Status409Conflict,
        StoreException or MasterplanException or NotYetException => StatusCodes.Status503ServiceUnavailable,
        _ when PostgresAccess.IsOutage(exception) => null,
        _ => ExitCodes.Of(exception) == ExitCodes.Store ? StatusCodes.Status500InternalServerError : null,
    };

    public static IResult Of(ConfigurationException exception, Func<string, string> place) => Of(
        StatusCodes.Status400BadRequest,
        exception.Message,
        exception.Faults.GroupBy(fault => fault.Path.Length == 0 ? Whole : place(fault.Path))
            .ToDictionary(group => group.Key, group => group.Select(fault => fault.Message).ToArray()),
        exitCode: exception.ExitCode);
}

internal sealed class ProblemFilter : RefusalFilter
{
    protected override IResult? Refusal(Exception exception, HttpResponse response) => Problems.Of(exception);
}
