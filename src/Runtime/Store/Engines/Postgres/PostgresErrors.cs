using System.Net.Sockets;
using System.Security.Authentication;
using Npgsql;

namespace Masterplan.Runtime.Store.Engines.Postgres;

internal static partial class PostgresErrors
{
    public const string DirectAddress =
        $"Name the server's direct address in {Setting}. PgBouncer needs pool_mode = session and ignore_startup_parameters = options.";

    private const string Setting = PostgresSetting.Name;

    // idle_in_transaction_session_timeout: this process paused during a transaction.
    private const string IdleInTransaction = "25P03";

    public static PostgresCause ReadOnly { get; } = new(StoreFault.ReadOnly, "the server accepts no writes",
        $"It may be a standby. Name the primary server in {Setting}, or let it accept writes again.", MayPass: true);

    public static PostgresCause Certificate { get; } = new(StoreFault.Refused, "the server's certificate was rejected",
        $"Name its CA's file as sslrootcert in {Setting}, and use a host name that the certificate has.");

    private static PostgresCause Login { get; } = new(StoreFault.Refused, "the server refused the login",
        $"Check user and password in {Setting} and {Setting}_PASSWORD, and the server's rules for that user.", MayPass: true);

    private static PostgresCause OtherLogin { get; } = new(StoreFault.Refused, "the server does not offer the required kind of login",
        $"Check channel_binding, require_auth and gssencmode in {Setting}.");

    private static PostgresCause NoDatabase { get; } =
        new(StoreFault.Refused, "the server has no such database", $"Create it, or change {Setting}.");

    private static PostgresCause Full { get; } = new(StoreFault.Full, "no space is left on the server's disk",
        "Free some space there. This host retries until then.", MayPass: true);

    private static PostgresCause NoAnswer { get; } = new(StoreFault.Away, "the server does not answer",
        $"Check that it runs, and check host and port in {Setting}. This host retries until then.", MayPass: true);

    public static StoreException Translate(Exception error, string name) =>
        error as StoreException ?? Describe(error).For($"'{name}'", error);

    /// <summary>
    /// True for faults of the connection or the server, and not of a statement. Any of them may pass once the setting has worked: even a
    /// changed password may be changed back.
    /// </summary>
    public static bool IsAway(Exception error) => Find<PostgresException>(error) is { } refused
        ? refused.InvariantSeverity is "FATAL" or "PANIC"
            || refused.SqlState is PostgresErrorCodes.TooManyConnections or PostgresErrorCodes.DiskFull or PostgresErrorCodes.OutOfMemory
            || IsEnding(refused)
        : error is not StoreException && (Find<NpgsqlException>(error) is not null || Find<SocketException>(error) is not null
            || Find<TimeoutException>(error) is not null);

    public static bool IsReadOnly(Exception error) =>
        error is not StoreException && Find<PostgresException>(error)?.SqlState == PostgresErrorCodes.ReadOnlySqlTransaction;

    public static PostgresCause Describe(Exception error)
    {
        // With several hosts, a host that answers says more than one that is down.
        if (error is NpgsqlException { InnerException: AggregateException each })
            return each.InnerExceptions.Select(Describe).OrderBy(cause => cause.Fault == StoreFault.Away).Select(AmongSeveral).First();
        if (Find<PostgresException>(error) is { } refused)
            return Describe(refused) with { Detail = refused.MessageText };

        return error.GetBaseException() switch
        {
            AuthenticationException => Certificate,
            CryptographicException or FileNotFoundException or UnauthorizedAccessException
                or ArgumentException { Source: "System.Security.Cryptography" } => new(StoreFault.Refused,
                "a certificate or its key cannot be read", $"Check the files and sslpassword in {Setting}, and their permissions."),
            _ when Find<AuthenticationException>(error) is not null => new(StoreFault.Refused, "the TLS handshake has failed",
                $"Check the client certificate in {Setting}, and see the server's log."),
            SocketException socket => NoAnswer with { Detail = new SocketException((int)socket.SocketErrorCode).Message },
            NpgsqlException own => Describe(own),
            var other when IsAway(error) => NoAnswer with { Detail = other.Message },
            _ => new(StoreFault.Other, "an unexpected error occurred", $"Check {Setting}.") { Detail = error.Message },
        };
    }

    /// <summary>The server's texts repeat the user, the database and options: in quotes, after a colon, or as they are.</summary>
    public static PostgresCause WithoutValues(PostgresCause cause, NpgsqlConnectionStringBuilder settings)
    {
        // A refusal of options repeats any piece of them, without quotes.
        if (cause.Detail is null || (!cause.MayPass && PostgresConnection.HasOwnOptions(settings)))
            return cause with { Detail = null };

        var detail = Quoted().Replace(cause.Detail, "…");
        foreach (var value in new[] { settings.Password, settings.Username, settings.Database, settings.Host }.OfType<string>())
            detail = Regex.Replace(detail, $@"(?<!\w){Regex.Escape(value)}(?!\w)", "…", RegexOptions.IgnoreCase);
        return cause with { Detail = detail };
    }

