using Masterplan.Activities.Certificates;
using Masterplan.Activities.Certificates.Rotation;
using Masterplan.Activities.Cloud;
using Masterplan.Activities.Cloud.Provisioning;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Ingress;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.FirstContact;
using Masterplan.Activities.Workflows.Hooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Safeguards.Prerequisites;

/// <summary>Does the work of the steps that a new node or cluster needs. Built ones keep what they have, even if it has drifted.</summary>
internal static class Provisions
{
    public static async Task<Progress> CloudResourcesAsync(ClusterScope scope)
    {
        var node = scope.Plan.Node(NodeOf(scope));
        if (await scope.FindInstanceAsync(node.Name) is not null)
            return Progress.Done;

        var held = (await scope.HeldAsync()).Where(entry => entry.IsMade).Select(entry => (entry.Kind, entry.Name)).ToHashSet();
        var builtNodes = (await scope.NodesAsync()).Where(row => row.WasConfigured()).Select(row => row.Name);
        var builtRoles = scope.Plan.AllNodes.IntersectBy(builtNodes, one => one.Name).Select(one => one.Role).ToHashSet();

        List<Func<Task<Progress>>> parts = [];
        if (!held.Contains((ResourceKinds.Template, scope.Plan.TemplateOf(node))))
            parts.Add(() => new EnsureTemplate().WorkForAsync(scope));
        if (!held.Contains((ResourceKinds.SshKey, scope.Plan.SshKeyName)))
            parts.Add(() => new RegisterSshKey().WorkForAsync(scope));
        if (builtRoles.Count == 0)
            parts.Add(() => new ReserveElasticIp().WorkForAsync(scope));
        if (node.AntiAffinityGroup is { } antiAffinity && !held.Contains((ResourceKinds.AntiAffinityGroup, antiAffinity)))
            parts.Add(InCloud(scope, () => CreateAntiAffinityGroup.AdvanceAsync(scope, antiAffinity)));

        // The rules of each group name the other group.
        var unused = scope.Plan.Groups.Where(group => !builtRoles.Contains(group.Role)).ToList();
        parts.AddRange(unused.Select(group => InCloud(scope, () => CreateSecurityGroup.AdvanceAsync(scope, group))));
        parts.AddRange(unused.Select(group => InCloud(scope, () => ReconcileSecurityRules.AdvanceAsync(scope, group))));
        parts.Add(() => WaitForFirstOfImageAsync(scope, node));
        return await InOrderAsync(parts);
    }

    public static Task<Progress> PrivateAddressAsync(ClusterScope scope) =>
        scope.Plan.Spec.Network.Private.Length > 0 ? AddressesAsync(scope) : Task.FromResult(Progress.Done);

    public static async Task<Progress> AddressesAsync(ClusterScope scope)
    {
        if (await FindNewNodeAsync(scope) is not { } node)
            return Progress.Done;

        List<Func<Task<Progress>>> parts = [() => WaitForNode.WaitForBootAsync(scope, node.Name)];
        if (node.Role == NodeRole.Master)
            parts.Add(InCloud(scope, () => AttachElasticIp.AdvanceAsync(scope, node)));
        parts.Add(InCloud(scope, () => AttachPrivateNetworks.AdvanceAsync(scope, node)));
        return await InOrderAsync(parts);
    }

    public static async Task<Progress> CertificatesAsync(ClusterScope scope)
    {
        if (await FindNewNodeAsync(scope) is not { } node)
            return Progress.Done;

        IssueCertificate.IssueForAdministrators(scope, IssueCertificate.UsualRenewBefore);
        await IssueCertificate.IssueForNodeAsync(scope, node.Name, IssueCertificate.UsualRenewBefore);
        return Progress.Done;
    }

    public static async Task<Progress> PodNetworkAsync(ClusterScope scope)
    {
        var rows = await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken);
        var hasOlderNodes = rows.Any(row => row.WasConfigured() && !IsFromThisRun(scope, row));
        var hasWorkers = rows.Any(row => row.WasConfigured() && scope.Plan.FindNode(row.Name)?.Role == NodeRole.Worker);
        if (hasOlderNodes && hasWorkers)
            return Progress.Done;

