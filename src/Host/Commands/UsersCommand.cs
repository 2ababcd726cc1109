using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;
using Masterplan.Server.Exports;
using static Masterplan.Host.Commands.AccessCommands;

namespace Masterplan.Host.Commands;

internal static class UsersCommand
{
    private static readonly Option<bool> AllClusters = CommonOptions.Of<bool>("--all-clusters", null, "Lift the limit.");

    private static readonly Option<string[]> KeepKey =
        CommonOptions.Of<string[]>("--keep-key", "NAME", "Let this API key of the user stay valid; repeat it for more.");

    private static readonly Argument<AccessRole> NewRole = new("role") { Description = "viewer, operator or admin." };

    private static readonly Option<bool> Own =
        CommonOptions.Of<bool>("--own", null, "Ask for the current password first, so that a key of any role is enough.");

    private static readonly Option<bool> RevokeKeys = new("--revoke-keys") { Description = "It is the default.", Hidden = true };

    public static Command Users() => new Command("users", "The users who may log in: list, add, role, limit, password, remove.")
    {
        new Command("add", "Add a user; the password is read from standard input.") { Name, CommonOptions.Server, Role, Cluster }
            .Asking(AddAsync),
        new Command("limit", "Set the clusters that an operator may change.") { Name, CommonOptions.Server, Cluster, AllClusters }
            .Asking(LimitAsync),
        new Command("role", "Change a user's role. Their API keys with a higher role end.") { Name, NewRole, CommonOptions.Server }
            .Asking(SetRoleAsync),
        new Command("password", "Set a user's password, read from standard input. Their sessions end.") { Name, Own, CommonOptions.Server }
            .Asking(SetPasswordAsync),
        new Command("remove", "Remove a user with their sessions and API keys, and name their other credentials.")
        {
            Name, CommonOptions.Server, KeepKey, RevokeKeys,
        }.Changing(RemoveAsync),
        CommonOptions.Server,
    }.Asking(ListAsync);

    public static Command Groups() => new Command("groups", "The identity provider's groups that are limited to clusters: list, limit.")
    {
        new Command("limit", "Set the clusters that the operators of a group may change.")
        {
            Name, CommonOptions.Server, Cluster, AllClusters,
        }.Asking(LimitGroupAsync),
        CommonOptions.Server,
    }.Asking(ListGroupsAsync);

    private static async Task AddAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var clusters = parsed.Clusters();
        var request = new UserRequest(RoleOf(parsed, isLimited: clusters is not null), Password(), clusters);
        await host.PostAsync(Path("users", parsed), request, token);
        var limit = clusters is null ? "" : $" for {Words(clusters)}";
        Say($"The user '{parsed.GetValue(Name)}' was added, with the role {request.Role}{limit}.");
    }

    private static async Task LimitAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var clusters = LimitOf(parsed);
        await host.PostAsync($"{Path("users", parsed)}/clusters", new LimitRequest(clusters), token);
        Say($"The role of '{parsed.GetValue(Name)}' now applies to {Words(clusters)}.");
    }

    private static async Task LimitGroupAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var request = new GroupLimitRequest(parsed.GetValue(Name), LimitOf(parsed));
        await host.PostAsync("api/groups/clusters", request, token);
        Say($"If MASTERPLAN_OIDC_OPERATORS has the group '{request.Group}', its members may change {Words(request.Clusters)}.");
    }

    private static IReadOnlyList<string>? LimitOf(ParseResult parsed) => (parsed.Clusters() is null) == parsed.GetValue(AllClusters)
        ? parsed.Clusters()
        : throw new CommandException("Give either --cluster NAME or --all-clusters.", ExitCodes.BadInput);

    private static string Words(IReadOnlyList<string>? clusters) => string.Join(", ", clusters ?? ["all clusters"]);

    private static async Task SetPasswordAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        if (parsed.GetValue(Own))
            await host.PostAsync($"{Path("users", parsed)}/own-password", ReadBothPasswords(), token);
        else
            await host.PostAsync($"{Path("users", parsed)}/password", new PasswordRequest(Password()), token);
        Say($"The user '{parsed.GetValue(Name)}' has a new password, and must log in again.");
    }

    private static OwnPasswordRequest ReadBothPasswords()
    {
        if (!Console.IsInputRedirected)
            return new(Passphrase.ReadHidden("Current password: "), Password());

        return UserInput.Secret("The passwords").ReplaceLineEndings("\n").TrimEnd('\n').Split('\n') is [var current, var next]
            ? new(current, next)
            : throw new CommandException("Standard input needs two lines: the current password, and the new one.", ExitCodes.BadInput);
    }

    private static async Task SetRoleAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        await host.PostAsync($"{Path("users", parsed)}/role", new RoleRequest(parsed.GetValue(NewRole)), token);
        Say($"The user '{parsed.GetValue(Name)}' now has the role {parsed.GetValue(NewRole)}.");
    }

    private static async Task RemoveAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var user = Path("users", parsed);
        var kept = parsed.GetValue(KeepKey) ?? [];
        var held = await CredentialsAsync(host, user, token);

        var query = QueryString.Create(kept.Select(key => KeyValuePair.Create("keepKeys", (string?)key)));
        await host.DeleteAsync($"{user}{query}", token);
        var left = held.Keys.Count == 0 ? held : await CredentialsAsync(host, user, token);

        Say($"The user '{parsed.GetValue(Name)}' was removed.");
        foreach (var key in held.Keys.ExceptBy(left.Keys.Select(key => key.Name), key => key.Name))
            Say($"Their API key '{key.Name}' ({key.Role}) was revoked.");
        foreach (var key in left.Keys.Where(key => !key.IsExpired))
            Say($"Their API key '{key.Name}' ({key.Role}) still works. {Hints.Code("keys", "remove", key.Name)} revokes it.");
        foreach (var warning in held.Warnings())
            Say(warning);
    }

    public static Task<Credentials> CredentialsAsync(HostClient host, string holder, CancellationToken token) =>
        host.GetAsync<Credentials>($"{holder}/credentials", token);

    private static async Task ListAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var users = await host.GetAsync<IReadOnlyList<UserLine>>("api/users", token);
        if (users.Count == 0)
            Say($"There are no users. Add one with {Hints.Code("users", "add", "NAME")}.");
        foreach (var user in users)
            Console.WriteLine($"{user.Name}  {user.Role}  {string.Join(", ", user.Clusters ?? [])}".TrimEnd());
    }

    private static async Task ListGroupsAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var groups = await host.GetAsync<IReadOnlyList<LimitedGroup>>("api/groups", token);
        if (groups.Count == 0)
            Say($"No group is limited. Limit one with {Hints.Code("groups", "limit", "NAME", "--cluster", "CLUSTER")}.");
        parsed.Print(groups, () =>
        {
            foreach (var group in groups)
                Console.WriteLine(Printable.Line($"{group.Name}  {Words(group.Clusters)}"));
        });
    }
}
