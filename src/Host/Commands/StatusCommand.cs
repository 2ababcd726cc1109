using System.CommandLine.Completions;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Runs;
using Masterplan.Operations.Setup;
using Masterplan.Server.Api;

namespace Masterplan.Host.Commands;

internal static class StatusCommand
{
    private static readonly Argument<string?> Name = new("name")
    {
        HelpName = "name", Description = "The cluster; without it, all are listed.", Arity = ArgumentArity.ZeroOrOne,
        CompletionSources = { context => CompletionCommand.Clusters(context.ParseResult).Select(name => new CompletionItem(name)) },
    };

    public static Command Create() =>
        new Command("status", "Show the health of all clusters, or one cluster's nodes and runs.") { Name, CommonOptions.Server }
            .Running((parsed, token) => parsed.GetValue(Name) is { } name ? ShowAsync(parsed, name, token) : ListAsync(parsed, token));

    private static async Task<int> ShowAsync(ParseResult parsed, string name, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.IfThere, cancellationToken);
        var status = await host.GetAsync<ClusterStatus>($"api/clusters/{Uri.EscapeDataString(name)}?fresh=true", cancellationToken);
        parsed.Print([status], () => ClusterStatusText.Write(status));
        if (IsSilentRehearsal(status.Cloud, status.Health))
            await NoteStoppedRehearsalAsync(parsed, cancellationToken);
        return status.HasUnreadableSecret ? throw new SecretException(status.Problem!) : ExitCodes.Success;
    }

    private static async Task<int> ListAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        ClusterLine.Prepare();
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.IfThere, cancellationToken);
        var isJson = parsed.GetValue(CommonOptions.Json);
        foreach (var problem in (await host.GetAsync<HostView>("api/host", cancellationToken)).Problems)
            await (isJson ? Console.Error : Console.Out).WriteLineAsync(Printable.Line($"Attention: {problem}"), CancellationToken.None);

        var clusters = await host.GetAsync<IReadOnlyList<ClusterLine>>("api/clusters?health=true", cancellationToken);
        var updates = clusters is [var first, ..] ? first.WorkflowUpdates : await WorkflowsCommand.UpdatesAsync(host, cancellationToken);
        var listed = clusters.Select(cluster => ListedCluster.Of(cluster, updates));
        if (isJson)
            Console.WriteLine(JsonSerializer.Serialize(listed, JsonSerializerOptions.Web));
        else if (clusters.Count == 0)
            Console.WriteLine($"No clusters yet. {Hints.Code("bootstrap", "NAME")} builds one.");
        else
            Write(clusters);
        if (!isJson || clusters.Count == 0)
            WorkflowsCommand.WriteUpdates(isJson ? Console.Error : Console.Out, updates);
        if (clusters.Any(cluster => IsSilentRehearsal(cluster.Cloud, cluster.Health)))
            await NoteStoppedRehearsalAsync(parsed, cancellationToken);
        return ExitCodes.Success;
    }

    private static bool IsSilentRehearsal(string? cloud, string? health) =>
        cloud == CloudChoice.Rehearsal && health == HealthVerdict.Unreachable;

    /// <summary>A rehearsal ends with its machine, and a command that only reads does not start it.</summary>
    private static async Task NoteStoppedRehearsalAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.ServerAddress() is not null)
            return;

        if (await CloudConnector.FindAsync(parsed.Folder(), cancellationToken) is null)
            Console.Error.WriteLine($"masterplan: The rehearsal is stopped. {Hints.Code("rehearsal", "start")} starts its machines again.");
    }

    private static void Write(IReadOnlyList<ClusterLine> clusters)
    {
        Output.PrintTable(["CLUSTER", "HEALTH", "READY", "VERSION", "CLOUD", "RUNS", "SINCE"], clusters.Select(Row));
        foreach (var cluster in clusters)
        {
            if (cluster.Problem is { } problem)
                Console.WriteLine($"Cluster '{cluster.Name}' is broken. {problem}");
            foreach (var run in cluster.Runs.Where(run => run.Status != RunLine.UnderWay))
                Console.WriteLine($"Cluster '{cluster.Name}': {ClusterStatusText.Describe(run)}");
            foreach (var notice in cluster.Notices)
                Console.WriteLine($"Cluster '{cluster.Name}': {notice}");
        }
    }

    private static string[] Row(ClusterLine cluster)
    {
        var ready = cluster.Nodes > 0 ? $"{cluster.ReadyNodes}/{cluster.Nodes}" : "";
        var runs = cluster.Runs.CountBy(run => run.Status).Select(status => $"{status.Value} {status.Key}");
        return
        [
            cluster.Name,
            cluster.Health ?? "unknown",
            ready,
            cluster.Version,
            CloudName.Label(cluster.Cloud),
            string.Join(", ", runs),
            $"{cluster.CreatedAt:yyyy-MM-dd}",
        ];
    }
}

internal sealed record ListedCluster(
    string Name, string Version, DateTimeOffset CreatedAt, string? Problem, IReadOnlyList<string> Notices,
    IReadOnlyList<string> WorkflowUpdates, string? Cloud)
{
    public string? Health { get; init; }

    public int? Nodes { get; init; }

    public int? ReadyNodes { get; init; }

    public IReadOnlyList<RunLine> Runs { get; init; } = [];

    public static ListedCluster Of(ClusterLine cluster, IReadOnlyList<string> updates) =>
        new(cluster.Name, cluster.Version, cluster.CreatedAt, cluster.Problem, cluster.Notices, updates, cluster.Cloud)
        {
            Health = cluster.Health,
            Nodes = cluster.Nodes,
            ReadyNodes = cluster.ReadyNodes,
            Runs = cluster.Runs,
        };
}
