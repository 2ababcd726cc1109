using System.Collections.Concurrent;
using Masterplan.Activities.Applications;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Lifecycle.Settings;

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
        foreach (var node in await ChangedMachines.FindAsync(scope, nodes))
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

    private async Task DrainAsync(string name)
    {
        var api = await scope.AnyApiServerAsync();
        if (await api.NodeAsync(name, scope.CancellationToken) is { } node)
            await Cordon.AddAsync(scope, api, node);
        var pods = await api.PodsOnAsync(name, scope.CancellationToken);
        foreach (var loss in DrainPlan.Losses(pods))
            scope.Preview!.Losses.Enqueue(loss);
        foreach (var pod in DrainPlan.Leaving(pods))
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