    private static PostgresCause AmongSeveral(PostgresCause cause) =>
        cause.Found == NoAnswer.Found ? cause with { Found = "the primary server does not answer" } : cause;

    /// <summary>Npgsql has no codes for the errors that it finds itself.</summary>
    private static PostgresCause Describe(NpgsqlException own) => own.Message switch
    {
        var text when text.StartsWith("No suitable host", StringComparison.Ordinal) =>
            NoAnswer with { Found = "none of the hosts is a primary server that accepts connections" },
        var text when text.StartsWith("No password", StringComparison.Ordinal) =>
            new(StoreFault.Refused, "the server asks for a password, and none is set", $"Set {Setting}_PASSWORD."),
        var text when text.StartsWith("SSL connection requested", StringComparison.Ordinal) =>
            new(StoreFault.Refused, "the server offers no TLS", $"Turn it on there, or change sslmode in {Setting}."),
        var text when Demand().IsMatch(text) => OtherLogin with { Detail = text },
        var text => NoAnswer with { Detail = text },
    };

    private static PostgresCause Describe(PostgresException refused) => refused.SqlState switch
    {
        PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification => Login,
        PostgresErrorCodes.InsufficientPrivilege or PostgresErrorCodes.ObjectNotInPrerequisiteState when IsAway(refused) => Login,
        PostgresErrorCodes.InvalidCatalogName => NoDatabase,
        PostgresErrorCodes.InsufficientPrivilege =>
            new(StoreFault.Refused, "the user may not do this", "Make the user the owner of the database."),
        PostgresErrorCodes.DiskFull => Full,
        // PostgreSQL 15 has no code for this when a login cannot write its cache file.
        PostgresErrorCodes.InternalError when refused.Routine is "write_item" or "write_relcache_init_file" => Full,
        PostgresErrorCodes.OutOfMemory =>
            new(StoreFault.Away, "the server is out of memory", "This host retries until it has enough.", MayPass: true),
        PostgresErrorCodes.ReadOnlySqlTransaction => ReadOnly,
        PostgresErrorCodes.TooManyConnections => new(StoreFault.Away, "the server has no free connection",
            $"Raise its max_connections, or set 'Maximum Pool Size' in {Setting}.", MayPass: true),
        PostgresErrorCodes.ProtocolViolation => DescribePooler(refused.MessageText),
        _ when IsEnding(refused) => new(StoreFault.Away, "the server is stopping or starting, or has ended the connection",
            "This host retries until the server is available.", MayPass: true),
        ['4', '2', ..] or ['2', '2', ..] or PostgresErrorCodes.CantChangeRuntimeParam when IsAway(refused) => new(StoreFault.Refused,
            $"the server refused an option of the connection with the code {refused.SqlState}",
            $"Check the options in {Setting}, and see the server's log."),
        _ when IsAway(refused) => new(StoreFault.Away, $"the server ends connections with the error {refused.SqlState}",
            "See the server's log. This host retries until the server is available.", MayPass: true),
        _ => new(StoreFault.Other, $"the server reported the error {refused.SqlState}", "See the server's log."),
    };

    /// <summary>PgBouncer has one code for all its errors, so only the text distinguishes them.</summary>
    private static PostgresCause DescribePooler(string text) => text switch
    {
        _ when text.Contains("startup parameter", StringComparison.Ordinal) =>
            new(StoreFault.Refused, "a connection pooler refused this program's settings", DirectAddress),
        _ when text.Contains("authentication failed", StringComparison.Ordinal) => Login,
        _ when text.Contains("no such database", StringComparison.Ordinal) => NoDatabase,
        _ => new(StoreFault.Away, "a connection pooler has no connection to the server",
            "See the pooler's log. This host retries until the server is available.", MayPass: true),
    };

    private static bool IsEnding(PostgresException refused) => refused.SqlState == IdleInTransaction
        || refused.SqlState.StartsWith("57P", StringComparison.Ordinal) || refused.SqlState.StartsWith("08", StringComparison.Ordinal);

    private static T? Find<T>(Exception? error)
        where T : Exception
    {
        for (; error is not null; error = error.InnerException)
            if (error is T found)
                return found;
        return null;
    }

    [GeneratedRegex("""["'«»„“‘「].*["'«»“”’」]|(?<=: ).+""", RegexOptions.Singleline)]
    private static partial Regex Quoted();

    [GeneratedRegex("channel ?binding|SCRAM|authentication method|GSS|GGS", RegexOptions.IgnoreCase)]
    private static partial Regex Demand();
}

/// <summary>A fault that may pass needs no change of the setting, so a server waits for its end at the start.</summary>
internal sealed record PostgresCause(StoreFault Fault, string Found, string Remedy, bool MayPass = false)
{
    /// <summary>The words of the server or of a library, which may repeat parts of the setting.</summary>
    public string? Detail { get; init; }

    public StoreException For(string database, Exception? inner = null)
    {
        var found = Detail is null ? Found : $"{Found} ({Detail})";
        return new(Fault, $"The database {database} could not be used: {found}. Nothing that was committed is lost. {Remedy}", inner)
        {
            // One outage of several hosts has several descriptions, but one remedy.
            Cause = Remedy,
        };
    }
}
