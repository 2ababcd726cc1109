using System.Net;

namespace Masterplan.Activities.Kubernetes;

/// <summary>The answer of an API server's /readyz. The error is a clause, and null if the server is ready.</summary>
internal sealed record Readiness(string? Error)
{
    public bool IsReady => Error is null;

    /// <summary>Nothing has answered, so the fault may be on the way to the server.</summary>
    public bool IsSilent { get; init; }

    public static Readiness Of(HttpStatusCode status) =>
        new((int)status is >= 200 and < 300 ? null : $"/readyz answers {(int)status}");

    public static Readiness Of(Exception fault, string server) => fault switch
    {
        OperationCanceledException => new($"{server} does not answer") { IsSilent = true },
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            new(fault.GetBaseException().Message.TrimEnd('.')),
        _ => new(fault.Message.TrimEnd('.')) { IsSilent = true },
    };
}
