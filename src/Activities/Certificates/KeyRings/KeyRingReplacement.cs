using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates.KeyRings;

/// <summary>
/// Replaces the key that encrypts, in two phases. No key is deleted, so everything stays readable after a crash at any point,
/// and the same command continues.
/// </summary>
internal sealed class KeyRingReplacement(
    KeyRingCheck check, CurrentKey current, IDbContextFactory<ClusterDatabase> databases, TimeProvider clock)
{
    /// <summary>Servers on a shared database call <see cref="ReportAsync"/> this often.</summary>
    public static readonly TimeSpan ReportPeriod = TimeSpan.FromSeconds(3);

    /// <summary>A host that is silent for longer has stopped. It refuses to start without the key.</summary>
    private static readonly TimeSpan ReportLife = 10 * ReportPeriod;

    public KeyRingStatus Describe()
    {
        var (ring, state, key) = Read();
        var secrets = SecretKeys();
        var readable = secrets.ToLookup(secret => ring.Find(secret.Key) is not null);
        return new(check.Folder.Path, RingKey.FileOf(key.Id), ring.Keys.Count, secrets.Count)
        {
            NextKey = NextOf(ring, state, key) is { } next ? RingKey.FileOf(next) : null,
            HostsWithoutNextKey = LackingHosts(state),
            SecretsWithOldKey = readable[true].Count(secret => secret.Key != key.Id),
            UnreadableSecrets = [.. readable[false].Select(secret => secret.Name)],
        };
    }

    /// <summary>The state is written first, so that no host takes the new file for a key in use.</summary>
    public async Task BeginAsync(CancellationToken token)
    {
        var (ring, state, key) = Read();
        var existing = ring.Find(NextOf(ring, state, key));
        var next = existing ?? ring.Generate();
        if (state?.Next != next.Id)
        {
            var begun = new KeyRingState(key.Id) { Next = next.Id, BegunAt = clock.GetUtcNow(), Retired = state?.Retired ?? [] };
            await ChangeAsync(state, begun, token);
        }

        if (existing is null)
            check.Folder.Add(next);
    }

    public async Task CompleteAsync(bool hasOtherHosts, CancellationToken token)
    {
        var (ring, state, key) = Read();
        if (NextOf(ring, state, key) is { } next)
        {
            key = ring.Find(next) ?? throw new SecretException(
                $"The key ring '{check.Folder.Path}' lacks the new key '{RingKey.FileOf(next)}'. Nothing was changed. "
                + "Copy that file there, or add another key with `masterplan key-ring rotate`.");
            if (hasOtherHosts)
                await DemandOnAllHostsAsync(key, state, token);
        }
        else if (key.Number == 0)
        {
            throw Refusal("No replacement has begun. Run `masterplan key-ring rotate` first.");
        }

        var retired = ring.Keys.Select(other => other.Id).Union(state?.Retired ?? []).Except([key.Id]);
        await ChangeAsync(state, new(key.Id) { Retired = [.. retired] }, token);
        check.Folder.Activate(key);

        var store = new SecretStore(databases, current.ForStorage);
        foreach (var secret in SecretKeys().Where(secret => secret.Key != key.Id && ring.Find(secret.Key) is not null))
        {
            token.ThrowIfCancellationRequested();
            store.TryEncryptAgain(secret.Name);
        }
    }

    /// <summary>Notes whether this host has the next key. Throws if it lacks the current one.</summary>
    public async Task ReportAsync(string host, CancellationToken token)
    {
        if (KeyRingState.Read(databases) is not { } state)
            return;

        var ring = check.Folder.Read();
        check.RefuseOutdated(ring.Keys, state);
        var isLacking = state.Next is not null && ring.Find(state.Next) is null;
        if (!isLacking && !state.Lacking.ContainsKey(host))
            return;

        await databases.ChangeDocumentAsync<KeyRingState>(KeyRingState.Document, Note, token);

        KeyRingState? Note(KeyRingState? stored)
        {
            if (stored is null || stored.Next != state.Next)
                return null;

            var hosts = stored.Lacking.Where(other => other.Key != host).ToDictionary();
            if (isLacking)
                hosts[host] = clock.GetUtcNow();
            return stored with { Lacking = hosts };
        }
    }

    private static ConfigurationException Refusal(string problem) => new("The key ring", "", problem);

    /// <summary>A ring may also have a key that another database added, or that this copy of the database has not seen.</summary>
    private static Guid? NextOf(KeySet ring, KeyRingState? state, RingKey key)
    {
        if (state is { Next: { } next } && state.Current == key.Id)
            return next;

        return ring.Keys.Where(other => other.Number > key.Number).MaxBy(other => other.Number)?.Id;
    }

    private (KeySet Ring, KeyRingState? State, RingKey Key) Read()
    {
        check.RefuseOther();
        var (state, ring) = (KeyRingState.Read(databases), check.Folder.ReadFiles());
        if (ring.Keys.Count == 0)
            throw Refusal($"'{check.Folder.Path}' has no key yet. The first secret creates one.");

        return (ring, state, current.Choose(ring, state));
    }

    private async Task DemandOnAllHostsAsync(RingKey key, KeyRingState? state, CancellationToken token)
    {
        var patience = 2 * ReportPeriod;
        if (clock.GetUtcNow() - state?.BegunAt < patience || LackingHosts(state).Count > 0)
            await Task.Delay(patience, clock, token);

        if (LackingHosts(KeyRingState.Read(databases)) is { Count: > 0 } hosts)
        {
            throw new SecretException(
                $"The new key '{key}' is missing on these hosts: {string.Join(", ", hosts)}. Nothing was changed. "
                + "Copy that file into their key rings, then repeat the command.");
        }
    }

    private List<string> LackingHosts(KeyRingState? state)
    {
        var recent = state?.Lacking.Where(host => clock.GetUtcNow() - host.Value < ReportLife) ?? [];
        return [.. recent.Select(host => host.Key).Order(StringComparer.Ordinal)];
    }

    private Task<KeyRingState?> ChangeAsync(KeyRingState? seen, KeyRingState wanted, CancellationToken token) =>
        databases.ChangeDocumentAsync<KeyRingState>(
            KeyRingState.Document,
            stored => (stored?.Current, stored?.Next) == (seen?.Current, seen?.Next)
                ? wanted
                : throw Refusal("Somebody else is replacing it. `masterplan key-ring` shows its state."),
            token);

    private List<(string Name, Guid? Key)> SecretKeys()
    {
        using var database = databases.CreateDbContext();
        database.Database.OpenConnection();
        using var command = database.Database.GetDbConnection().CreateCommand();
        command.CommandText = "SELECT Name, substr(Content, 1, 20) FROM Secrets ORDER BY Name";
        using var reader = command.ExecuteReader();
        var secrets = new List<(string, Guid?)>();
        while (reader.Read())
            secrets.Add((reader.GetString(0), KeySet.KeyOf(reader.GetValue(1) as byte[] ?? [])));
        return secrets;
    }
}

/// <summary>Keys are named by their files. The next key is that of a replacement which is not complete.</summary>
internal sealed record KeyRingStatus(string Folder, string Key, int Keys, int Secrets)
{
    public string? NextKey { get; init; }

    public IReadOnlyList<string> HostsWithoutNextKey { get; init; } = [];

    public int SecretsWithOldKey { get; init; }

    /// <summary>The ring lacks their keys.</summary>
    public IReadOnlyList<string> UnreadableSecrets { get; init; } = [];
}
