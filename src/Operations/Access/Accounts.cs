using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.Options;

namespace Masterplan.Operations.Access;

internal sealed partial class Accounts(AccessStore store, ISecretStore secrets, TimeProvider clock)
{
    public const string FirstAdmin = "admin";
    public static readonly TimeSpan SessionLife = TimeSpan.FromHours(12);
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

    public async Task AddUserAsync(string name, AccessRole role, string password, ClusterLimit? limit = null)
    {
        Refuse($"The user '{name}'", [.. Faults(name, role), .. PasswordFaults(password), .. limit?.Faults(role) ?? []]);
        var user = User(name, role, password) with { Clusters = limit?.Clusters };
        if (!await store.ChangeAsync(
            list => list.Users.Any(known => IsNamed(known.Name, name)) ? list : list with { Users = [.. list.Users, user] }))
            throw new ConfigurationException($"The user '{name}'", "name", "A user with this name exists already.");
    }

    /// <summary>Without a limit, the operator may change all clusters again. Returns false for an unknown user.</summary>
    public async Task<bool> LimitUserAsync(string name, ClusterLimit? limit)
    {
        if (Find(name) is not { } user)
            return false;

        List<ConfigurationFault> faults = [.. limit?.Faults(user.Role) ?? []];
        if (user.PasswordHash.Length == 0)
            faults.Add(new("name", "The identity provider's groups decide for this user. Use `masterplan groups limit`."));
        Refuse($"The user '{name}'", faults);

        await store.ChangeAsync(list => list with
        {
            Users = [.. list.Users.Select(one => IsNamed(one.Name, name) ? one with { Clusters = limit?.Clusters } : one)],
        });
        return true;
    }

    /// <summary>Without a limit, the group's operators may change all clusters again.</summary>
    public Task LimitGroupAsync(string group, ClusterLimit? limit) => store.ChangeAsync(list =>
    {
        var others = list.Groups.Where(one => one.Name != group);
        return list with { Groups = limit is null ? [.. others] : [.. others, new(group, limit.Clusters)] };
    });

    /// <summary>Stores a user of the identity provider; without a role, removes the user. The subject is their id there: a new person with
    /// an old name ends the old sessions. Returns null without a role, or if the name belongs to another identity.</summary>
    public async Task<UserAccount?> SignInAsync(string name, string subject, AccessRole? role, Membership? membership = null)
    {
        if (string.IsNullOrWhiteSpace(name) || name.Any(char.IsControl) || (AccountNames.Imitates(name) && Find(name) is null))
            return null;
        if (role is null && Find(name) is not { PasswordHash.Length: > 0 })
            await RemoveKeysOfAsync(List.Users.Where(user => HasSubject(user, subject)));

        await store.ChangeAsync(list =>
        {
            var known = list.Users.FirstOrDefault(user => IsNamed(user.Name, name));
            if (known is { PasswordHash.Length: > 0 })
                return list;

            // An address may be wrong or reused, so it removes nobody else.
            if (role is not { } own)
                return list with { Users = [.. list.Users.Where(user => !HasSubject(user, subject))] };

            // The sessions of a removed user stay ended when that person signs in again.
            var stamp = known is not null && HasSubject(known, subject) ? known.Stamp : Hash(subject) + RandomText();
            var user = new UserAccount(name, own, "", stamp) { Groups = membership?.OperatorGroups, GroupsWithRole = membership?.Groups };
            return WithName(list, name, subject) with { Users = [.. list.Users.Where(other => other != known), user] };
        });
        return role is not null && Find(name) is { PasswordHash: "" } user ? user : null;
    }

    /// <summary>For a person who sends a token, and so has no stored user.</summary>
    public async Task NoteNameAsync(string name, string subject)
    {
        if (!List.ProviderNames.Contains(new(Hash(subject), name)))
            await store.ChangeAsync(list => WithName(list, name, subject));
    }

    public UserAccount? FindBySubject(string subject) => List.Users.LastOrDefault(user => HasSubject(user, subject));

