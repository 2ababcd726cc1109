using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store.Engines.Postgres;
using Microsoft.Extensions.Configuration;

namespace Masterplan.Operations.Setup;

/// <summary>Without PostgreSQL, one host keeps everything in SQLite. Without RabbitMQ, hosts poll the database.</summary>
public sealed record StoreSettings(string? Postgres, Uri? RabbitMq)
{
    private const string PostgresName = "Postgres";
    private const string RabbitMqSetting = "RabbitMq";
    private const string Password = "_Password";

    public static StoreSettings Embedded { get; } = new(null, null);

    public bool IsShared => Postgres is not null;

    /// <summary>Variables begin with MASTERPLAN_, and precede appsettings.json of the data folder and of the program.</summary>
    public static StoreSettings Read(DataFolder folder)
    {
        var settings = new ConfigurationBuilder()
            .AddJsonFile(Path.Combine(AppContext.BaseDirectory, "appsettings.json"), optional: true)
            .AddJsonFile(Path.Combine(folder.Root, "appsettings.json"), optional: true)
            .Build();
        var postgres = Value(settings, PostgresName) is { } database
            ? PostgresSetting.Read(database, Value(settings, PostgresName + Password))
            : null;
        var broker = Value(settings, RabbitMqSetting);
        if (broker is null)
            return new(postgres, null);
        var address = BrokerAddress.Parse(broker);
        if (postgres is null)
            throw new ConfigurationException($"The setting {BrokerAddress.Setting}", "", "A broker connects hosts "
                + "that share a PostgreSQL database, and none is set. Set MASTERPLAN_POSTGRES as well, or leave the broker out.");
        return new(postgres, WithPassword(address, Value(settings, RabbitMqSetting + Password)));
    }

    public override string ToString() => IsShared ? "PostgreSQL" : "SQLite";

    private static string? Value(IConfiguration settings, string name)
    {
        var variable = $"MASTERPLAN_{name.ToUpperInvariant()}";
        return Settings.Read(variable) ?? Settings.Of(settings[name], variable, settings[name + "_FILE"]);
    }

    private static Uri WithPassword(Uri address, string? password) =>
        password is null ? address : new UriBuilder(address) { Password = Uri.EscapeDataString(password) }.Uri;
}

internal enum HostRole
{
    /// <summary>Answers one command that starts no run.</summary>
    Answers,

    /// <summary>Executes runs while a command runs.</summary>
    Works,

    /// <summary>Executes runs until it is stopped, with schedules, pages and Studio.</summary>
    Serves,
}

internal sealed record HostSetup(DataFolder Folder, HostRole Role, string Urls)
{
    /// <summary>Null for a host that only reads what is stored.</summary>
    public CloudLink? Cloud { get; init; }

    public StoreSettings Store { get; init; } = StoreSettings.Read(Folder);

    public ServerCertificate? Certificate { get; init; }

    /// <summary>Where clusters' autoscalers are served. Null serves none.</summary>
    public int? AutoscalerPort { get; init; }

    public HeartbeatAddress? Heartbeat { get; init; }

    public bool IsServing => Role == HostRole.Serves;

    public bool FiresSchedules { get; init; } = Role == HostRole.Serves;

    /// <summary>If set, the host does not start with a key ring that is not the database's.</summary>
    public bool NeedsKeyRing { get; init; } = Role == HostRole.Serves;

    /// <summary>In a new data folder, the host starts as soon as this workflow is published.</summary>
    public string? FirstWorkflow { get; init; }

    /// <summary>The command continues after Ctrl-C, so the host must keep answering it.</summary>
    public bool OutlivesInterrupt { get; init; }

    /// <summary>Runs are executed once it completes.</summary>
    public Task Begin { get; init; } = Task.CompletedTask;

    /// <summary>That of the folder when this host found it free.</summary>
    public DateTime WorkMark { get; init; }

    /// <summary>Whether nobody executes runs. Another process may have begun to since this host started.</summary>
    public bool IsIdle => Role == HostRole.Answers && !Store.IsShared && Folder.WorkMark == WorkMark;
}

/// <summary>A calendar that is ahead of the machine's clock, so that nobody waits for a maintenance window of a simulated cloud. Timers,
/// signatures of requests and certificates use the real time.</summary>
internal sealed class HostClock(TimeSpan ahead) : TimeProvider, IShiftedClock
{
    /// <summary>As [days.]hours:minutes:seconds.</summary>
    public const string Setting = "MASTERPLAN_CLOCK_SHIFT";

    private readonly TimeProvider _machine = Surroundings.Current.Clock;

    public TimeSpan Shift => ahead;

    public override long TimestampFrequency => _machine.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => _machine.GetUtcNow() + ahead;

    public override long GetTimestamp() => _machine.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _machine.CreateTimer(callback, state, dueTime, period);

    public static TimeProvider Choose(string? shift, bool isShared, CloudChoice? cloud)
    {
        if (shift is null)
            return Surroundings.Current.Clock;
        var faults = new List<string>();
        if (DurationText.Parse(shift) is { } written)
            shift = $"{written:c}";
        if (!TimeSpan.TryParseExact(shift, "c", CultureInfo.InvariantCulture, out var time) || time < TimeSpan.Zero)
            faults.Add($"'{shift}' is no time such as 1.06:30:00 (a day, six hours and a half).");
        if (isShared)
            faults.Add("Hosts that share a database compare leases by their clocks, so leave it out.");
        if (cloud is not null && !IsSimulated(cloud))
            faults.Add("It is for rehearsals, and for simulated clouds whose EXOSCALE_API_ENDPOINT is an address and plain http. On a real "
                + "cloud, wait for the window or use `maintenance --now`.");
        return faults.Count == 0 ? new HostClock(time)
            : throw new ConfigurationException($"The setting {Setting}", [.. faults.Select(fault => new ConfigurationFault("", fault))]);
    }

    private static bool IsSimulated(CloudChoice cloud) =>
        cloud.IsRehearsal || cloud.Endpoint is { Scheme: "http", HostNameType: UriHostNameType.IPv4 or UriHostNameType.IPv6 };
}
