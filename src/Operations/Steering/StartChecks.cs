using Masterplan.Activities.Backups;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Runs.Reservations;
using Masterplan.Operations.Runs.Webhooks;
using Masterplan.Operations.Setup;
using Masterplan.Operations.Workflows;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions;
using Masterplan.Runtime.Json;
using Masterplan.Runtime.Runs;

namespace Masterplan.Operations.Steering;

/// <summary>What must hold before a run starts. Plans make the same checks.</summary>
internal sealed class StartChecks(
    IServiceProvider services,
    IWorkflowInstances instances,
    HostSetup host,
    ClusterChecks checks,
    WebhookAddress webhooks,
    ActiveRuns active)
{
    /// <summary>By the ID of a published version.</summary>
    private readonly ConcurrentDictionary<string, (long Changes, WrittenNames Names)> _written = new(StringComparer.Ordinal);

    /// <summary>Without a cluster, some operations look for the clusters that are due.</summary>
    public static bool IsOperationOfCluster(StartRequest start) =>
        Operation.Find(start.DefinitionId) is { } operation
        && !start.IsSkipped
        && !(operation.ServesAll && new RunInput(start.Input).Cluster.Length == 0);

    /// <summary>Throws if the run may not start. An operation's request gets its name, and the workflows that exclude it.</summary>
    public async Task<StartRequest> AdmitAsync(
        StartRequest start, IEnumerable<string> clusters, bool isAdmin, Answer? answer, CancellationToken cancellationToken)
    {
        if (start.IsSkipped)
            return start;

        var input = new RunInput(start.Input);
        if (IsOperationOfCluster(start))
        {
            await CheckAsync(start.DefinitionId, input, isAdmin, cancellationToken);
            return await OfClusterAsync(start, isAdmin, answer, cancellationToken);
        }

        if (Operation.Find(start.DefinitionId) is not null)
            Refuse(start.DefinitionId, webhooks.Faults(input.Webhook));
        await CheckNamesAsync(start, cancellationToken);
        await CheckClustersAsync(clusters, cancellationToken);
        return start;
    }

    /// <summary>A misspelt name in a later step would stop the run only after the changes of the earlier ones.</summary>
    public async Task CheckNamesAsync(StartRequest start, CancellationToken token)
    {
        if (start.DefinitionVersionId is { } version && await WrittenNamesAsync(version, token) is { } names)
            await names.RequireAsync(new RunInput(start.Input).Cluster, services, token);
    }

    private async Task<WrittenNames?> WrittenNamesAsync(string version, CancellationToken token)
    {
        var definitions = services.GetRequiredService<IWorkflowDefinitions>();
        var changes = definitions.Changes;
        if (_written.TryGetValue(version, out var known) && known.Changes == changes)
            return known.Names;
        if (await definitions.FindByVersionIdAsync(version, token) is not { } workflow)
            return null;

        var names = new WrittenNames(workflow.Document);
        if (workflow.IsPublished)
            _written[version] = (changes, names);
        return names;
    }

    /// <summary>Refuses clusters that this host cannot work on, or whose records are old. A workflow may create the unknown ones.</summary>
    public async Task CheckClustersAsync(IEnumerable<string> clusters, CancellationToken cancellationToken)
    {
        foreach (var cluster in clusters)
        {
            var scope = new OperationScope(services, RunInput.Of(cluster), cancellationToken);
            if (host.Cloud is null || await scope.FindAsync() is null)
                continue;

            await checks.UsableAsync(cluster, cancellationToken);
            await scope.CheckRecordsAsync();
        }
    }

    /// <summary>The active run that has the same input, or null.</summary>
    public async Task<string?> FindSameAsync(StartRequest start, CancellationToken cancellationToken)
    {
        if (IsOperationOfCluster(start))
        {
            // The HTTP request and the consent to losses differ between two commands that ask for the same.
            var asked = start.Input.Where(pair => pair.Key != HttpRequestData.InputKey && !RunInput.IsConsent(pair.Key));
            return await SameAsync(start.DefinitionId, new(asked.ToDictionary()), cancellationToken);
        }

        var filter = new InstanceFilter { DefinitionId = start.DefinitionId, Status = WorkflowStatus.Running, RootsOnly = true };
        foreach (var listed in (await instances.ListAsync(filter, cancellationToken)).Items)
        {
            var run = await instances.GetAsync(listed.Id, cancellationToken);
            if (JsonNode.DeepEquals(JsonOf(run.Input), JsonOf(start.Input)))
                return run.Id;
        }

        return null;

        static JsonNode? JsonOf(IEnumerable<KeyValuePair<string, object?>> input) =>
            JsonNode.Parse(RuntimeJson.Serialize(
                input.Where(pair => pair.Key != RunStarter.InputKey && !RunInput.IsConsent(pair.Key)).ToDictionary()));
    }

    /// <summary>The checks of an operation, which never starts beside a conflicting run.</summary>
    public async Task CheckAsync(
        string definitionId, RunInput input, bool isAdmin, CancellationToken cancellationToken)
    {
        Caller.Require(input.Cluster);
        var operation = Operation.Find(definitionId)!;
        var replaced = await operation.ReplacesAsync(new(services, input, cancellationToken));
        var work = (await active.ReadAsync(input.Cluster, cancellationToken)).Without(replaced);
        if (work.Obstacle(definitionId) is { } other)
            throw new AlreadyRunningException(definitionId, input.Cluster, other.Id, other.Workflow);

        await CheckAloneAsync(operation, input, isAdmin, cancellationToken);

        var nodes = await operation.NodesAsync(new(services, input, cancellationToken));
        if (work.Ask(definitionId, nodes).Obstacle is { } busy)
            throw new AlreadyRunningException(definitionId, input.Cluster, busy.Id, busy.Workflow);
    }

    /// <summary>All checks of a start, except those of other runs.</summary>
    public async Task CheckAloneAsync(
        Operation operation, RunInput input, bool isAdmin, CancellationToken cancellationToken)
    {
        if (!isAdmin && operation.RefusalOfOperator(input) is { } refusal)
            Refuse(operation.Id, [refusal]);

        if (!isAdmin)
            await checks.GuardedEarlyAsync(input, cancellationToken);

        await checks.SameCloudAsync(input.Cluster, cancellationToken);
        if (operation.NeedsSecrets)
            await checks.SecretsAsync(input.Cluster, cancellationToken);

        var scope = new OperationScope(services, input, cancellationToken);
        await scope.CheckRecordsAsync();
        await CheckInputAsync(operation, scope);
        if (!isAdmin)
            await checks.GuardedAsync(input, cancellationToken);
    }

    /// <summary>Refuses what a start would refuse, whichever runs are active.</summary>
    public async Task CheckInputAsync(Operation operation, OperationScope scope)
    {
        var lacking = await LackingAsync(operation, scope);
        IReadOnlyList<ConfigurationFault> faults = [.. lacking, .. webhooks.Faults(scope.Input.Webhook)];
        try
        {
            await operation.CheckAsync(scope);
        }
        catch (ConfigurationException refused) when (faults.Count > 0)
        {
            faults = [.. refused.Faults, .. faults];
        }

        Refuse(operation.Id, faults);
    }

    private async Task<StartRequest> OfClusterAsync(
        StartRequest request, bool isAdmin, Answer? answer, CancellationToken cancellationToken)
    {
        var scope = new OperationScope(services, new(request.Input), cancellationToken) { IsAdmin = isAdmin, Answer = answer };
        var cluster = scope.Cluster;
        var operation = Operation.Find(request.DefinitionId)!;
        await operation.AdmitAsync(scope);

        var version = await operation.VersionAsync(scope);
        AuditTrail.Describe(await DescribeAsync(request, operation, scope));
        if (await LatestBackupAsync(operation, scope) is { } latest)
            AuditTrail.Describe($"the latest backup is {latest.Id}");

        var cloud = CloudName.Of(host.Cloud?.IsRehearsal);
        return request with
        {
            CorrelationId = cluster,
            Name = $"{request.DefinitionId} {cluster} {version}".TrimEnd() + CloudName.Suffix(cloud),
            ExclusiveWith = await ExclusiveWithAsync(request.DefinitionId, cluster, cancellationToken),
        };
    }

    /// <summary>Null unless the operation takes a backup, and the request leaves the choice open.</summary>
    private static async Task<EtcdBackup?> LatestBackupAsync(Operation operation, OperationScope scope)
    {
        var input = operation.Inputs.FirstOrDefault(one => one is { Name: "Backup", Default: EtcdBackups.Latest });
        return input is not null && scope.Input.Text(input) is "" or EtcdBackups.Latest
            ? await scope.Get<EtcdBackups>().NewestAsync(scope.Cluster, scope.CancellationToken)
            : null;
    }

    /// <summary>Null if no run of this workflow is under way. Throws if the run has other input.</summary>
    public async Task<string?> SameAsync(
        string definitionId, RunInput input, CancellationToken cancellationToken)
    {
        var cluster = input.Cluster;
        Caller.Require(cluster);
        var runs = await active.ListAsync(cluster, cancellationToken);
        var working = runs.FirstOrDefault(run => run.DefinitionId == definitionId)?.Id;
        if (ClusterWorkflows.Does(definitionId, Duties.ApplySpec))
            working ??= (await active.SoakingAppliesAsync(cluster, cancellationToken)).FirstOrDefault()?.Id;

        var same = working;
        if (same is null && ClusterWorkflows.Does(definitionId, Duties.Soak))
            same = await active.FindSoakingAsync(cluster, cancellationToken);
        if (same is null)
            return null;

        var operation = Operation.Find(definitionId)!;
        var scope = new OperationScope(services, input, cancellationToken);
        if (await operation.ReplacesAsync(scope) is [_, ..])
            return null;

        var instance = await instances.GetAsync(same, cancellationToken);
        if (operation.AsksForSame(scope, RunInput.Of(instance)))
            return ClusterWorkflows.IsPart(instance, runs) ? instance.RootInstanceId : same;

        // Another upgrade takes over from a soak.
        if (working is null)
            return null;

        var takesSpec = operation.Inputs.Any(one => one.Kind == InputKind.Spec);
        throw new AlreadyRunningException(definitionId, cluster, same, definitionId)
        {
            Detail = takesSpec ? "It has another spec or other options." : "It has other options.",
        };
    }

    /// <summary>
    /// The store checks these in the transaction of the start, so two requests at the same time cannot both
    /// pass.
    /// </summary>
    private async Task<IReadOnlyCollection<string>> ExclusiveWithAsync(
        string definitionId, string cluster, CancellationToken cancellationToken)
    {
        var work = await active.ReadAsync(cluster, cancellationToken);
        var tolerated = work.Runs
            .Where(run => new ClusterWork(work.Situation with { Runs = [run] }).Ask(definitionId).IsYes)
            .Select(run => run.Workflow);

        // Two upgrades that start at the same time during a soak still take turns at the disruption lock.
        if (await active.FindSoakingAsync(cluster, cancellationToken) is not null)
            tolerated = tolerated.Append(WorkflowIds.Upgrade);
        var isApply = ClusterWorkflows.Does(definitionId, Duties.ApplySpec);
        if (!isApply && await active.SoakingAppliesAsync(cluster, cancellationToken) is not [])
            tolerated = tolerated.Append(WorkflowIds.Apply);

        var asking = await active.AskingAsync(cluster, cancellationToken);
        var excluded = ClusterWorkflows.Ids
            .Where(other => ClusterWorkflows.Excludes(definitionId, other))
            .Except(asking.Select(run => run.DefinitionId))
            .Except(tolerated);
        return [.. excluded, .. Operation.Find(definitionId)!.AlsoExcludes];
    }

    private static async Task<string> DescribeAsync(
        StartRequest request, Operation operation, OperationScope scope)
    {
        var filter = request.DefinitionVersionId is { } id
            ? new DefinitionFilter { Ids = [id] }
            : new DefinitionFilter { DefinitionIds = [operation.Id], Version = VersionOptions.Published };
        var versions = await scope.Get<IDefinitionCatalog>().ListAsync(filter, scope.CancellationToken);

        var text = $"Start '{operation.Id}'";
        if (versions.Items is [var one])
            text += $" version {one.Version}";

        var changes = await operation.ChangesAsync(scope);
        AuditTrail.NoteChanges(changes);
        if (changes.Count > 0)
            text += " with " + string.Join(", ", changes);

        return text;
    }

    /// <summary>A workflow that ignored the pool, for example, would change another one.</summary>
    private static async Task<IEnumerable<ConfigurationFault>> LackingAsync(
        Operation operation, OperationScope scope)
    {
        var asked = operation.Inputs
            .Where(input => input.IsLater && input.Matters(scope.Input.Text(input)))
            .ToList();
        if (asked.Count == 0)
            return [];

        var definitions = scope.Get<IWorkflowDefinitions>();
        var published = await definitions.FindAsync(
            operation.Id, VersionOptions.Published, scope.CancellationToken);
        if (published is null)
            return [];

        var offered = RunInputReader.Offered(published.Document["inputs"] as JsonArray);
        var declared = offered.Select(one => $"{one["name"]}");
        return asked
            .ExceptBy(declared, input => input.Name)
            .Select(input => input.LackedBy(operation));
    }

    private static void Refuse(string definitionId, IReadOnlyList<ConfigurationFault> faults)
    {
        if (faults.Count > 0)
            throw new ConfigurationException($"The start of '{definitionId}'", faults);
    }
}
