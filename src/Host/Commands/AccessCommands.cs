using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Runtime.Json;
using Masterplan.Server.Api;
using Masterplan.Server.Exports;

namespace Masterplan.Host.Commands;

/// <summary>What the commands for users, groups and keys have in common.</summary>
internal static class AccessCommands
{
    public static Argument<string> Name { get; } = new("name") { Description = "The name." };

    public static Option<AccessRole> Role { get; } = new("--role")
    {
        Description = "Viewer sees; operator starts and steers runs; admin changes workflows, users and keys.",
        DefaultValueFactory = _ => AccessRole.Viewer,
        HelpName = "ROLE",
    };

    public static Option<string[]> Cluster { get; } = CommonOptions.Of<string[]>("--cluster", "NAME",
        "Allow changes of this cluster only; repeat it for more. The default role is then operator.");

    /// <summary>Null without the option.</summary>
    public static IReadOnlyList<string>? Clusters(this ParseResult parsed) =>
        parsed.GetResult(Cluster) is { Implicit: false } ? parsed.GetValue(Cluster) : null;

    public static AccessRole RoleOf(ParseResult parsed, bool isLimited) =>
        isLimited && parsed.GetResult(Role) is not { Implicit: false } ? AccessRole.Operator : parsed.GetValue(Role);

    /// <summary>Scripts read standard output, so it has only names and keys.</summary>
    public static void Say(string message) => Console.Error.WriteLine(Printable.Line(message));

    public static string Path(string kind, ParseResult parsed) => $"api/{kind}/{Uri.EscapeDataString(parsed.GetValue(Name)!)}";

    /// <summary>Not an argument, because other users of the machine can read those. What is typed is not shown.</summary>
    public static string Password() => Console.IsInputRedirected
        ? UserInput.SecretLine("The password")
        : Passphrase.ReadHidden("Password: ");
}

internal static class AuditCommand
{
    private static readonly Option<string?> Cluster =
        new("--cluster") { Description = "Only the entries of this cluster.", HelpName = "NAME" };
    private static readonly Option<string?> Who = CommonOptions.Of<string?>("--who", "NAME", "Only those of this user or API key.");

    private static readonly Option<string?> Since =
        CommonOptions.Of<string?>("--since", "TIME", $"Only those since this time, as in {PastTime.Examples}.");

    private static readonly Option<string?> Until = CommonOptions.Of<string?>("--until", "TIME", "Only those until this time.");

    private static readonly Option<bool> Verify = new("--verify") { Description = "Check that no line was changed or removed." };

    /// <summary>A check reads the backups' manifests in all buckets.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(15);

    public static Command Create() =>
        new Command("audit", "Show who did what to which cluster, newest first.")
        {
            Cluster, Who, Since, Until, Verify, CommonOptions.Server, SavedAuditLogsCommand.Create(),
        }.Running(async (parsed, cancellationToken) =>
        {
            await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, cancellationToken);
            host.Patience = Patience;
            if (parsed.GetValue(Verify))
                return Write(await host.GetAsync<AuditCheck>("api/audit/check", cancellationToken), parsed.GetValue(CommonOptions.Json));
            Write(await ReadAsync(host, parsed, cancellationToken), parsed.GetValue(CommonOptions.Json));
            return ExitCodes.Success;
        });

    private static int Write(AuditCheck check, bool json)
    {
        var lines = json ? [RuntimeJson.Serialize(check)] : Findings(check).Concat(check.Notes);
        foreach (var line in lines)
            Console.WriteLine(line);
        return check.Fault is null ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static IEnumerable<string> Findings(AuditCheck check)
    {
        if (check.Fault is { } fault)
        {
            yield return check.Lines == 0 ? fault : $"The first {check.Lines} lines are whole. {fault}";
            yield break;
        }

        yield return $"The audit log is whole: {check.Lines} lines.";
        yield return check.KeySince is { } since ? $"Its chain has had a key since line {since}." : "Its chain has no key yet.";
        if (check.LinesWithoutKey > 0)
            yield return $"Lines that a command added without the right key ring since then: {check.LinesWithoutKey}.";
        if (check.LinesInBucket is { } confirmed)
            yield return $"A bucket confirms the first {confirmed} lines.";
    }

    private static async Task<IReadOnlyList<AuditEntry>> ReadAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        Option<string?>[] filters = [Cluster, Who, Since, Until];
        var filter = QueryString.Create(filters.Select(one => KeyValuePair.Create(one.Name.TrimStart('-'), parsed.GetValue(one))));
        var entries = new List<AuditEntry>();
        IReadOnlyList<AuditEntry> page;
        do
        {
            page = await host.GetAsync<IReadOnlyList<AuditEntry>>(
                $"api/audit{filter}&skip={entries.Count}&take={AccessEndpoints.LargestPage}",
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
        entry.Action,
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

    private static readonly Option<string> User =
        new("--username") { Description = "The user name for that registry.", Required = true, HelpName = "USER" };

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
        Console.WriteLine($"Nodes {verb} the password with the next {Hints.Code("bootstrap", parsed.GetValue(CommonOptions.Cluster)!)}.");
}
