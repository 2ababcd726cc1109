using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;
using Masterplan.Host.Setup;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Store;
using Microsoft.AspNetCore.Identity;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;

namespace Masterplan.Host.Access;

internal sealed class Accounts(AccessStore store, ISecretStore secrets, TimeProvider clock)
{
    public const string FirstAdmin = "admin";
    private const int ShortestPassword = 8;
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);
    private static readonly PasswordHasher<UserAccount> Hasher =
        new(Options.Create(new PasswordHasherOptions { IterationCount = 210_000 }));
    private static readonly Lazy<UserAccount> Nobody = new(() => User("nobody", AccessRole.Viewer, RandomText()));

    public AccessList List => store.Read();

    /// <summary>An unknown name takes as long as a wrong password.</summary>
    public UserAccount? Verify(string name, string password)
    {
        var nobody = Nobody.Value;
        var user = Find(name);
        var checkedUser = user ?? nobody;
        var result = Hasher.VerifyHashedPassword(checkedUser, checkedUser.PasswordHash, password);
        return result == PasswordVerificationResult.Failed ? null : user;
    }

    public UserAccount? Find(string name) => List.Users.FirstOrDefault(user => IsNamed(user.Name, name));

    public ApiKey? FindKey(string key) =>
        List.Keys.FirstOrDefault(candidate => candidate.Hash == KeyHash(key, candidate.Workflow));

    /// <summary>Checks a signature in GitHub's form. Only limited keys are stored, and can sign.</summary>
    public ApiKey? FindSigner(byte[] body, string signature) => List.Keys.FirstOrDefault(key =>
    {
        if (key.Workflow is null || secrets.Read(SecretOf(key)) is not { } secret)
            return false;
        var expected = "sha256=" + Convert.ToHexStringLower(HMACSHA256.HashData(secret, body));
        return CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(signature));
    });

    /// <summary>Adds the first user. Of hosts that start at once, only one does. Returns the password if it is a random one.</summary>
    public async Task<string?> EnsureAdminAsync()
    {
        if (List.Users.Count > 0)
            return null;
        var given = Settings.Read("MASTERPLAN_ADMIN_PASSWORD");
        var password = given is { Length: > 0 } ? given : RandomText()[..20];
        CheckPassword(FirstAdmin, password);
        var user = User(FirstAdmin, AccessRole.Admin, password);
        return await store.ChangeAsync(list => list.Users.Count == 0 ? list with { Users = [user] } : list) && password != given
            ? password : null;
    }

    public async Task AddUserAsync(string name, AccessRole role, string password)
    {
        Refuse($"The user '{name}'", [.. Faults(name, role), .. PasswordFaults(password)]);
        var user = User(name, role, password);
        if (!await store.ChangeAsync(
            list => list.Users.Any(known => IsNamed(known.Name, name)) ? list : list with { Users = [.. list.Users, user] }))
            throw new ConfigurationException($"The user '{name}'", "name", "There is one of this name already.");
    }

    /// <summary>Stores a user of the identity provider; without a role, removes the user. The subject is their id there: a new person with
    /// an old name ends the old sessions. Returns null without a role, or if the name belongs to another identity.</summary>
    public async Task<UserAccount?> SignInAsync(string name, string subject, AccessRole? role)
    {
        if (string.IsNullOrWhiteSpace(name) || name.Any(char.IsControl) || (AccountNames.Imitates(name) && Find(name) is null))
            return null;
        await store.ChangeAsync(list =>
        {
            var known = list.Users.FirstOrDefault(user => IsNamed(user.Name, name));
            if (known is { PasswordHash.Length: > 0 })
                return list;
            var others = list.Users.Where(user => user != known);
            return list with { Users = role is { } own ? [.. others, new UserAccount(name, own, "", Hash(subject))] : [.. others] };
        });
        return role is not null && Find(name) is { PasswordHash: "" } user ? user : null;
    }

    public Task<bool> SetPasswordAsync(string name, string password)
    {
        CheckPassword(name, password);
        var changed = User(name, AccessRole.Viewer, password);
        return store.ChangeAsync(list => list with
        {
            Users = [.. list.Users.Select(user => IsNamed(user.Name, name) ? changed with { Name = user.Name, Role = user.Role } : user)],
        });
    }

    public Task<bool> RemoveUserAsync(string name) =>
        store.ChangeAsync(list => list with { Users = [.. list.Users.Where(user => !IsNamed(user.Name, name))] });

    public async Task<string> AddKeyAsync(string name, AccessRole role, string? workflow = null)
    {
        Refuse($"The API key '{name}'", [.. Faults(name, role)]);
        var secret = RandomText();
        var key = new ApiKey(name, role, KeyHash(secret, workflow), workflow);
        if (workflow is not null)
            secrets.Write(SecretOf(key), Encoding.UTF8.GetBytes(secret));
        if (await store.ChangeAsync(Add))
            return secret;

        secrets.DeleteAll(SecretOf(key));
        throw new ConfigurationException($"The API key '{name}'", "name",
            "There is one of this name already. Remove it first, or take another name.");

        AccessList Add(AccessList list) =>
            list.Keys.Any(one => IsNamed(one.Name, name)) ? list : list with { Keys = [.. list.Keys, key] };
    }

    public Task<bool> RemoveKeyAsync(string name)
    {
        foreach (var key in List.Keys.Where(key => IsNamed(key.Name, name)))
            secrets.DeleteAll(SecretOf(key));
        return store.ChangeAsync(
            list => list with { Keys = [.. list.Keys.Where(key => !IsNamed(key.Name, name))] });
    }

    public Task EndSessionAsync(string session, DateTimeOffset now) => store.ChangeAsync(list => list with
    {
        EndedSessions = list.EndedSessions.Where(ended => ended.Value > now && ended.Key != session)
            .Append(new(session, now + AccessSchemes.CookieLife)).ToDictionary(),
    });

    public bool HasEnded(string? session) => session is not null && List.EndedSessions.ContainsKey(session);

    /// <summary>Closes a long-lived connection within a second after its user lost access.</summary>
    public async Task WatchAsync(ClaimsPrincipal reader, Action close, CancellationToken closed)
    {
        using var timer = new PeriodicTimer(Look);
        try
        {
            while (await timer.WaitForNextTickAsync(closed))
                if (!IsCurrent(reader))
                {
                    close();
                    return;
                }
        }
        catch (OperationCanceledException)
        {
            // The connection was closed first.
        }
    }

    public static string RandomText() =>
        Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)).TrimEnd('=').Replace('+', '-').Replace('/', '_');

    private static UserAccount User(string name, AccessRole role, string password) =>
        new(name, role, Hasher.HashPassword(null!, password), RandomText());

    private static void CheckPassword(string name, string? password) => Refuse($"The user '{name}'", [.. PasswordFaults(password)]);

    private static IEnumerable<ConfigurationFault> PasswordFaults(string? password)
    {
        if (password is not { Length: >= ShortestPassword })
            yield return new("password", $"A password has {ShortestPassword} characters or more.");
    }

    /// <summary>Only for new accounts: existing ones keep their names.</summary>
    private static IEnumerable<ConfigurationFault> Faults(string name, AccessRole role)
    {
        if (AccountNames.Fault(name) is { } fault)
            yield return new("name", fault);
        if (!Enum.IsDefined(role))
            yield return new("role", $"'{role}' is not a role; use viewer, operator or admin.");
    }

    private static void Refuse(string subject, IReadOnlyList<ConfigurationFault> faults)
    {
        if (faults.Count > 0)
            throw new ConfigurationException(subject, faults);
    }

    private bool IsCurrent(ClaimsPrincipal reader)
    {
        try
        {
            return reader.IsCurrent(this, clock.GetUtcNow());
        }
        catch (Exception exception) when (exception is DbException or InvalidOperationException or TimeoutException)
        {
            // The database is down: keep the connection until access can be checked.
            return true;
        }
    }

    public static string SecretOf(ApiKey key) => $"api-keys/{key.Hash}";

    /// <summary>An earlier release would ignore the limit, so it must not recognize the key.</summary>
    private static string KeyHash(string key, string? workflow) =>
        workflow is null ? Hash(key) : $"limited-{Hash(key)}";

    private static string Hash(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));

    private static bool IsNamed(string name, string other) => string.Equals(name, other, StringComparison.OrdinalIgnoreCase);
}

