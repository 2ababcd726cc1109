using Masterplan.Activities.Records;
using Masterplan.Host.Access;
using Masterplan.Host.Api;
using Masterplan.Host.Exports;
using Masterplan.Host.Setup;
using Masterplan.Runtime.Json;

namespace Masterplan.Host.Commands;

internal static class AccessCommands
{
    private static readonly Argument<string> Name = new("name") { Description = "The name." };
    private static readonly Option<AccessRole> Role = new("--role")
    {
        Description = "Viewer sees; operator starts and steers runs; admin changes workflows, users and keys.",
        DefaultValueFactory = _ => AccessRole.Viewer,
        HelpName = "ROLE",
    };

    private static readonly Option<string?> Workflow = CommonOptions.Of<string?>("--workflow", "WORKFLOW",
        "Limit the key to this workflow's HTTP endpoints. The default role is then operator.");

    public static Command Users() => new Command("users", "Who may log in: list, add, password, remove.")
    {
        new Command("add", "Add a user; the password is read from standard input.") { Name, CommonOptions.Server, Role }
            .Asking(AddUserAsync),
        new Command("password", "Set a user's password, read from standard input. Their sessions end.") { Name, CommonOptions.Server }
            .Asking(SetPasswordAsync),
        new Command("remove", "Remove a user. Their sessions end.") { Name, CommonOptions.Server }
            .Asking((host, parsed, token) => RemoveAsync(host, parsed, "user", token)),
        CommonOptions.Server,
    }.Asking((host, _, token) => ListAsync(host, "users", token));

    public static Command Keys() => new Command("keys", "The API keys of machines: list, add, remove.")
    {
        new Command("add", "Create a key and print it, this once.")
        {
            Name, CommonOptions.Server, Role, Workflow,
        }.Changing(AddKeyAsync),
        new Command("remove", "Remove a key.") { Name, CommonOptions.Server }
            .Changing((host, parsed, token) => RemoveAsync(host, parsed, "key", token)),
        CommonOptions.Server,
    }.Asking((host, _, token) => ListAsync(host, "keys", token));

    private static async Task AddKeyAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var request = new KeyRequest(parsed.GetValue(Role), parsed.GetValue(Workflow));
        if (request.Workflow is not null && parsed.GetResult(Role) is not { Implicit: false })
            request = request with { Role = AccessRole.Operator };

        var created = await host.PostAsync<NewKey>(Path("keys", parsed), request, token);
        if (request.Workflow is not null && created.Workflow is null)
        {
            await host.DeleteAsync(Path("keys", parsed), token);
            throw new CommandException("The server cannot limit keys yet. Update it.", ExitCodes.Server);
        }

        Console.WriteLine(created.Key);
    }

    private static async Task AddUserAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        await host.PostAsync(Path("users", parsed), new UserRequest(parsed.GetValue(Role), Password()), token);
        Tell($"The user '{parsed.GetValue(Name)}' was added, with the role {parsed.GetValue(Role)}.");
    }

    private static async Task SetPasswordAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        await host.PostAsync($"{Path("users", parsed)}/password", new PasswordRequest(Password()), token);
        Tell($"The user '{parsed.GetValue(Name)}' has a new password, and must log in again.");
    }

    private static async Task RemoveAsync(HostClient host, ParseResult parsed, string noun, CancellationToken token)
    {
        await host.DeleteAsync(Path($"{noun}s", parsed), token);
        Tell($"The {noun} '{parsed.GetValue(Name)}' was removed.");
    }

    /// <summary>Scripts read standard output, so it has only names and keys.</summary>
    private static void Tell(string message) => Console.Error.WriteLine(Printable.Line(message));

    private static string Path(string kind, ParseResult parsed) => $"api/{kind}/{Uri.EscapeDataString(parsed.GetValue(Name)!)}";

    private static async Task ListAsync(HostClient host, string kind, CancellationToken cancellationToken)
    {
        var all = await host.GetAsync<IReadOnlyList<NamedRole>>($"api/{kind}", cancellationToken);
        if (all.Count == 0)
            Tell($"There are no {kind}. Add one with `masterplan {kind} add NAME`.");
        foreach (var one in all)
            Console.WriteLine($"{one.Name}  {one.Role}  {Printable.Line(one.Workflow ?? "")}".TrimEnd());
    }

    /// <summary>Not an argument, because other users of the machine can read those. What is typed is not shown.</summary>
    public static string Password() => Console.IsInputRedirected
        ? UserInput.SecretLine("The password")
        : Passphrase.ReadHidden("Password: ");
}

