using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Health.Repair;

[Activity("Masterplan", "Repair",
    "Saves the end of a worker's journal for the support bundle, once in a run. Does nothing if the machine does not answer.",
    DisplayName = "Save journal")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
public sealed class SaveJournal : NodeActivity, IMayFail
{
    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    private const string Lines = "500";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        var journals = scope.Service<SavedJournals>();
        if ((await journals.ListAsync(scope.Cluster, scope.CancellationToken)).Any(saved => saved.Run == scope.Run && saved.Node == name))
            return Progress.Skipped;

        var logs = new List<NodeLog>();
        var failure = await new BrokenWorker(scope, name).TryAsync(node => ReadAsync(scope, node, logs));
        if (logs.Count == 0)
        {
            scope.Warn($"The journal of '{name}' cannot be read now. {failure}");
            return Progress.Skipped;
        }

        await journals.AddAsync(scope.Cluster, new(name, scope.Run, scope.Clock.GetUtcNow(), logs), scope.CancellationToken);
        var errors = ErrorLines.Describe(NodeUnits.Kubelet, name, logs[0].Text, hasEnded: false);
        scope.Warn($"The journal of '{name}' is saved for `masterplan support-bundle {scope.Cluster}`. {errors}".TrimEnd());
        return Progress.Done;
    }

    private static async Task ReadAsync(ClusterScope scope, INode node, List<NodeLog> logs)
    {
        (string Name, string[] Filter)[] parts =
        [
            (NodeUnits.Kubelet, ["-u", NodeUnits.Kubelet]),
            (NodeUnits.Containerd, ["-u", NodeUnits.Containerd]),
            ("system", []),
        ];
        foreach (var (name, filter) in parts)
        {
            var command = new NodeCommand(["journalctl", .. filter, "-n", Lines]) { Limit = Patience };
            var result = await node.RunAsync(command, scope.CancellationToken);
            var lines = (result.Output + result.Error).Split('\n').Select(ErrorLines.Clean);
            logs.Add(new($"{name}.log", string.Join('\n', lines)));
        }
    }
}

internal sealed record SavedJournal(string Node, string Run, DateTimeOffset At, IReadOnlyList<NodeLog> Logs);

/// <summary>The journals of a cluster's latest repairs.</summary>
internal sealed class SavedJournals(IDbContextFactory<ClusterDatabase> databases)
{
    private const int Kept = 10;

    /// <summary>Oldest first.</summary>
    public async Task<IReadOnlyList<SavedJournal>> ListAsync(string cluster, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var folder = FolderOf(cluster);
        var documents = await database.Documents.Where(row => row.Name.StartsWith(folder)).OrderBy(row => row.Name)
            .Select(row => row.Json).ToListAsync(cancellationToken);
        return documents.ConvertAll(json => JsonSerializer.Deserialize<SavedJournal>(json)!);
    }

    internal async Task AddAsync(string cluster, SavedJournal journal, CancellationToken cancellationToken)
    {
        await using var database = await databases.CreateDbContextAsync(cancellationToken);
        var folder = FolderOf(cluster);
        var oldest = await database.Documents.Where(row => row.Name.StartsWith(folder)).OrderByDescending(row => row.Name)
            .Skip(Kept - 1).ToListAsync(cancellationToken);
        database.Documents.RemoveRange(oldest);
        database.Documents.Add(new() { Name = $"{folder}{journal.At.UtcTicks}-{journal.Node}", Json = JsonSerializer.Serialize(journal) });
        await database.SaveChangesAsync(cancellationToken);
    }

    private static string FolderOf(string cluster) => $"{ClusterRegistry.RepairsOf(cluster)}journals/";
}
