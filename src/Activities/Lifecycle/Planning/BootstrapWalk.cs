using System.Collections.Concurrent;
using Masterplan.Activities.Applications;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Lifecycle.Settings;
using Masterplan.Activities.Lifecycle.Spares;

namespace Masterplan.Activities.Lifecycle.Planning;

/// <summary>Previews the steps of a bootstrap and its phases in their order. Each step decides with the code of a run.</summary>
internal sealed class BootstrapWalk(ClusterScope scope)
{
    private const string Cloud = "The cloud";
    private const string Api = "The Kubernetes API";

    private readonly ClusterPlan _plan = scope.Plan;

    /// <summary>By what could not be reached: the reason.</summary>
    public ConcurrentDictionary<string, string> Unreached { get; } = new(StringComparer.Ordinal);

    public ConcurrentQueue<string> Obstacles { get; } = new();

    /// <summary>What the drains of replaced machines do to each workload.</summary>
    public List<WorkloadForecast> Workloads { get; } = [];

    public async Task WalkAsync(bool startsEmpty)
    {
        await PreflightCloud.CheckMastersAsync(scope, startsEmpty);
        await PreflightCloud.ReportUnknownAsync(scope);
        await ResourcesAsync();
        await LaunchAsync(_plan.Masters, node => LaunchCoreOsNode.AdvanceAsync(scope, node));
        await LaunchAsync(_plan.Workers, node => LaunchCoreOsNode.AdvanceAsync(scope, node));
        foreach (var group in _plan.Groups)
            await TryAsync($"Security group '{group.Name}'", () => ReconcileSecurityRules.AdvanceAsync(scope, group));
        await ConfigureAsync();
        await TryAsync("infra-etcd", () => WriteFlannelNetwork.WriteAsync(scope));
        await TryAsync(Api, () => LabelNodes.PreviewAsync(scope));
        await TryAsync("The settings", () => ApplySettings.PreviewAsync(scope));
        await Task.WhenAll(AddOn.All.Select(addOn => TryAsync(Api, () => AddOnInstaller.AdvanceAsync(scope, addOn))));
        await TryAsync(Cloud, () => DeleteResources.AdvanceAsync(scope, ResourceKinds.ApiKey, onlyUnplanned: true));
        await TryAsync(Cloud, () => DeleteResources.AdvanceAsync(scope, ResourceKinds.IamRole, onlyUnplanned: true));
        await TryAsync(Cloud, () => ReplaceAsync(_plan.Masters));
        await TryAsync(Cloud, () => ReplaceAsync(_plan.Workers));
        await TryAsync("Manifests and charts", ApplyOwnAsync);
        await TryAsync(Api, () => PublishServices.AdvanceAsync(scope));
        await TryAsync(Api, () => EnforceWebhooks.EnforceAsync(scope));
        await TryAsync("etcd", CheckHealthAsync);
    }

    /// <summary>Any change may be the one that repairs the control plane, so only a run without changes is known to stop.</summary>
    private async Task CheckHealthAsync()
    {
        if (scope.Preview!.Changes.IsEmpty && Unreached.IsEmpty && await WaitForControlPlane.ObstacleAsync(scope) is { } obstacle)
            Obstacles.Enqueue(obstacle);
    }

    private Task ApplyOwnAsync() => Unreached.ContainsKey(Api) ? Task.CompletedTask : ApplicationSync.AdvanceAsync(scope);

    private Task ResourcesAsync()
    {
        Func<Task>[] steps =
        [
            () => EnsureTemplate.AdvanceAsync(scope),
            () => RegisterSshKey.AdvanceAsync(scope),
            () => ReserveElasticIp.AdvanceAsync(scope),
            .. _plan.Groups.Select(group => new Func<Task>(() => CreateSecurityGroup.AdvanceAsync(scope, group))),
            .. _plan.AntiAffinityGroups.Select(name => new Func<Task>(() => CreateAntiAffinityGroup.AdvanceAsync(scope, name))),
            () => IssueCertificate.IssueAsync(scope, "", IssueCertificate.UsualRenewBefore),
            () => CreateVolumeKey.AdvanceAsync(scope, CreateVolumeKey.UsualMaximumAge),
        ];
        return Task.WhenAll(steps.Select(step => CatchObstacleAsync(step)));
    }

    /// <summary>The workflow node-launch.</summary>
    private async Task LaunchAsync(IReadOnlyList<PlannedNode> nodes, Func<PlannedNode, Task> launch)
    {
        await EachAsync(nodes, node => CatchObstacleAsync(() => launch(node)));
        await EachAsync(nodes, async node =>
        {
            if (scope.IsAssumed(node.Name))
                await LaunchCoreOsNode.PreviewFirstStartAsync(scope, node);
            if (node.Role == NodeRole.Master)
                await TryAsync(Cloud, () => AttachElasticIp.AdvanceAsync(scope, node));
            await TryAsync(node, async () =>
            {
                await WaitForNode.PreviewAsync(scope, node.Name);
                await AttachPrivateNetworks.AdvanceAsync(scope, node);
                await IssueCertificate.IssueAsync(scope, node.Name, IssueCertificate.UsualRenewBefore);
            });
        });
    }

