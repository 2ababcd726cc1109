using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Monitoring.Nodes;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

internal static class LogsCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private static readonly Argument<string?> Unit = new("unit")
    {
        HelpName = "unit",
        Description = "A systemd unit or a static pod, as kubelet or kube-apiserver (default: the whole journal).",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<bool> Follow = new("--follow", "-f") { Description = "Print new lines until Ctrl-C." };

    private static readonly Option<string?> Since =
        CommonOptions.Of<string?>("--since", "TIME", "How far to look back, as 10m or 1h (default: the last 200 lines).");

    public static Command Create() => CommonOptions.Create("logs", "Print a node's logs, also while the Kubernetes API is down.",
        CommonOptions.Cluster, CommonOptions.Node, Unit, Follow, Since, CommonOptions.Server, CommonOptions.Cloud).Running(RunAsync);

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.Always, cancellationToken);
        var page = await PrintAsync(host, parsed, new([], null, null), cancellationToken);
        try
        {
            while (parsed.GetValue(Follow))
            {
                await Task.Delay(Pause, Surroundings.Current.Clock, cancellationToken);
                page = await FollowAsync(host, parsed, page, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCodes.Interrupted;
        }

        return ExitCodes.Success;
    }

    /// <summary>A node that reboots answers again later.</summary>
    private static async Task<LogPage> FollowAsync(HostClient host, ParseResult parsed, LogPage last, CancellationToken cancellationToken)
    {
        try
        {
            return await PrintAsync(host, parsed, last, cancellationToken);
        }
        catch (CommandException away) when (away.IsTransient || away.ExitCode == ExitCodes.Node)
        {
            if (away.Message != last.Notice)
                await Console.Error.WriteLineAsync($"masterplan: {away.Message}", CancellationToken.None);
            return last with { Notice = away.Message };
        }
    }

    private static async Task<LogPage> PrintAsync(HostClient host, ParseResult parsed, LogPage last, CancellationToken cancellationToken)
    {
        var fields = new Dictionary<string, string?>
        {
            ["unit"] = parsed.GetValue(Unit), ["since"] = parsed.GetValue(Since), ["after"] = last.Until?.ToString("O"),
        };
        var query = QueryString.Create(fields.Where(field => field.Value is not null));
        var page = await host.GetAsync<LogPage>(parsed.NodePath($"/logs{query}"), cancellationToken);
        if (page.Notice is { } notice && notice != last.Notice)
            await Console.Error.WriteLineAsync($"masterplan: {notice}", CancellationToken.None);

        foreach (var line in page.Lines)
        {
            var text = string.Join('\n', line.Text.Split('\n').Select(part => Printable.Line(part)));
            parsed.Print(line, $"{line.At.UtcDateTime:s}Z {text}");
        }

        return page;
    }
}
