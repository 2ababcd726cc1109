using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Monitoring.Nodes;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal static class SshCommand
{
    private static readonly Argument<string[]> Words = new("command")
    {
        HelpName = "command", Description = "A command to run instead of a shell. Put -- before one with options.",
    };

    private static readonly Option<bool> Screen =
        CommonOptions.Of<bool>("--console", null, "Print a link to the instance's screen, for a node that does not answer.");

    public static Command Create() => CommonOptions.Create("ssh", "Log in to a node as the user core, or run a command there.",
        CommonOptions.Cluster, CommonOptions.Node, Words, Screen, CommonOptions.Server, CommonOptions.Cloud).Running(RunAsync);

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var command = string.Join(' ', parsed.GetValue(Words) ?? []);
        if (parsed.GetValue(Screen) && command.Length > 0)
            throw new ConfigurationException("The option --console", "", "It does not go with a command.");

        NodeLogin login;
        await using (var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken))
        {
            if (parsed.GetValue(Screen))
                return await PrintConsoleAsync(host, parsed, cancellationToken);
            login = await host.PostAsync<NodeLogin>(parsed.NodePath("/ssh"), new SshRequest(command), cancellationToken);
        }

        if (login.Result is not { } result)
            return await OpenSsh.RunAsync(login, command, cancellationToken);

        await Console.Out.WriteAsync(result.Output, CancellationToken.None);
        await Console.Error.WriteLineAsync($"{result.Error}masterplan: {NodeLogin.OfRehearsal}", CancellationToken.None);
        return result.ExitCode;
    }

    private static async Task<int> PrintConsoleAsync(HostClient host, ParseResult parsed, CancellationToken cancellationToken)
    {
        var console = await host.GetAsync<NodeConsole>(parsed.NodePath("/console"), cancellationToken);
        parsed.Print(console, console.Url);
        var isRehearsal = (await host.GetAsync<HostView>("api/host", cancellationToken)).IsRehearsal == true;
        await Console.Error.WriteLineAsync(
            isRehearsal ? "A rehearsal's nodes have no screen, so this link shows nothing." : "Open it in a browser within 60 seconds.",
            CancellationToken.None);
        return ExitCodes.Success;
    }
}