        var early = AddOn.All.Where(addOn => addOn.PrecedesWorkers);
        return await InOrderAsync(
        [
            () => new WriteFlannelNetwork().WorkForAsync(scope),
            InCloud(scope, () => CreateVolumeKey.AdvanceAsync(scope, CreateVolumeKey.UsualMaximumAge)),
            .. early.Select(addOn => (Func<Task<Progress>>)(() => AddOnInstaller.AdvanceAsync(scope, addOn))),
        ]);
    }

    /// <summary>A Secret that only a retired key has encrypted would be unreadable.</summary>
    public static async Task<Progress> RewrittenSecretsAsync(ClusterScope scope)
    {
        if (((RotateEncryptionKey)scope.Context.Activity).DueStep(scope) != "retire")
            return Progress.Done;

        // The changes of this provision have a cause, so an interrupted attempt does not pass for the step.
        var changes = scope.Preview?.Changes.ToList() ?? await scope.Service<ChangeLog>().ReadAsync(scope.Run, scope.CancellationToken);
        var hasRewritten = changes.Exists(change => change.Data.Verb == Verbs.Encrypt && change.Data.Cause is null);
        if (!hasRewritten)
            await RewriteSecrets.RewriteAsync(scope, cause: "a retired key");
        return Progress.Done;
    }

    /// <summary>The masters of a new cluster get their labels with its first worker.</summary>
    public static async Task<Progress> LabelsAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        var row = await scope.Registry.NodeAsync(scope.Cluster, name, scope.CancellationToken);
        var isNew = scope.Preview is null ? IsFromThisRun(scope, row) : row.ConfiguredAt is null || scope.IsAssumed(name);
        if (!isNew || scope.Plan.Node(name).Role == NodeRole.Master || !await AcceptsNodesAsync(scope))
            return Progress.Done;

        return await InOrderAsync(
        [
            () => scope.WaitAsync(() => WaitUntilJoinedAsync(scope, name)),
            () => new LabelNodes().WorkForAsync(scope),
            () => new PublishIngress().WorkForAsync(scope),
            () => new SpreadAddOns().WorkForAsync(scope),
            () => new JoinHooks(scope).RunAsync(waits: true),
        ]);
    }

    /// <summary>No second machine is ordered until one of the same image has answered.</summary>
    private static async Task<Progress> WaitForFirstOfImageAsync(ClusterScope scope, PlannedNode node)
    {
        if (!await scope.ObserveAsync(() => TemplateTrial.IsOpenAsync(scope, node)))
            return Progress.Done;

        foreach (var other in scope.Plan.AllNodes.Where(other => scope.Plan.TemplateOf(other) == scope.Plan.TemplateOf(node)))
        {
            var isLaunched = await scope.FindInstanceAsync(other.Name) is { SshAddress: not null };
            if (isLaunched && (await scope.NodeAsync(other.Name)).ConfiguredAt is null)
                return await WaitForNode.WaitForBootAsync(scope, other.Name);
        }

        return Progress.Done;
    }

    /// <summary>A workflow may configure its workers before it installs the add-ons that let them join.</summary>
    private static async Task<bool> AcceptsNodesAsync(ClusterScope scope)
    {
        if (scope.Preview is not null)
            return !await scope.StartsEmptyAsync() || scope.HasPassed<InstallAddOns>();

        if (await scope.FindApiServerAsync() is not { } api)
            return false;

        var first = AddOn.All.First(addOn => addOn.PrecedesWorkers && addOn.IsWanted(scope.Plan.Spec));
        return await api.GetAsync(ApiPath.Of(first.Render(scope.Plan)[0]), scope.CancellationToken) is not null;
    }

    private static async Task<Progress> WaitUntilJoinedAsync(ClusterScope scope, string worker)
    {
        var newMasters = (await scope.NodesAsync())
            .Where(row => IsFromThisRun(scope, row) && scope.Plan.FindNode(row.Name)?.Role == NodeRole.Master)
            .Select(row => row.Name);
        var nodes = await (await scope.AnyApiServerAsync()).NodesAsync(scope.CancellationToken);
        if (nodes.Unready(newMasters.Prepend(worker)) is [var (name, why), ..])
            return Progress.NotReady(name, $"Node '{name}' is not Ready: {why}");

        return Progress.Done;
    }

    private static bool IsFromThisRun(ClusterScope scope, NodeRow row)
    {
        var root = scope.Context;
        while (root.ParentActivityExecutionContext is { } parent)
            root = parent;
        return row.ConfiguredAt >= root.StartedAt;
    }

    private static string NodeOf(ClusterScope scope) => ((ClusterActivity)scope.Context.Activity).NodeIn(scope);

    private static async Task<PlannedNode?> FindNewNodeAsync(ClusterScope scope)
    {
        var name = NodeOf(scope);
        if (name.Length == 0 || (await scope.NodeAsync(name)).ConfiguredAt is not null)
            return null;

        return scope.Plan.Node(name);
    }

    private static Func<Task<Progress>> InCloud(ClusterScope scope, Func<Task<Progress>> next) =>
        () => CloudActivity.ConvergeAsync(scope, next);

    private static async Task<Progress> InOrderAsync(IEnumerable<Func<Task<Progress>>> parts)
    {
        foreach (var part in parts)
        {
            var progress = await part();
            if (!progress.IsDone)
                return progress;
        }

        return Progress.Done;
    }
}
