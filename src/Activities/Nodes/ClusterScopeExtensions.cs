using Masterplan.Activities.Certificates.Keys;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes;

internal static class ClusterScopeExtensions
{
    /// <summary>Part of the message for a node of the spec that has no machine. No retry helps then.</summary>
    internal static async Task<NodeConfiguration> ConfigurationAsync(
        this ClusterScope scope, string name, KubernetesVersion? version = null, NodeSettings? settings = null)
    {
        var node = scope.Plan.Node(name);
        var rotation = scope.Secrets.FindRotation(scope.Cluster);
        var authorities = Enum.GetValues<CertificateAuthorityName>().ToDictionary(
            authority => authority,
            authority => rotation?.Bundle(keys => keys.Authorities[authority].Certificate)
                ?? scope.Secrets.Authority(scope.Cluster, authority).Certificate);
        var isMaster = node.Role == NodeRole.Master;
        var memory = await scope.NodeAsync(name);
        var address = await scope.AddressAsync(name);
        var instanceId = (await scope.FindInstanceAsync(name))!.ResourceId!;
        var ingressIp = !isMaster && scope.Plan.Spec.AnswersAtIngressAddress()
            ? await scope.FindAsync(ResourceKinds.ElasticIp, scope.Plan.IngressIpDescription)
            : null;
        return NodeConfigurationRenderer.Render(new(
            scope.Plan,
            node,
            version ?? await scope.VersionAsync(memory),
            address,
            await scope.MasterAddressesAsync(),
            await scope.ElasticIpAsync(),
            authorities,
            scope.Secrets.Certificates(scope.Cluster, name),
            isMaster ? scope.Secrets.ServiceAccountKeys(scope.Cluster) : null,
            isMaster ? [.. scope.Secrets.EncryptionKeys(scope.Cluster).Where(key => !key.IsRetired)] : null)
        {
            InstanceId = instanceId,
            Rotation = rotation,
            InstanceType = node.Pool.ReserveBySize ? await scope.InstanceTypeAsync(node, instanceId) : null,
            Settings = settings ?? scope.Secrets.AcceptedSettings(scope.Cluster).Of(node),
            Upgrade = isMaster ? scope.FindUpgrade() : null,
            EtcdJoins = memory.ReadEtcdJoins(),
            FirstMasters = memory.ConfiguredAt is null ? null : memory.ReadFirstMasters(),
            RegistryLogins = scope.Secrets.RegistryLogins(scope.Cluster),
            SigningAuthority = isMaster && scope.Plan.Spec.SignsRequests() ? scope.Secrets.SigningAuthority(scope.Cluster) : null,
            IngressToken = !isMaster && scope.Plan.Spec.GuardsIngress() ? scope.Secrets.IngressToken(scope.Cluster) : null,
            IngressAddress = ingressIp?.Address,
        });
    }

    /// <summary>For the mirror of binaries. User data must not contain it, so nodes download their binaries after the first boot.</summary>
    internal static RegistryLogin? MirrorLogin(this ClusterScope scope) => scope.Secrets.MirrorLogin(scope.Plan);

    internal static RegistryLogin? MirrorLogin(this ClusterSecrets secrets, ClusterPlan plan) =>
        plan.Spec.Artifacts.Mirror is { Length: > 0 } mirror
            ? secrets.RegistryLogins(plan.Name).GetValueOrDefault(new Uri(mirror).Authority)
            : null;

    /// <summary>For other nodes.</summary>
    public static async Task<string> AddressAsync(this ClusterScope scope, string node) =>
        (await scope.InstanceAsync(node)).NodeAddress(scope.Plan)
        ?? throw new NodeException(
            $"Node '{node}' has no address in private network '{scope.Plan.Spec.Network.Private}' yet. "
            + $"Run `masterplan bootstrap {scope.Cluster}` to attach it.",
            isTransient: true);

    public static async Task<LedgerEntry> InstanceAsync(this ClusterScope scope, string node) =>
        await scope.FindInstanceAsync(node) is { SshAddress: not null } entry
            ? entry
            : throw new NodeException(
                $"Node '{node}' has no address yet: its instance was not launched. "
                + $"Run `masterplan bootstrap {scope.Cluster}` to launch it.",
                isTransient: true)
            {
                Cause = new Cause.NotLaunched(node),
            };

    /// <summary>For a node that the same workflow launched: without an address, the launch was skipped.</summary>
    public static async Task<LedgerEntry> LaunchedAsync(this ClusterScope scope, string node) =>
        await scope.FindInstanceAsync(node) is { SshAddress: not null } entry
            ? entry
            : throw new NodeException($"Node '{node}' has no instance: its launch "
                + $"was skipped. Cancel this run, then run `masterplan bootstrap {scope.Cluster}` to launch it.", isTransient: false);

    public static async Task<IReadOnlyList<KeyValuePair<string, string>>> MasterAddressesAsync(this ClusterScope scope)
    {
        var addresses = new List<KeyValuePair<string, string>>();
        foreach (var master in scope.Plan.Masters)
            addresses.Add(new(master.Name, await scope.AddressAsync(master.Name)));
        return addresses;
    }

