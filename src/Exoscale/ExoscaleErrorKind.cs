using System.Net;

namespace Masterplan.Exoscale;

internal enum ExoscaleErrorKind
{
    Refused,

    /// <summary>401 and 403: wrong credentials, too few permissions, or a protected resource.</summary>
    Credentials,

    /// <summary>404: the resource, or another one in the request, does not exist.</summary>
    NotFound,

    /// <summary>409 and 412: the name is taken, or the resource is in use.</summary>
    Conflict,

    TooManyRequests,

    Server,

    /// <summary>No connection, or no complete response in time.</summary>
    Unreachable,

    Answer,

    Operation,
}

/// <summary>Decide by <see cref="Kind"/> and the flags, never by the message: it quotes the API.</summary>
internal sealed class ExoscaleException(ExoscaleErrorKind kind, string message, Exception? inner = null) : Exception(message, inner)
{
    public ExoscaleErrorKind Kind { get; } = kind;

    /// <summary>Null without a response.</summary>
    public HttpStatusCode? StatusCode { get; init; }

    /// <summary>True if the same step may succeed later. If <see cref="IsOutcomeUnknown"/> is also true, check first whether it has taken
    /// effect.</summary>
    public bool IsTransient { get; init; }

    /// <summary>True if a change was sent, but no response shows whether it took effect. Check before you send it again.</summary>
    public bool IsOutcomeUnknown { get; init; }

    /// <summary>The wait that the API asked for, in the cloud's time.</summary>
    public TimeSpan? RetryAfter { get; init; }
}