    /// <summary>The workflows master-configure and worker-configure.</summary>
    private Task ConfigureAsync() => EachAsync(_plan.AllNodes, node => TryAsync(node, async () =>
    {
        if (node.Role == NodeRole.Master)
            await JoinEtcd.PreviewAsync(scope, node.Name);
        await ConfigureNode.PreviewAsync(scope, node.Name);
    }));

    /// <summary>The workflows master-replace and worker-replace.</summary>
    private async Task ReplaceAsync(IReadOnlyList<PlannedNode> nodes)
    {
        var changed = await ChangedMachines.FindAsync(scope, nodes);
        if (changed.Count > 0)
            await ForecastAsync([.. changed.Select(node => node.Name)]);
        foreach (var node in changed)
        {
            scope.Preview!.Replaced.Add(node.Name);
            scope.Preview.Losses.Enqueue($"Instance '{node.Name}' is drained and replaced, with everything on its disk.");
            await TryAsync(Api, () => DrainAsync(node.Name));
            if (node.Role == NodeRole.Master)
                await TryAsync(node, () => JoinEtcd.PreviewSuccessionAsync(scope, node.Name));
            await DeleteInstance.PreviewAsync(scope, node);
            await LaunchAsync([node], one => LaunchCoreOsNode.CreateAsync(scope, one, old: null));
            await TryAsync(node, () => ConfigureNode.PreviewSuccessorAsync(scope, node.Name));
            // The others get the address of the new master.
            if (node.Role == NodeRole.Master)
                await EachAsync(_plan.AllNodes, other => TryAsync(other, () => ConfigureNode.PreviewAsync(scope, other.Name)));
        }
    }

    /// <summary>With the workflows spares-launch and spares-delete, of which only the machines are listed.</summary>
    private async Task ForecastAsync(List<string> drained)
    {
        var spares = await SparePlan.ReadAsync(_plan, drained, await scope.HeldAsync(), () => scope.Cloud, scope.CancellationToken);
        if (spares.Shortage is { } shortage)
            scope.Warn(shortage);
        foreach (var spare in spares.Workers.Select(worker => worker.Name))
            await ListAsync(new(ChangeKind.Api, $"Creating instance '{spare}'"), new(ChangeKind.Api, $"Deleting instance '{spare}'"));
        await TryAsync(Api, async () =>
        {
            var api = await scope.AnyApiServerAsync();
            var forecast = DrainForecast.WithSpares(_plan, await api.NodesAsync(scope.CancellationToken), drained, spares.Workers, 1);
            var found = forecast.Of(await Workload.ReadAsync(api, null, scope.CancellationToken));
            Workloads.AddRange([.. found.Except(Workloads)]);
            foreach (var workload in found.Where(workload => workload.ExtraReplica))
                await ListAsync(ExtraReplicas.Adding(workload.Id), ExtraReplicas.Removing(workload.Id));
        });
    }

    private Task ListAsync(params Change[] changes) => scope.ChangeAsync(changes, () => Task.CompletedTask);

    private async Task DrainAsync(string name)
    {
        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(name, scope.CancellationToken) is { } node)
            await Cordon.AddAsync(scope, api, node);
        var pods = await api.PodsOnAsync(name, scope.CancellationToken);
        foreach (var loss in DrainPlan.Losses(pods))
            scope.Preview!.Losses.Enqueue(loss);
        var raised = Workloads.Where(workload => workload.ExtraReplica).Select(workload => workload.Id).ToHashSet();
        foreach (var pod in DrainPlan.Leaving(pods).Where(pod => !raised.Contains(WorkloadId.Of(pod))))
        {
            if (await api.EvictAsync(pod, dryRun: true, scope.CancellationToken) is { } refusal)
                scope.Warn($"The drain of '{name}' waits while pod '{pod.Metadata.Name}' may not leave: {refusal}");
        }

        await scope.ChangeAsync([.. DrainPlan.Leaving(pods).Select(pod => NodeDrain.Eviction(pod, name))], () => Task.CompletedTask);
        await scope.DeleteNodeObjectAsync(api, name);
        await scope.ChangeAsync([LabelNodes.Labelling(name)], () => Task.CompletedTask);
    }

    private Task EachAsync(IEnumerable<PlannedNode> nodes, Func<PlannedNode, Task> step) => Parallel.ForEachAsync(
        nodes, new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = scope.CancellationToken },
        async (node, _) => await step(node));

    private Task TryAsync(PlannedNode node, Func<Task> step) => TryAsync($"Node '{node.Name}'", step);

    /// <summary>What did not answer once is not asked again.</summary>
    private async Task TryAsync(string subject, Func<Task> step)
    {
        try
        {
            if (!Unreached.ContainsKey(subject))
                await CatchObstacleAsync(step);
        }
        catch (Exception exception) when (Transience.IsTransient(exception))
        {
            Unreached.TryAdd(subject, exception.Message);
        }
    }

    /// <summary>Without the cloud's answers about resources and machines, there is no plan, so its faults pass.</summary>
    private async Task CatchObstacleAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (MasterplanException exception) when (!exception.IsTransient)
        {
            Obstacles.Enqueue(exception.Message);
        }
    }
}