/// <summary>Users of the identity provider have no password hash. The stamp changes with the password, which ends earlier
/// sessions.</summary>
internal sealed record UserAccount(string Name, AccessRole Role, string PasswordHash, string Stamp);

internal sealed class AccessStore(IDbContextFactory<ClusterDatabase> databases, ISharedStore store)
{
    private const string Document = "access";

    public AccessList Read()
    {
        using var database = databases.CreateDbContext();
        return List(database.Documents.AsNoTracking().Where(row => row.Name == Document).Select(row => row.Json).FirstOrDefault());
    }

    /// <summary>Returns false if the list stays the same.</summary>
    public Task<bool> ChangeAsync(Func<AccessList, AccessList> change) => store.WriteAsync(session =>
    {
        session.Exclude(Document);
        var before = List(session.Scalar("SELECT Json FROM Documents WHERE Name=@p0", Document) as string);
        var after = RuntimeJson.Serialize(change(before));
        session.Execute("INSERT INTO Documents (Name, Json) VALUES (@p0, @p1) ON CONFLICT (Name) DO UPDATE SET Json=excluded.Json",
            Document, after);
        return after != RuntimeJson.Serialize(before);
    });

    private static AccessList List(string? json) => json is null ? new() : RuntimeJson.Deserialize<AccessList>(json)!;
}

internal sealed record AccessList
{
    public IReadOnlyList<UserAccount> Users { get; init; } = [];

    public IReadOnlyList<ApiKey> Keys { get; init; } = [];

    /// <summary>Ids of sessions, with the expiry of their cookies.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> EndedSessions { get; init; } = new Dictionary<string, DateTimeOffset>();
}
