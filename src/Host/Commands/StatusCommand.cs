using System.CommandLine.Completions;

namespace Masterplan.Host.Commands;

internal static class StatusCommand
{
    private static readonly Argument<string?> Name = new("name")
    {
        HelpName = "name", Description = "The cluster; without it, all are listed.", Arity = ArgumentArity.ZeroOrOne,
        CompletionSources = { context => CompletionCommand.Clusters(context.ParseResult).Select(name => new CompletionItem(name)) },
    };

    public static Command Create() =>
        new Command("status", "Show the clusters, or one cluster's nodes, certificates and runs.") { Name, CommonOptions.Server }
            .Running((parsed, token) => parsed.GetValue(Name) is { } name ? ShowAsync(parsed, name, token) : ListAsync(parsed, token));

    private static async Task<int> ShowAsync(ParseResult parsed, string name, CancellationToken cancellationToken)
    {
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.IfThere, cancellationToken);
        var status = await host.GetAsync<ClusterStatus>($"api/clusters/{Uri.EscapeDataString(name)}?fresh=true", cancellationToken);
        parsed.Print([status], () => ClusterStatusText.Write(status));
        return status.HasUnreadableSecret ? throw new SecretException(status.Problem!) : ExitCodes.Success;
    }

    private static async Task<int> ListAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        ClusterLine.Prepare();
        await using var host = await HostClient.OpenAsync(parsed, HostRole.Answers, CloudNeed.None, cancellationToken);
        var clusters = await host.GetAsync<IReadOnlyList<ClusterLine>>("api/clusters", cancellationToken);
        var updates = clusters is [var first, ..] ? first.WorkflowUpdates : await WorkflowsCommand.UpdatesAsync(host, cancellationToken);
        var listed = clusters.Select(cluster =>
            new ListedCluster(cluster.Name, cluster.Version, cluster.CreatedAt, cluster.Problem, cluster.Notices, updates, cluster.Cloud));
        var isJson = parsed.GetValue(CommonOptions.Json);
        if (isJson)
            Console.WriteLine(JsonSerializer.Serialize(listed, JsonSerializerOptions.Web));
        else if (clusters.Count == 0)
            Console.WriteLine("No clusters yet. `masterplan bootstrap NAME` builds one.");
        else
            Write(clusters);
        if (!isJson || clusters.Count == 0)
            WorkflowsCommand.WriteUpdates(isJson ? Console.Error : Console.Out, updates);
        return ExitCodes.Success;
    }

    private static void Write(IReadOnlyList<ClusterLine> clusters)
    {
        Output.PrintTable(["CLUSTER", "VERSION", "SINCE", "CLOUD"], clusters.Select(cluster =>
            new[] { cluster.Name, cluster.Version, $"{cluster.CreatedAt:yyyy-MM-dd HH:mm}", CloudName.Label(cluster.Cloud) }));
        foreach (var cluster in clusters)
        {
            if (cluster.Problem is { } problem)
                Console.WriteLine($"Cluster '{cluster.Name}' is broken. {problem}");
            foreach (var notice in cluster.Notices)
                Console.WriteLine($"Cluster '{cluster.Name}': {notice}");
        }
    }
}

internal sealed record ListedCluster(
    string Name, string Version, DateTimeOffset CreatedAt, string? Problem, IReadOnlyList<string> Notices,
    IReadOnlyList<string> WorkflowUpdates, string? Cloud);

internal static class ClusterStatusText
{
    public static void Write(ClusterStatus status)
    {
        if (status.Problem is { } problem)
            Console.WriteLine($"Cluster '{status.Cluster}' is broken. {problem}");
        if (status.Nodes.Count > 0)
            WriteState(status);
        else
            WriteRuns(status);
        foreach (var warning in status.Warnings)
            Console.WriteLine($"Warning: {warning}");
        foreach (var line in NewerDefaultsText.Lines(status.Cluster, status.NewerDefaults))
            Console.WriteLine(line);
        WorkflowsCommand.WriteUpdates(Console.Out, status.WorkflowUpdates);
    }

    private static void WriteState(ClusterStatus status)
    {
        Console.WriteLine($"Cluster '{status.Cluster}'{CloudName.Suffix(status.IsRehearsal ? CloudChoice.Rehearsal : status.Cloud)}, "
            + $"Kubernetes {status.Version}, "
            + $"API {(status.ElasticIp is null ? "has no address yet" : $"at {status.ElasticIp}")}{(status.ApiServer is null
                ? ", no API server answers" : "")}");
        foreach (var machine in status.UnknownMachines)
            Console.WriteLine($"Attention: {machine}");
        WriteRuns(status);
        Output.PrintTable(["NODE", "ROLE", "ADDRESS", "KUBELET", "STATE"],
            status.Nodes.Select(node => new[] { node.Name, node.Role, node.Address ?? "", node.Kubernetes, node.State }));
        foreach (var etcd in status.Etcd)
            Console.WriteLine($"{etcd.Id}-etcd: {etcd.Summary}.");
        if (status.CertificateDays is { } days)
            Console.WriteLine(CertificateLife.Advise(status.Cluster, days));
        Console.WriteLine(
            $"Backups: {status.Backup.Describe()}.{(status.Backup.Last is null || status.Backup.IsLate
                ? $" Take one with: ./masterplan backup {status.Cluster}" : "")}");
        if (status.Backup.DescribeCopyFailure() is { } failure)
            Console.WriteLine($"Attention: {failure}");
        if (status.DisruptionLock is { } holding)
            Console.WriteLine($"Disruption lock: held by "
                + $"run {holding.Owner} "
                + $"for {holding.Purpose}.{(status.Runs.Count == 0
                    ? $" To release it, use `masterplan maintenance {status.Cluster} --unlock {holding.Owner.Split('/')[0]}`." : "")}");
        if (status.Runs.Count == 0)
            Console.WriteLine("No run is active.");
    }

    private static void WriteRuns(ClusterStatus status)
    {
        foreach (var run in status.Runs)
            Console.WriteLine(Describe(run));
    }

    private static string Describe(RunLine run)
    {
        var incidents = run.Incidents > 0 ? $", with {run.Incidents} open incidents" : "";
        var advice = run.Status == RunLine.Interrupted
            ? " No process is executing it. To continue, repeat the command that started it." : "";
        return $"{(advice.Length > 0 ? "Interrupted" : "Under way")}: {run.Definition} {run.Id}{incidents}.{advice} Details: `masterplan "
            + $"runs show {run.Id}`";
    }
}
