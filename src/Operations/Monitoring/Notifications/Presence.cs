namespace Masterplan.Operations.Monitoring.Notifications;

/// <summary>When any server last wrote to the database, and the outages that are not reported yet. All hosts share it.</summary>
internal sealed record Presence(DateTimeOffset SeenAt, IReadOnlyList<Outage> Unreported)
{
    public const string Document = "presence";

    /// <summary>A restart or an update takes less.</summary>
    public static readonly TimeSpan ShortestOutage = TimeSpan.FromMinutes(5);

    public Presence Seen(DateTimeOffset now) =>
        now - SeenAt < ShortestOutage ? new(now, Unreported) : new(now, [.. Unreported, new(SeenAt, now)]);

    public Presence Reported(Outage outage) => new(SeenAt, [.. Unreported.Where(other => other != outage)]);
}

/// <summary>A time in which no server could work.</summary>
internal sealed record Outage(DateTimeOffset From, DateTimeOffset Until)
{
    public bool Includes(DateTimeOffset time) => From < time && time <= Until;
}
