using System.Buffers.Binary;
using Npgsql;

namespace Masterplan.Runtime.Store.Engines.Postgres;

internal static class PostgresConnection
{
    /// <summary>False if a pooler has dropped the options of the connection.</summary>
    public const string HasOptions = "coalesce(current_setting('masterplan.options', true), '')='on'";

    /// <summary>For connections that take locks. Behind a pooler in session mode, it replaces the option that the pooler drops.</summary>
    public const string EnsureLockTimeout =
        $"SELECT set_config('idle_in_transaction_session_timeout', '10s', false) WHERE NOT ({HasOptions})";

    // If a host stops or loses its network during a transaction, the server releases its locks after this time.
    private const string LockTimeouts = "-c idle_in_transaction_session_timeout=10s -c tcp_keepalives_idle=10 -c tcp_keepalives_interval=5 "
        + "-c tcp_keepalives_count=3 -c masterplan.options=on";

    /// <summary>Adds this program's defaults. Throws <see cref="StoreException"/> if the connection string is invalid.</summary>
    public static NpgsqlConnectionStringBuilder Of(string connectionString)
    {
        var settings = new NpgsqlConnectionStringBuilder(PostgresSetting.Read(connectionString));
        settings.ApplicationName ??= $"masterplan {typeof(PostgresConnection).Assembly.GetName().Version!.ToString(3)}";
        // The server prepares repeated statements. The hot path has about fifty.
        if (settings.MaxAutoPrepare == 0)
            settings.MaxAutoPrepare = 200;
        // A query to a silent server fails after 30 s and two attempts to connect for its cancellation. That must be less than a minute.
        if (!settings.ShouldSerialize("Timeout"))
            settings.Timeout = 10;
        // Npgsql would try Kerberos first, and log an error where its library is missing, as in Microsoft's images.
        if (!settings.ShouldSerialize("GSS Encryption Mode") && Environment.GetEnvironmentVariable("PGGSSENCMODE") is null)
            settings.GssEncryptionMode = GssEncryptionMode.Disable;
        if (settings.KeepAlive == 0)
            settings.KeepAlive = 15;
        // A wait for a lock has no time limit, so only the kernel notices that its server has vanished.
        if (settings.TcpKeepAliveTime == 0 && !settings.Host!.Split(',', StringSplitOptions.TrimEntries).Any(PostgresSetting.IsSocket))
            (settings.TcpKeepAliveTime, settings.TcpKeepAliveInterval) = (15, 3);
        // All settings are in the connection string, so the pool has nothing to reset.
        settings.NoResetOnClose = true;
        // The last value of a setting applies, so users can override ours.
        settings.Options = $"{LockTimeouts} {settings.Options}".TrimEnd();
        settings.IncludeErrorDetail = false;
        // The writer needs to know which statement of a batch failed.
        settings.IncludeFailedBatchedCommand = true;
        return settings;
    }

    public static bool HasOwnOptions(NpgsqlConnectionStringBuilder settings) => settings.Options != LockTimeouts;

    /// <summary>Show it only after a connection has proved that these values are no misplaced password.</summary>
    public static string Name(NpgsqlConnectionStringBuilder settings)
    {
        var hasOwnPorts = settings.Host!.Contains(',') && settings.Host.Contains(':');
        var server = hasOwnPorts ? settings.Host : $"{settings.Host}:{settings.Port}";
        return $"{settings.Database ?? settings.Username} on {server}";
    }
}

public static class PostgresAccess
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Waits until the database answers. Throws <see cref="StoreException"/> if waiting does not help, or after the timeout. Without a
    /// timeout, it also waits until the server accepts the login and writes. <c>report</c> receives each cause once, and warnings.
    /// </summary>
    public static Task WaitAsync(
        string connectionString, TimeSpan timeout, Action<string> report, TimeProvider time, CancellationToken cancellationToken = default)
        => WaitAsync(connectionString, timeout, report, _ => Task.CompletedTask, time, cancellationToken);

    /// <summary>The same. <c>onFault</c> receives the message of every failed attempt.</summary>
    public static async Task WaitAsync(
        string connectionString, TimeSpan timeout, Action<string> report, Func<string, Task> onFault, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var isEndless = timeout == Timeout.InfiniteTimeSpan;
        var check = new PostgresCheck(connectionString, needsWrites: isEndless);
        var began = time.GetTimestamp();
        var reported = new HashSet<string>();
        while (await check.FindFaultAsync(cancellationToken) is { } cause)
        {
            var fault = cause.For($"in {PostgresSetting.Name}");
            var isPatient = isEndless || (cause.Fault != StoreFault.Refused && time.GetElapsedTime(began) < timeout);
            if (!cause.MayPass || !isPatient)
                throw fault;
            if (reported.Add(cause.Found))
                report(fault.Message);
            await onFault(fault.Message);
            await Task.Delay(RetryAfter, time, cancellationToken);
        }

        if (check.Warning is { } warning)
            report(warning);
    }

    /// <summary>True for an error of PostgreSQL that the store's status describes better than its message.</summary>
    public static bool IsOutage(Exception error) =>
        (error as NpgsqlException ?? (error as DbUpdateException)?.InnerException) is NpgsqlException own && PostgresErrors.IsAway(own);

    /// <summary>Holds an advisory lock until the result is disposed of or the process ends.</summary>
    internal static async Task<IAsyncDisposable> ExcludeAsync(
        string connectionString, string key, CancellationToken cancellationToken = default)
    {
        // Unpooled, because the lock must end with the connection: when it closes, or stays idle in its transaction for too long.
        var connection = new NpgsqlConnection(
            new NpgsqlConnectionStringBuilder(connectionString) { Pooling = false, CommandTimeout = 0 }.ToString());
        try
        {
            await connection.OpenAsync(cancellationToken);
            await connection.BeginTransactionAsync(cancellationToken);
            await using var command = new NpgsqlCommand(
                $"SELECT ({PostgresConnection.EnsureLockTimeout}), pg_advisory_xact_lock($1)", connection)
            { Parameters = { new NpgsqlParameter { Value = LockOf(key) } } };
            await command.ExecuteNonQueryAsync(cancellationToken);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    internal static long LockOf(string key) => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(key)));
}
