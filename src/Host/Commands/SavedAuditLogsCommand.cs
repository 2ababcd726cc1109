using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class SavedAuditLogsCommand
{
    private static readonly Argument<string?> Log = new("log")
    {
        HelpName = "log",
        Description = "The log to print (default: list the logs).",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Create() => CommonOptions
        .Create("saved", "Show the Kubernetes audit logs of deleted masters.", CommonOptions.Cluster, Log, CommonOptions.Server)
        .Asking((host, parsed, token) => parsed.GetValue(Log) is null ? ListAsync(host, parsed, token) : PrintAsync(host, parsed, token));

    private static async Task ListAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var logs = await host.GetAsync<IReadOnlyList<string>>(parsed.ClusterPath("/audit-logs"), token);
        if (logs.Count == 0)
            await Console.Error.WriteLineAsync(
                "No log is saved. A master's log is saved before its machine is deleted.", CancellationToken.None);
        foreach (var log in logs)
            parsed.Print(new { log }, log);
    }

    private static async Task PrintAsync(HostClient host, ParseResult parsed, CancellationToken token)
    {
        var text = await host.TextAsync(parsed.ClusterPath($"/audit-logs/{Uri.EscapeDataString(parsed.GetValue(Log)!)}"), token);
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            Console.WriteLine(Printable.Line(line));
    }
}
