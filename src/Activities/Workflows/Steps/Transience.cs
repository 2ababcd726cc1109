using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using k8s.Autorest;
using Masterplan.Exoscale;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Masterplan.Activities.Workflows.Steps;

/// <summary>Never decides by the text of a message.</summary>
internal static class Transience
{
    // idle_in_transaction_session_timeout
    private const string IdleInTransaction = "25P03";

    public static bool IsTransient(Exception exception) => exception switch
    {
        MasterplanException ours => ours.IsTransient,
        ExoscaleException cloud => cloud.IsTransient || cloud.IsOutcomeUnknown,
        HttpOperationException kubernetes => IsTransient(kubernetes.Response.StatusCode),
        HttpRequestException { StatusCode: { } status } => IsTransient(status),
        HttpRequestException or SocketException or IOException { InnerException: SocketException } or HttpIOException
            or TimeoutException => true,
        OperationCanceledException { InnerException: TimeoutException } => true, // HttpClient reports its own timeout like this
        SqliteException { SqliteErrorCode: SQLitePCL.raw.SQLITE_BUSY or SQLitePCL.raw.SQLITE_LOCKED or SQLitePCL.raw.SQLITE_FULL } => true,
        // Npgsql does not count these as transient: the server stopped, crashed, or ended an idle transaction.
        PostgresException { SqlState: PostgresErrorCodes.AdminShutdown or PostgresErrorCodes.CrashShutdown or IdleInTransaction } => true,
        NpgsqlException database => database.IsTransient,
        DbUpdateException { InnerException: DbException inner } => IsTransient(inner),
        // EF Core wraps transient faults of its provider like this.
        InvalidOperationException { InnerException: (NpgsqlException or DbUpdateException) and var inner } => IsTransient(inner),
        _ => false,
    };

    public static bool IsTransient(HttpStatusCode status) =>
        status is HttpStatusCode.RequestTimeout or HttpStatusCode.Conflict or HttpStatusCode.TooManyRequests || (int)status >= 500;
}

public abstract class MasterplanException(string message, bool isTransient, Exception? inner = null, int exitCode = 1)
    : Exception(message, inner)
{
    /// <summary>Whether the same call may succeed later without anyone's help.</summary>
    public bool IsTransient { get; } = isTransient;

    public virtual int ExitCode => exitCode;

    /// <summary>Null if only the inner exception or the message has the cause.</summary>
    internal Cause? Cause { get => field ?? UsualCause; init; }

    /// <summary>The cluster has answered with this error. Otherwise, it may only be out of reach.</summary>
    internal virtual bool IsAnswer => false;

    /// <summary>The value that a step has refused. It shows which of the step's inputs is wrong.</summary>
    internal string? Value { get; init; }

    /// <summary>The title of the input that a step has refused, if its value does not show that.</summary>
    internal string? Input { get; init; }

    private protected virtual Cause? UsualCause => null;
}

/// <summary>Lists every fault at once. Nothing has been changed.</summary>
internal sealed class ConfigurationException : MasterplanException
{
    public ConfigurationException(string subject, IReadOnlyList<ConfigurationFault> faults)
        : base(Describe(subject, faults), isTransient: false, exitCode: 2) => Faults = faults;

    public ConfigurationException(string subject, string path, string fault) : this(subject, [new(path, fault)])
    {
    }

    internal ConfigurationException(IReadOnlyList<ConfigurationFault> faults, string message)
        : base(message, isTransient: false, exitCode: 2) => Faults = faults;

    public IReadOnlyList<ConfigurationFault> Faults { get; }

    private protected override Cause UsualCause => new Cause.WrongConfiguration();

    private static string Describe(string subject, IReadOnlyList<ConfigurationFault> faults) =>
        faults.Count == 1
            ? $"{subject}: {faults[0]}"
            : $"{subject} has {faults.Count} faults:{string.Concat(faults.Select(fault => $"{Environment.NewLine}  {fault}"))}";
}

/// <summary>The path is as in workers.count; empty for the whole.</summary>
internal sealed record ConfigurationFault(string Path, string Message)
{
    public override string ToString() => Path.Length == 0 ? Message : $"{Path}: {Message}";
}