    /// <summary>Gives the provider's users the roles that their groups have now, and removes those without one.</summary>
    public async Task ApplyRolesAsync(IdentityProvider? provider)
    {
        // A start without the provider's settings says nothing about the people, and must not cost their keys.
        if (provider is not null)
            await RemoveKeysOfAsync(List.Users.Where(user => Renewed(user) is null));
        if (List.Users.Any(user => Renewed(user) != user))
            await store.ChangeAsync(list => list with { Users = [.. list.Users.Select(Renewed).OfType<UserAccount>()] });

        UserAccount? Renewed(UserAccount user)
        {
            if (user.PasswordHash.Length > 0 || (provider is null && user.GroupsWithRole is null))
                return user;
            if (provider?.MembershipOf(user.GroupsWithRole ?? []) is not { } now)
                return null;

            var isSame = now.Role == user.Role && now.OperatorGroups.SequenceEqual(user.Groups ?? []);
            return isSame ? user : user with { Role = now.Role, Groups = now.OperatorGroups };
        }
    }

    public Task<bool> SetPasswordAsync(string name, string password)
    {
        CheckPassword(name, password);
        var changed = User(name, AccessRole.Viewer, password);
        return store.ChangeAsync(list => list with
        {
            Users = [.. list.Users.Select(user => IsNamed(user.Name, name) ? WithNewPassword(user) : user)],
        });

        UserAccount WithNewPassword(UserAccount user) => user with { PasswordHash = changed.PasswordHash, Stamp = changed.Stamp };
    }

    /// <summary>Only an operator keeps a limit to clusters. Returns false for an unknown user.</summary>
    public async Task<bool> SetRoleAsync(string name, AccessRole role, bool needsAdmin = false)
    {
        if (Find(name) is not { } user)
            return false;
        if (!Enum.IsDefined(role))
            throw new ConfigurationException($"The user '{name}'", "role", $"'{role}' is not a role; use viewer, operator or admin.");
        if (user.PasswordHash.Length == 0)
            throw new ConfigurationException($"The user '{name}'", "name", "The identity provider's groups decide for this user.");

        await ChangeUsersAsync(
            name, needsAdmin && role != AccessRole.Admin, users => users.Select(one => IsNamed(one.Name, name) ? WithRole(one) : one));
        return true;

        UserAccount WithRole(UserAccount one) => one with { Role = role, Clusters = role == AccessRole.Operator ? one.Clusters : null };
    }

    public void KeepLastAdmin(string name)
    {
        if (IsLastAdmin(List, name))
            throw LastAdminStays(name);
    }

    public Task<bool> RemoveUserAsync(string name, bool needsAdmin = false) =>
        ChangeUsersAsync(name, needsAdmin, users => users.Where(user => !IsNamed(user.Name, name)));

    public Task EndSessionAsync(string session, DateTimeOffset now) => store.ChangeAsync(list => list with
    {
        EndedSessions = list.EndedSessions.Where(ended => ended.Value > now && ended.Key != session)
            .Append(new(session, now + SessionLife)).ToDictionary(),
    });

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

    /// <summary>Checks the list that it writes, so that two admins cannot remove each other at once.</summary>
    private async Task<bool> ChangeUsersAsync(
        string name, bool keepsAdmin, Func<IEnumerable<UserAccount>, IEnumerable<UserAccount>> change)
    {
        var isRefused = false;
        var isChanged = await store.ChangeAsync(list =>
        {
            isRefused = keepsAdmin && IsLastAdmin(list, name);
            return isRefused ? list : list with { Users = [.. change(list.Users)] };
        });
        return isRefused ? throw LastAdminStays(name) : isChanged;
    }

    private static bool IsLastAdmin(AccessList list, string name) =>
        list.Users.Where(user => user.Role == AccessRole.Admin).ToList() is [var only] && IsNamed(only.Name, name);

    private static ConfigurationException LastAdminStays(string name) =>
        new($"The user '{name}'", "name", "This is the last admin. Add another one first.");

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

    private static void Refuse(string subject, List<ConfigurationFault> faults)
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

    /// <summary>The users of release 0.6.0 have their subject only in their stamp.</summary>
    private static AccessList WithName(AccessList list, string name, string subject)
    {
        var names = list.Users.Where(user => HasSubject(user, subject)).Select(user => user.Name).Append(name);
        return list with { ProviderNames = [.. list.ProviderNames.Union(names.Select(one => new ProviderName(Hash(subject), one)))] };
    }

    private static bool HasSubject(UserAccount user, string subject) => user.Stamp.StartsWith(Hash(subject), StringComparison.Ordinal);

    private static string Hash(string key) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)));

    private static bool IsNamed(string name, string other) => string.Equals(name, other, StringComparison.OrdinalIgnoreCase);
}
