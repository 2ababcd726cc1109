using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;
using static Masterplan.Host.Commands.AccessCommands;

namespace Masterplan.Host.Commands;

internal static class KeysCommand
{
    private static readonly Option<string?> Workflow = CommonOptions.Of<string?>("--workflow", "WORKFLOW",
        "Limit the key to this workflow's HTTP endpoints. The default role is then operator.");

    private static readonly Option<bool> PlanOnly =
        CommonOptions.Of<bool>("--plan-only", null, "Limit the key to reading, plans and dry runs.");

    private static readonly Option<int> Days = WithoutDefault(CommonOptions.Days("Let the key expire after so many days.", standard: 0));

    public static Command Create() => new Command("keys", "The API keys of machines: list, add, remove.")
    {
        new Command("add", "Create an API key. It is printed only once.")
        {
            Name, CommonOptions.Server, Role, Workflow, Cluster, PlanOnly, Days,
        }.Changing(AddAsync),
        new Command("remove", "Remove a key.") { Name, CommonOptions.Server }.Changing(RemoveAsync),
        CommonOptions.Server,
    }.Asking(ListAsync);

    private static Option<int> WithoutDefault(Option<int> option)
    {
        option.DefaultValueFactory = null;
        return option;
    }

    private static async Task AddAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var request = new KeyRequest(AccessRole.Viewer, parsed.GetValue(Workflow))
        {
            Clusters = parsed.Clusters(),
            PlanOnly = parsed.GetValue(PlanOnly),
            Days = parsed.GetResult(Days) is null ? null : parsed.GetValue(Days),
        };
        request = request with { Role = RoleOf(parsed, request.IsLimited()) };

        var created = await host.PostAsync<NewKey>(Path("keys", parsed), request, token);
        Console.WriteLine(created.Key);
    }

    private static async Task RemoveAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var left = await UsersCommand.CredentialsAsync(host, Path("keys", parsed), token);
        await host.DeleteAsync(Path("keys", parsed), token);
        Say($"The key '{parsed.GetValue(Name)}' was removed.");
        foreach (var warning in left.Warnings())
            Say(warning);
    }

    private static async Task ListAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var keys = await host.GetAsync<IReadOnlyList<KeyLine>>("api/keys", token);
        if (keys.Count == 0)
            Say($"There are no keys. Add one with {Hints.Code("keys", "add", "NAME")}.");
        foreach (var key in keys)
        {
            // Scripts read the name, the role and the workflow by their positions.
            string?[] columns = [key.Name, $"{key.Role}", key.Workflow, $"({string.Join("; ", Facts(key))})"];
            Console.WriteLine(Printable.Line(string.Join("  ", columns.OfType<string>())));
        }
    }

    private static IEnumerable<string> Facts(KeyLine key)
    {
        foreach (var limit in (key with { Workflow = null }).Limits())
            yield return limit;
        yield return key.Creator is null ? "creator not known" : $"created by {key.Creator}";
        yield return key.LastUsedAt is { } used ? $"last used {used.UtcDateTime:yyyy-MM-dd HH:mm} UTC" : "no use recorded";
        if (key.ExpiresAt is { } expiry)
            yield return $"{(key.IsExpired ? "expired" : "expires")} {expiry.UtcDateTime:yyyy-MM-dd HH:mm} UTC";
    }
}
