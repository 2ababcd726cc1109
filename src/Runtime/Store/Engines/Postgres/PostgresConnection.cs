using System.Buffers.Binary;
using Npgsql;

namespace Masterplan.Runtime.Store.Engines.Postgres;

internal static class PostgresConnection
{
    // If a host stops or loses its network during a transaction, the server releases its locks after this time.
    private const string LockTimeouts = "-c idle_in_transaction_session_timeout=10s -c tcp_keepalives_idle=10 -c tcp_keepalives_interval=5 "
        + "-c tcp_keepalives_count=3";

    /// <summary>Adds this program's defaults. Throws <see cref="StoreException"/> if the connection string is invalid.</summary>
    public static NpgsqlConnectionStringBuilder Of(string connectionString)
    {
        NpgsqlConnectionStringBuilder settings;
        try
        {
            settings = new NpgsqlConnectionStringBuilder(connectionString);
        }
        catch (Exception e) when (e is ArgumentException or FormatException or KeyNotFoundException)
        {
            throw new StoreException(StoreFault.Other,
                $"The PostgreSQL connection string is "
                    + $"invalid: {e.Message} Example: 'Host=db;Database=masterplan;Username=masterplan;Password=…'.", e);
        }

        if (string.IsNullOrEmpty(settings.Host))
            throw new StoreException(
                StoreFault.Other,
                "The PostgreSQL connection string has no host. Example: 'Host=db;Database=masterplan;Username=masterplan;Password=…'.");
        settings.ApplicationName ??= $"masterplan {typeof(PostgresConnection).Assembly.GetName().Version!.ToString(3)}";
        // The server prepares repeated statements. The hot path has about fifty.
        if (settings.MaxAutoPrepare == 0)
            settings.MaxAutoPrepare = 200;
        if (settings.KeepAlive == 0)
            settings.KeepAlive = 15;
        // All settings are in the connection string, so the pool has nothing to reset.
        settings.NoResetOnClose = true;
        // The last value of a setting applies, so users can override ours.
        settings.Options = $"{LockTimeouts} {settings.Options}".TrimEnd();
        settings.IncludeErrorDetail = false;
        // The writer needs to know which statement of a batch failed.
        settings.IncludeFailedBatchedCommand = true;
        return settings;
    }

    public static string Name(NpgsqlConnectionStringBuilder settings) =>
        $"{settings.Database ?? settings.Username} on {settings.Host}:{settings.Port}";
}

public static class PostgresAccess
{
    private const string NoLockTimeout =
        "PostgreSQL has no idle_in_transaction_session_timeout for this connection, so a frozen host can block all others. "
        + "A connection pooler may have dropped the setting. Name the server's direct address in the connection string.";

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Waits until the database answers. Throws <see cref="StoreException"/> if waiting does not help, or after the timeout. <c>report</c>
    /// receives the reason once, and a warning if the server would keep the locks of a frozen host.
    /// </summary>
    public static async Task WaitAsync(
        string connectionString, TimeSpan timeout, Action<string> report, TimeProvider time, CancellationToken cancellationToken = default)
    {
        var settings = PostgresConnection.Of(connectionString);
        var began = time.GetTimestamp();
        for (var isFirst = true; ; isFirst = false)
            try
            {
                // A pooled connection would not show the server's current state.
                await using var connection = new NpgsqlConnection(
                    new NpgsqlConnectionStringBuilder(settings.ToString()) { Pooling = false }.ToString());
                await connection.OpenAsync(cancellationToken);
                if (await LacksLockTimeoutAsync(connection, cancellationToken))
                    report(NoLockTimeout);
                return;
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                var known = PostgresErrors.Translate(e, PostgresConnection.Name(settings));
                if (!PostgresErrors.IsAway(e) || (timeout != Timeout.InfiniteTimeSpan && time.GetElapsedTime(began) >= timeout))
                    throw known;
                if (isFirst)
                    report(known.Message);
                await Task.Delay(RetryAfter, time, cancellationToken);
            }
    }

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
                "SELECT pg_advisory_xact_lock($1)", connection)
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

    private static async Task<bool> LacksLockTimeoutAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand("SHOW idle_in_transaction_session_timeout", connection);
        return await command.ExecuteScalarAsync(cancellationToken) is "0";
    }
}
