namespace Masterplan.Activities.Health.Notifications;

/// <summary>The open problems and the unsent messages. It is stored as one document, so that both change together.</summary>
internal sealed class NoticeBook
{
    private const int MostUnsent = 200;
    private static readonly TimeSpan Memory = TimeSpan.FromDays(3);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(30);

    /// <summary>Longer than an attempt to send takes.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(2);

    public Dictionary<string, OpenProblem> Open { get; init; } = new(StringComparer.Ordinal);

    /// <summary>By channel.</summary>
    public Dictionary<string, Outbox> Outboxes { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The ids of the latest events. A step that is repeated after a crash announces its event again.</summary>
    public List<string> Announced { get; init; } = [];

    public void Announce(Notice notice, IReadOnlyList<string> channels)
    {
        if (channels.Count == 0 || Announced.Contains(notice.Id))
            return;
        Announced.Add(notice.Id);
        Announced.RemoveRange(0, Math.Max(0, Announced.Count - MostUnsent));
        Post(notice, channels);
    }

    /// <summary>
    /// Each channel hears of a problem once, also one that was added after it began.
    /// It hears again when the problem names a node for the first time.
    /// </summary>
    public void Raise(Notice notice, IReadOnlyList<string> channels)
    {
        var problem = Open.GetValueOrDefault(notice.Cause!) ?? new(notice, []);
        if (notice.Nodes.Except(problem.Nodes).Any())
            problem = new(notice, []) { Nodes = [.. problem.Nodes.Union(notice.Nodes)] };

        var unaware = channels.Except(problem.Channels).ToList();
        if (unaware.Count == 0)
            return;
        Open[notice.Cause!] = problem with { Channels = [.. problem.Channels, .. unaware] };
        Post(problem.Notice, unaware);
    }

    public void Resolve(string cause, DateTimeOffset now)
    {
        if (!Open.Remove(cause, out var problem))
            return;
        var notice = problem.Notice;
        var since = $"This problem is over. It was reported at {notice.At.UtcDateTime:yyyy-MM-dd HH:mm} UTC.";
        Post(notice with { Id = $"{notice.Id}-resolved", Kind = NoticeKind.Resolved, Message = since, At = now, Remedies = [] },
            problem.Channels);
    }

    /// <summary>Drops the messages of removed channels, and those that are too old to matter.</summary>
    public void Tidy(IReadOnlyList<string> channels, DateTimeOffset now)
    {
        foreach (var (channel, outbox) in Outboxes.ToList())
        {
            outbox.Notices.RemoveAll(notice => now - notice.At > Memory && outbox.Failures > 0);
            if (outbox.Notices.Count == 0 || !channels.Contains(channel))
                Outboxes.Remove(channel);
        }

        foreach (var (cause, problem) in Open.ToList())
            Open[cause] = problem with { Channels = [.. problem.Channels.Intersect(channels)] };
    }

    /// <summary>The oldest message of a channel, unless another host is sending it or the channel has just failed.</summary>
    public Notice? Claim(string channel, DateTimeOffset now)
    {
        if (Outboxes.GetValueOrDefault(channel) is not { Notices: [var oldest, ..] } outbox || outbox.NextAt > now)
            return null;
        outbox.NextAt = now + Lease;
        return oldest;
    }

    public void Settle(string channel, Notice notice, string? error, DateTimeOffset now)
    {
        if (Outboxes.GetValueOrDefault(channel) is not { } outbox)
            return;
        outbox.Error = error;
        if (error is null)
        {
            outbox.Notices.RemoveAll(unsent => unsent.Id == notice.Id);
            (outbox.Failures, outbox.NextAt) = (0, null);
            return;
        }

        var pause = TimeSpan.FromSeconds(30 * Math.Pow(2, Math.Min(outbox.Failures, 10)));
        outbox.NextAt = now + (pause < LongestPause ? pause : LongestPause);
        outbox.Failures++;
    }

    private void Post(Notice notice, IEnumerable<string> channels)
    {
        foreach (var channel in channels)
        {
            Outboxes.TryAdd(channel, new());
            var notices = Outboxes[channel].Notices;
            notices.Add(notice);
            notices.RemoveRange(0, Math.Max(0, notices.Count - MostUnsent));
        }
    }
}

/// <summary>The channels are those that have heard of it.</summary>
internal sealed record OpenProblem(Notice Notice, IReadOnlyList<string> Channels)
{
    /// <summary>The nodes that its messages have named.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];
}

internal sealed class Outbox
{
    public List<Notice> Notices { get; init; } = [];

    public DateTimeOffset? NextAt { get; set; }

    public int Failures { get; set; }

    public string? Error { get; set; }
}
