using Masterplan.Operations.Access;

namespace Masterplan.Server.SignIn;

/// <summary>Counts by name and address together, so that nobody can lock a name for others.</summary>
internal sealed class FailedLogins(TimeProvider clock)
{
    private const int Allowed = 10;
    private const int MostKept = 10_000;
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);
    private readonly ConcurrentDictionary<string, Count> _counts = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Counts an attempt as failed before its password is checked, because many may arrive at once. Returns how long to wait; null
    /// if the attempt is allowed.</summary>
    public TimeSpan? Begin(string name, string address)
    {
        var now = clock.GetUtcNow();
        MakeRoom(now);
        var count = _counts.AddOrUpdate(Key(name, address), new Count(1, now),
            (_, known) => known.Since + Window <= now ? new Count(1, now) : known with { Tries = known.Tries + 1 });
        return count.Tries > Allowed ? count.Since + Window - now : null;
    }

    public void Succeeded(string name, string address) => _counts.TryRemove(Key(name, address), out _);

    private void MakeRoom(DateTimeOffset now)
    {
        if (_counts.Count < MostKept)
            return;
        var kept = _counts.OrderBy(pair => pair.Value.Since).ToList();
        foreach (var old in kept.Where((pair, index) => pair.Value.Since + Window <= now || index < kept.Count / 2))
            _counts.TryRemove(old.Key, out _);
    }

    private static string Key(string name, string address) => $"{address} {name}";

    private sealed record Count(int Tries, DateTimeOffset Since);
}

internal sealed class Logins(Accounts accounts, FailedLogins failures, AuditLog audit)
{
    private const int LongestName = 200;

    public async Task<UserAccount?> TryAsync(string name, string password, HttpContext context)
    {
        // Nobody has such a name.
        if (name.Length > LongestName)
            return null;
        var address = AuditLog.AddressOf(context) ?? "";
        if (failures.Begin(name, address) is { } wait)
            throw new TooManyLoginsException(wait);
        var user = accounts.Verify(name, password);
        if (user is not null)
            failures.Succeeded(name, address);
        await audit.AddLoginAsync(user?.Name ?? name, user is not null, context);
        return user;
    }
}

internal sealed class TooManyLoginsException(TimeSpan wait)
    : Exception($"Too many logins failed. Try again in {Math.Ceiling(wait.TotalMinutes)} min.")
{
    public TimeSpan Wait { get; } = wait;
}
