using System.Net.Sockets;
using Npgsql;

namespace Masterplan.Runtime.Store.Engines.Postgres;

internal static class PostgresErrors
{
    // idle_in_transaction_session_timeout: this process paused during a transaction.
    private const string IdleInTransaction = "25P03";

    public static StoreException Translate(Exception error, string name)
    {
        if (error is StoreException known)
            return known;
        var (fault, found, remedy) = Describe(error);
        return new StoreException(
            fault, $"The database '{name}' could not be used: {found} Nothing that was committed is lost. {remedy}", error);
    }

    /// <summary>
    /// True for faults that may pass: no answer, a server that starts or stops, or one without free connections, memory or disk.
    /// </summary>
    public static bool IsAway(Exception error) => Find<PostgresException>(error) is { } refused
        ? refused.SqlState is PostgresErrorCodes.TooManyConnections or PostgresErrorCodes.DiskFull or PostgresErrorCodes.OutOfMemory
            or IdleInTransaction
            || refused.SqlState.StartsWith("57P", StringComparison.Ordinal)
            || (refused.SqlState.StartsWith("08", StringComparison.Ordinal) && !IsOfPooler(refused))
        : error is not StoreException && (Find<NpgsqlException>(error) is not null || Find<SocketException>(error) is not null
            || Find<TimeoutException>(error) is not null);

    /// <summary>PgBouncer has one code for all its errors, so only the text distinguishes this one from an outage.</summary>
    private static bool IsOfPooler(PostgresException refused) =>
        refused.SqlState == PostgresErrorCodes.ProtocolViolation
        && refused.MessageText.Contains("startup parameter", StringComparison.Ordinal);

    private static (StoreFault Fault, string Found, string Remedy) Describe(Exception error) =>
        Find<PostgresException>(error) is { } refused
        ? refused.SqlState switch
        {
            PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification =>
                (StoreFault.Refused, $"the server refused the user ({refused.MessageText}).",
                    "Check user and password in the connection string."),
            PostgresErrorCodes.InvalidCatalogName => (StoreFault.Refused, $"the server has no such database ({refused.MessageText}).",
                "Create it, or change the connection string."),
            PostgresErrorCodes.InsufficientPrivilege =>
                (StoreFault.Refused, $"the user may not do this ({refused.MessageText}).", "Make the user the owner of the database."),
            PostgresErrorCodes.DiskFull => (StoreFault.Full, $"no space is left on the server's disk ({refused.MessageText}).",
                "Free some space there. This host retries until then."),
            PostgresErrorCodes.ReadOnlySqlTransaction => (StoreFault.ReadOnly, "the server accepts no writes. It may be a standby.",
                "Name the primary server in the connection string."),
            PostgresErrorCodes.TooManyConnections => (StoreFault.Away, $"the server has no free connection ({refused.MessageText}).",
                "Raise its max_connections, or set 'Maximum Pool Size' in the connection string."),
            _ when IsOfPooler(refused) =>
                (StoreFault.Refused, $"a connection pooler refused this program's settings ({refused.MessageText}).",
                    "Name the server's direct address in the connection string."),
            _ when IsAway(error) => (StoreFault.Away, $"the server is stopping or starting ({refused.MessageText}).",
                "This host retries until the server is available."),
            _ => (StoreFault.Other, $"{refused.MessageText} ({refused.SqlState}).", "See the server's log."),
        }
        : IsAway(error)
            ? (StoreFault.Away, $"the server does not answer ({error.GetBaseException().Message}).",
                "Check that it runs, and check host and port in the connection string. This host retries until then.")
            : (StoreFault.Other, error.Message, "See the inner exception.");

    private static T? Find<T>(Exception? error)
        where T : Exception
    {
        for (; error is not null; error = error.InnerException)
            if (error is T found)
                return found;
        return null;
    }
}
