using System.IO.Compression;
using System.Reflection;
using System.Runtime.InteropServices;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Repair;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Monitoring.Status;
using Masterplan.Operations.Runs;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Monitoring.Support;

/// <summary>Writes one ZIP archive with what is needed to understand a cluster's problem. It lists what it could not read.</summary>
internal sealed class SupportBundle(IServiceProvider services, string cluster, CancellationToken cancellationToken)
{
    private const int Runs = 30;
    private const int NodesAtOnce = 16;
    private const int MasterLines = 2_000;
    private const int WorkerLines = 500;
    private static readonly TimeSpan NodePatience = TimeSpan.FromSeconds(45);
    private static readonly JsonSerializerOptions Indented = new(JsonSerializerOptions.Web) { WriteIndented = true };

    private readonly List<string> _missing = [];

    public async Task WriteAsync(Stream target)
    {
        var runs = await RunsAsync();
        // If a secret cannot be read, it cannot be removed from the logs, so this fails before anything is written.
        var webhooks = runs.Select(run => RunInput.Of(run).Webhook);
        var redactor = new Redactor([.. Get<KnownSecrets>().Of(cluster), .. webhooks]);
        var status = (await Get<ClusterWatch>().FindAsync(cluster, cancellationToken, isFresh: true))!;
        var spec = (await Get<ClusterRegistry>().FindAsync(cluster, cancellationToken))?.ReadSpec().LastKnown;

        await using var zip = await ZipArchive.CreateAsync(target, ZipArchiveMode.Create, leaveOpen: true, null, cancellationToken);
        var archive = new CleanArchive(zip, redactor, cancellationToken);
        await archive.AddAsync("versions.json", Versions(status));
        await archive.AddAsync("status.json", status);
        await archive.AddAsync("exoscale-calls.json", Get<CloudCallLog>().Read());
        foreach (var run in runs)
            await archive.AddAsync($"runs/{run.CreatedAt:yyyyMMdd-HHmmss}-{run.DefinitionId}-{run.Id}.json", await DetailAsync(run));
        if (spec is null)
            _missing.Add($"The spec and the nodes: {status.Problem}");
        else
        {
            await archive.AddAsync("spec.json", WithoutTexts(JsonSerializer.SerializeToNode(spec, Indented)));
            await AddNodesAsync(archive, new(spec), status.Nodes);
        }

        foreach (var journal in await Get<SavedJournals>().ListAsync(cluster, cancellationToken))
        {
            foreach (var log in journal.Logs)
                await archive.AddAsync($"repairs/{journal.At:yyyyMMdd-HHmmss}-{journal.Node}/{log.Name}", log.Text);
        }

        await archive.AddAsync("missing.txt", string.Concat(_missing.Select(line => $"{line}\n")));
    }

    private static object Versions(ClusterStatus status) => new
    {
        Masterplan = typeof(SupportBundle).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion,
        Runtime = RuntimeInformation.FrameworkDescription,
        System = $"{RuntimeInformation.OSDescription} {RuntimeInformation.OSArchitecture}",
        Kubernetes = status.Version,
        Kubelets = status.Nodes.ToDictionary(node => node.Name, node => node.Kubernetes, StringComparer.Ordinal),
    };

    /// <summary>Files, manifests and the values of charts are the user's own, and may hold secrets of any form.</summary>
    private static JsonNode? WithoutTexts(JsonNode? node) => node switch
    {
        JsonObject fields => new JsonObject(fields.Select(field =>
            KeyValuePair.Create(field.Key, field.Key is "content" or "values" ? Redactor.Mark : WithoutTexts(field.Value)))),
        JsonArray items => new JsonArray([.. items.Select(WithoutTexts)]),
        _ when node?.ToString().Contains('\n', StringComparison.Ordinal) == true => Redactor.Mark,
        _ => node?.DeepClone(),
    };

    private T Get<T>() where T : notnull => services.GetRequiredService<T>();

    /// <summary>With their inputs. The runs that schedules dispatched for the cluster are included.</summary>
    private async Task<List<WorkflowInstance>> RunsAsync()
    {
        var instances = Get<IWorkflowInstances>();
        var filter = new InstanceFilter { CorrelationIdOrTag = cluster, Take = Runs };
        var own = await instances.ListAsync(filter with { RootsOnly = true }, cancellationToken);
        var dispatched = await instances.ListAsync(filter with { DefinitionIds = ClusterWorkflows.Ids }, cancellationToken);
        var runs = new List<WorkflowInstance>();
        foreach (var id in own.Items.Concat(dispatched.Items).Select(run => run.Id).Distinct())
            runs.Add(await instances.GetAsync(id, cancellationToken));
        return runs;
    }

    private Task<RunDetail> DetailAsync(WorkflowInstance run) =>
        Get<RunDetails>().ReadAsync(run.Id, cancellationToken);

    private async Task AddNodesAsync(CleanArchive archive, ClusterPlan plan, IReadOnlyList<ClusterNode> nodes)
    {
        foreach (var batch in nodes.Chunk(NodesAtOnce))
        {
            foreach (var (node, logs, error) in await Task.WhenAll(batch.Select(node => ReadAsync(plan, node))))
            {
                if (error is not null)
                    _missing.Add($"The logs of {node}: {error}");
                foreach (var log in logs)
                    await archive.AddAsync($"nodes/{node}/{log.Name}", log.Text);
            }
        }
    }

    private async Task<(string Node, IReadOnlyList<NodeLog> Logs, string? Error)> ReadAsync(ClusterPlan plan, ClusterNode asked)
    {
        if (asked.Address is null)
            return (asked.Name, [], "It has no instance.");
        if (services.GetService<INodeConnector>() is not { } connector)
            return (asked.Name, [], "This host has neither Exoscale's credentials nor a running rehearsal.");

        using var late = new CancellationTokenSource(NodePatience, Get<TimeProvider>());
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            var key = Get<ClusterSecrets>().SshKey(cluster);
            await using var node = await connector.OpenAsync(new(cluster, asked.Name, asked.Address, key), either.Token);
            var lines = plan.Node(asked.Name).Role == NodeRole.Master ? MasterLines : WorkerLines;
            return (asked.Name, await NodeLogs.ReadAsync(node, plan, lines, either.Token), null);
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, cancellationToken))
        {
            return (asked.Name, [], late.IsCancellationRequested ? $"It took over {NodePatience.TotalSeconds:0} s." : exception.Message);
        }
    }

    /// <summary>The only way into the archive.</summary>
    private sealed class CleanArchive(ZipArchive zip, Redactor redactor, CancellationToken cancellationToken)
    {
        public Task AddAsync(string path, string text) => WriteAsync(path, redactor.Clean(text));

        public Task AddAsync(string path, object? value)
        {
            var document = JsonSerializer.SerializeToNode(value, Indented);
            HiddenValues.Hide(document);
            return WriteAsync(path, redactor.Clean(document)?.ToJsonString(Indented) ?? "null");
        }

        private async Task WriteAsync(string path, string text)
        {
            await using var entry = await zip.CreateEntry(path).OpenAsync(cancellationToken);
            await entry.WriteAsync(Encoding.UTF8.GetBytes(text), cancellationToken);
        }
    }
}
