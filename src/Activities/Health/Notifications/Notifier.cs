using Masterplan.Activities.Clusters.Records;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Activities.Health.Notifications;

/// <summary>Stores notifications before it sends them, so that neither a crash nor a receiver's outage loses one.</summary>
internal sealed class Notifier(
    IServiceProvider services, IDbContextFactory<ClusterDatabase> databases, NotificationChannels channels, TimeProvider clock)
{
    private const string Document = "notifications";

    public bool HasChannels => channels.Names().Count > 0;

    /// <summary>Sends one message about an event. An id that was announced before is ignored.</summary>
    public Task AnnounceAsync(Notice notice, CancellationToken cancellationToken) =>
        ChangeAsync((book, names) => book.Announce(Stamp(notice, NoticeKind.Event), names), cancellationToken);

    /// <summary>Sends one message about the problem that <see cref="Notice.Cause"/> names, unless it is open already.</summary>
    public Task RaiseAsync(Notice problem, CancellationToken cancellationToken) =>
        ChangeAsync((book, names) => book.Raise(Stamp(problem, NoticeKind.Problem), names), cancellationToken);

    /// <summary>Sends one message that a problem is over, if it is open.</summary>
    public Task ResolveAsync(string cause, CancellationToken cancellationToken) =>
        ChangeAsync((book, _) => book.Resolve(cause, clock.GetUtcNow()), cancellationToken);

    /// <summary>Raises the current problems, and resolves the other open ones that <paramref name="wasChecked"/> selects.</summary>
    public Task ReconcileAsync(IReadOnlyList<Notice> current, Func<Notice, bool> wasChecked, CancellationToken cancellationToken)
    {
        var causes = current.Select(problem => problem.Cause).ToHashSet(StringComparer.Ordinal);
        return ChangeAsync(Reconcile, cancellationToken);

        void Reconcile(NoticeBook book, IReadOnlyList<string> names)
        {
            foreach (var (cause, _) in book.Open.Where(open => wasChecked(open.Value.Notice) && !causes.Contains(open.Key)).ToList())
                book.Resolve(cause, clock.GetUtcNow());
            foreach (var problem in current)
                book.Raise(Stamp(problem, NoticeKind.Problem), names);
        }
    }

    public async Task<NotificationState> ReadAsync(CancellationToken cancellationToken)
    {
        var book = Parse(await ReadJsonAsync(cancellationToken));
        var unsent = book.Outboxes.Where(outbox => outbox.Value.Notices.Count > 0)
            .Select(outbox => new UnsentNotices(outbox.Key, outbox.Value.Notices.Count, outbox.Value.Error));
        return new([.. book.Open.Values.Select(problem => problem.Notice).OrderBy(notice => notice.At)], [.. unsent]);
    }

    /// <summary>Sends the stored messages of each channel in their order. Returns the errors; those messages stay stored.</summary>
    public async Task<IReadOnlyList<string>> SendAsync(CancellationToken cancellationToken)
    {
        var waiting = (await ReadAsync(cancellationToken)).Unsent;
        var errors = await Task.WhenAll(waiting.Select(unsent => SendAsync(unsent.Channel, cancellationToken)));
        return [.. errors.OfType<string>()];
    }

    private static NoticeBook Parse(string? json) => json is null ? new() : JsonSerializer.Deserialize<NoticeBook>(json)!;

    private async Task<string?> SendAsync(string name, CancellationToken cancellationToken)
    {
        while (true)
        {
            Notice? next = null;
            await ChangeAsync((book, _) => next = book.Claim(name, clock.GetUtcNow()), cancellationToken);
            if (next is null)
                return null;

            var error = await TrySendAsync(name, next, cancellationToken);
            await ChangeAsync((book, _) => book.Settle(name, next, error, clock.GetUtcNow()), cancellationToken);
            if (error is not null)
                return error;
        }
    }

    private async Task<string?> TrySendAsync(string name, Notice notice, CancellationToken cancellationToken)
    {
        try
        {
            if (channels.Find(name) is { } channel)
                await services.GetRequiredService<INotificationSender>().SendAsync(channel, notice, cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception is NotificationException or SecretException)
        {
            return exception.Message;
        }
    }

    private Notice Stamp(Notice notice, NoticeKind kind) => notice.Fitted() with { Kind = kind, At = clock.GetUtcNow() };

    private Task<string?> ReadJsonAsync(CancellationToken cancellationToken) => databases.UseAsync(
        database => database.Documents.Where(row => row.Name == Document).Select(row => row.Json).FirstOrDefaultAsync(cancellationToken),
        cancellationToken);

    /// <summary>Repeats the change if another run or host has written the document meanwhile.</summary>
    private async Task ChangeAsync(Action<NoticeBook, IReadOnlyList<string>> change, CancellationToken cancellationToken)
    {
        var names = channels.Names();
        while (true)
        {
            var before = await ReadJsonAsync(cancellationToken);
            var book = Parse(before);
            book.Tidy(names, clock.GetUtcNow());
            change(book, names);
            var after = JsonSerializer.Serialize(book);
            if (after == (before ?? JsonSerializer.Serialize(new NoticeBook())))
                return;

            await using var database = await databases.CreateDbContextAsync(cancellationToken);
            var written = await database.Database.ExecuteSqlAsync($"""
                INSERT INTO Documents (Name, Json) VALUES ({Document}, {after})
                ON CONFLICT (Name) DO UPDATE SET Json = excluded.Json WHERE Documents.Json = {before ?? ""}
                """, cancellationToken);
            if (written > 0)
                return;
        }
    }
}

internal sealed record NotificationState(IReadOnlyList<Notice> Open, IReadOnlyList<UnsentNotices> Unsent);

/// <summary>The error is that of the last attempt, or null before the first.</summary>
internal sealed record UnsentNotices(string Channel, int Count, string? Error);