internal static class AuditCommand
{
    private static readonly Option<string?> Cluster =
        new("--cluster") { Description = "Only what concerned this cluster.", HelpName = "NAME" };
    private static readonly Option<bool> Verify = new("--verify") { Description = "Check that no line was changed or removed." };

    public static Command Create() =>
        new Command("audit", "Show who did what to which cluster, newest first.") { Cluster, Verify, CommonOptions.Server }
        .Running(async (parsed, cancellationToken) =>
        {
            await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, cancellationToken);
            if (parsed.GetValue(Verify))
                return Write(await host.GetAsync<AuditCheck>("api/audit/check", cancellationToken), parsed.GetValue(CommonOptions.Json));
            Write(await ReadAsync(host, parsed.GetValue(Cluster), cancellationToken), parsed.GetValue(CommonOptions.Json));
            return ExitCodes.Success;
        });

    private static int Write(AuditCheck check, bool json)
    {
        Console.WriteLine(json ? RuntimeJson.Serialize(check) : check.Fault is null ? $"The audit log is whole: {check.Lines} lines."
            : $"The first {check.Lines} lines are whole. {check.Fault}");
        return check.Fault is null ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static async Task<IReadOnlyList<AuditEntry>> ReadAsync(HostClient host, string? cluster, CancellationToken cancellationToken)
    {
        var entries = new List<AuditEntry>();
        IReadOnlyList<AuditEntry> page;
        do
        {
            page = await host.GetAsync<IReadOnlyList<AuditEntry>>(
                $"api/audit?cluster={Uri.EscapeDataString(cluster ?? "")}&skip={entries.Count}&take={AccessEndpoints.LargestPage}",
                cancellationToken);
            entries.AddRange(page);
        }
        while (page.Count == AccessEndpoints.LargestPage);
        return entries;
    }

    private static void Write(IReadOnlyList<AuditEntry> entries, bool json)
    {
        if (json)
            foreach (var entry in entries)
                Console.WriteLine(RuntimeJson.Serialize(entry));
        else
            Output.PrintTable(["TIME", "WHO", "WHAT", "CLUSTER", "RUN", "OUTCOME"], entries.Select(Row));
    }

    private static string[] Row(AuditEntry entry) =>
    [
        $"{entry.At:yyyy-MM-dd HH:mm:ss}",
        entry.Who,
        entry.Detail ?? entry.What,
        entry.Cluster ?? "",
        entry.Run ?? "",
        entry.OutcomeText,
    ];
}

internal static class RegistryCommands
{
    private static readonly Argument<string> Registry = new("host")
    {
        Description = "The registry or mirror, such as registry.example.org:5000.",
    };

    private static readonly Option<string> User = new("--username") { Description = "The name there.", Required = true, HelpName = "USER" };

    public static Command Login() =>
        new Command("registry-login", "Let nodes use a registry or mirror that asks for a password, which is read from standard input.")
        {
            CommonOptions.Cluster, Registry, User, CommonOptions.Server,
        }.Changing(async (host, parsed, token) =>
        {
            await host.PostAsync(Path(parsed), new RegistryLogin(parsed.GetValue(User)!, AccessCommands.Password()), token);
            Announce(parsed, "get");
        });

    public static Command Logout() => new Command("registry-logout", "Delete the password for a registry or mirror.")
    {
        CommonOptions.Cluster, Registry, CommonOptions.Server,
    }.Changing(async (host, parsed, token) =>
        {
            await host.DeleteAsync(Path(parsed), token);
            Announce(parsed, "lose");
        });

    private static string Path(ParseResult parsed) => parsed.ClusterPath($"/registries/{Uri.EscapeDataString(parsed.GetValue(Registry)!)}");

    private static void Announce(ParseResult parsed, string verb) =>
        Console.WriteLine($"Nodes {verb} the password with the next `masterplan bootstrap {parsed.GetValue(CommonOptions.Cluster)}`.");
}
