using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;
using Masterplan.Server.Exports;

namespace Masterplan.Host.Commands;

internal static class NotificationsCommand
{
    private static readonly Argument<string> Name = new("channel") { Description = "The channel's name." };

    private static readonly Argument<string?> Tested = new("channel")
    {
        Description = "The channel; without it, all are tested.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string> Kind = CommonOptions.Of<string>("--kind", "KIND",
        "webhook (signed), slack (or compatible) or mail.", isRequired: true,
        only: [NotificationChannel.Webhook, NotificationChannel.Slack, NotificationChannel.Mail]);

    private static readonly Option<string?> From = CommonOptions.Of<string?>("--from", "ADDRESS", "The sender of mail.");
    private static readonly Option<string[]> To = CommonOptions.Of<string[]>("--to", "ADDRESS", "A recipient of mail. May be repeated.");

    public static Command Create() => new Command("notifications", "List channels and open problems. Add, test or remove a channel.")
    {
        CommonOptions.Server,
        CommonOptions.Create("add", "Add a channel; its address is read from standard input.", Name, Kind, From, To, CommonOptions.Server)
            .Changing(AddAsync),
        CommonOptions.Create("test", "Send a test message.", Tested, CommonOptions.Server).Running(TestAsync),
        CommonOptions.Create("remove", "Remove a channel.", Name, CommonOptions.Server)
            .Changing((host, parsed, token) => host.DeleteAsync(PathOf(parsed.GetValue(Name)!), token)),
    }.Asking(ListAsync);

    private static async Task AddAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        // Other users of the machine can read arguments.
        var address = Console.IsInputRedirected ? UserInput.SecretLine("The address") : Passphrase.ReadHidden("Address: ");
        var request = new ChannelRequest(parsed.GetValue(Kind), address, parsed.GetValue(From), parsed.GetValue(To));
        var added = await host.PostAsync<NewChannel>(PathOf(parsed.GetValue(Name)!), request, cancellationToken);
        parsed.Print([added], () =>
        {
            Console.WriteLine($"The channel '{added.Name}' is added.");
            if (added.SigningKey is { } key)
                Console.WriteLine($"Its signing key is shown this once: {key}");
            Console.WriteLine($"Next: {Hints.Line("notifications", "test", added.Name)}");
        });
    }

    private static async Task<int> TestAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, cancellationToken);
        IEnumerable<string> names = parsed.GetValue(Tested) is { } one
            ? [one]
            : (await ReadAsync(host, cancellationToken)).Channels.Select(channel => channel.Name);
        var tests = new List<ChannelTest>();
        foreach (var name in names)
        {
            tests.Add(await host.PostAsync<ChannelTest>($"{PathOf(name)}/test", new { }, cancellationToken));
            parsed.Print(tests[^1], tests[^1].Error ?? $"The channel '{name}' took the message.");
        }

        if (tests.Count == 0)
            throw new ConfigurationException("The test", "", $"No channel exists. {Hints.Code("notifications", "add")} adds one.");
        return tests.TrueForAll(test => test.IsSent) ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static async Task ListAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var view = await ReadAsync(host, cancellationToken);
        parsed.Print([view], () => Write(view));
    }

    private static void Write(NotificationsView view)
    {
        if (view.Channels.Count == 0)
        {
            Console.WriteLine($"No channel exists, so nobody is notified. {Hints.Code("notifications", "add")} adds one.");
            return;
        }

        Output.PrintTable(["CHANNEL", "KIND", "UNSENT", "LAST ERROR"],
            view.Channels.Select(channel => new[] { channel.Name, channel.Kind, $"{channel.Unsent}", channel.Error ?? "" }));
        foreach (var problem in view.Problems)
            Console.WriteLine(Printable.Line($"Since {problem.At.UtcDateTime:yyyy-MM-dd HH:mm} UTC: {problem.Subject}"));
        if (view.Problems.Count == 0)
            Console.WriteLine("No problem is open.");
    }

    private static Task<NotificationsView> ReadAsync(HostClient host, CancellationToken cancellationToken) =>
        host.GetAsync<NotificationsView>("api/notifications", cancellationToken);

    private static string PathOf(string channel) => $"api/notifications/channels/{Uri.EscapeDataString(channel)}";
}