    /// <summary>
    /// Empty if the API has none. After a cancelled switch, that may differ from the spec.
    /// </summary>
    public static async Task<string> ElasticIpAsync(this ClusterScope scope)
    {
        var entry = await scope.FindAsync(ResourceKinds.ElasticIp, scope.Plan.ElasticIpDescription);
        if (entry?.Address is { } address)
            return address;

        var nodes = await scope.NodesAsync();
        if (!scope.Plan.Spec.Access.ApiElasticIp || nodes.Any(node => node.ConfiguredAt is not null))
            return "";

        throw new NodeException(
            $"Cluster '{scope.Cluster}' has no elastic IP yet. Run `masterplan bootstrap {scope.Cluster}` to reserve it.",
            isTransient: true);
    }

    internal static async Task<bool> HoldsUnplannedApiAddressAsync(this ClusterScope scope) =>
        !scope.Plan.Spec.Access.ApiElasticIp && await scope.ElasticIpAsync() is not "";

    public static async Task<INode> OpenAsync(this ClusterScope scope, string node) =>
        await scope.OpenAsync(await scope.InstanceAsync(node));

    public static async Task<INode> OpenAsync(this ClusterScope scope, LedgerEntry entry)
    {
        if (scope.Preview is not { } preview)
            return await ConnectAsync(scope, entry);
        try
        {
            if (preview.Closed.TryGetValue(entry.Name, out var why))
                throw new NodeException(why, isTransient: true);

            // A machine that has never answered has none of the cluster's files.
            var hasAnswered = (await scope.NodeAsync(entry.Name)).HostKey is not null;
            return new PreviewNode(entry.Name, hasAnswered ? await ConnectAsync(scope, entry) : null, preview);
        }
        catch (NodeException exception) when (exception.IsTransient)
        {
            preview.NoteSilence(entry.Name, exception.Message);
            throw;
        }
    }

    /// <summary>For a forecast: a node that has these files, and whose machine is not asked.</summary>
    internal static INode AssumeNode(this ClusterScope scope, string name, IEnumerable<NodeFile> files)
    {
        scope.Assumed<AssumedFiles>()!.Write(name, files);
        return new PreviewNode(name, machine: null, scope.Preview!);
    }

    /// <summary>In a preview, only the masters that exist and can be asked.</summary>
    internal static async Task<IReadOnlyList<KeyValuePair<string, string>>> PresentMastersAsync(this ClusterScope scope) =>
    [
        .. (await scope.MasterAddressesAsync())
            .Where(master => !scope.IsAssumed(master.Key) && !scope.IsClosed(master.Key)),
    ];

    private static async Task<INode> ConnectAsync(ClusterScope scope, LedgerEntry entry)
    {
        var held = entry.Address is null ? await scope.HeldAsync() : [];
        // The key that a previewed rotation has made opens no node.
        var stored = scope.Service<ClusterSecrets>();
        var secrets = scope.Preview is not null && stored.FindSshKey(scope.Cluster) is not null ? stored : scope.Secrets;
        var target = NodeTarget.Of(scope.Plan, entry, held.Where(one => !scope.IsAssumed(one.Name)), secrets);
        return await scope.Service<INodeConnector>().OpenAsync(target with { IsForReading = scope.IsReading }, scope.CancellationToken);
    }

    /// <summary>Acts on nodes side by side, and on all of them even if some fail. Waits for those that are not done.</summary>
    public static async Task<Progress> OnEachAsync(
        this ClusterScope scope, IEnumerable<PlannedNode> nodes, Func<INode, Task<Progress>> act)
    {
        using var turns = new SemaphoreSlim(16);
        var results = await Task.WhenAll(nodes.Select(async planned =>
        {
            await turns.WaitAsync(scope.CancellationToken);
            try
            {
                await using var node = await scope.OpenAsync(planned.Name);
                return await act(node);
            }
            finally
            {
                turns.Release();
            }
        }));
        return results.FirstOrDefault(result => !result.IsDone) ?? Progress.Done;
    }

    public static async Task<KubernetesVersion> VersionAsync(this ClusterScope scope, string node) =>
        await scope.VersionAsync(await scope.NodeAsync(node));

    public static async Task<KubernetesVersion> VersionAsync(this ClusterScope scope, NodeRow node) =>
        KubernetesVersion.Parse(node.Version
            ?? scope.FindLateVersion()
            ?? (await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken))?.Version
            ?? scope.Plan.Spec.Kubernetes.Version);

    public static async Task UploadAsync(this ClusterScope scope, INode node, IReadOnlyList<NodeFile> files)
    {
        if (files.Count > 0)
            await scope.ChangeAsync(
                [.. files.Select(file => Change.Of(Verbs.Write, Subjects.File, file.Path, node.Name))],
                () => node.UploadAsync(files, scope.CancellationToken));
        scope.Assumed<AssumedFiles>()?.Write(node.Name, files);
    }

    public static async Task RemoveAsync(this ClusterScope scope, INode node, IReadOnlyList<string> paths)
    {
        if (paths.Count > 0)
            await scope.ChangeAsync(
                [.. paths.Select(path => Change.Of(Verbs.Remove, Subjects.File, path, node.Name))],
                () => node.DeleteAsync(paths, scope.CancellationToken));
        scope.Assumed<AssumedFiles>()?.Remove(node.Name, paths);
    }

    public static async Task RestartAsync(this ClusterScope scope, INode node, IReadOnlyList<string> units)
    {
        if (units.Count > 0)
            await scope.ChangeAsync(
                [.. units.Select(unit => Change.Of(Verbs.Restart, Subjects.Unit, unit, node.Name))],
                () => node.MustRunAsync(scope.CancellationToken, ["systemctl", "restart", "--no-block", .. units]));
    }
}
