using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Ssh;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Cloud;

/// <summary>
/// Moves Masterplan's connections to the spec's bastion, or back to direct ones. Each role has its own security group, and so
/// its own route. It changes between the opening of the new rules and the closing of the old ones.
/// </summary>
internal sealed class RouteChange(ClusterScope scope, NodeRole role)
{
    private const int MostTrials = 3;

    private readonly Bastion? _current = scope.Secrets.FindBastion(scope.Cluster, role);
    private readonly Bastion? _wanted = WantedBy(scope);

    public bool IsDue => _current != _wanted;

    /// <summary>Refuses a new bastion that does not work, before its spec is stored.</summary>
    public static async Task CheckAsync(ClusterScope scope)
    {
        var change = new RouteChange(scope, NodeRole.Master);
        if (change is not { IsDue: true, _wanted: { } bastion })
            return;

        if (SshSession.FaultOf(bastion.PrivateKey) is { } fault)
            throw Refusal(scope, ".privateKey", $"Its secret {fault}");
        if (!UntrustedPlan.IsUnderWay && await SilenceOfAsync(scope, bastion) is { } silence)
            throw Refusal(scope, "", silence);
    }

    /// <summary>Without this, no step before the firewall's rules would get past a bastion that is lost for good.</summary>
    public static async Task LeaveDeadBastionAsync(ClusterScope scope)
    {
        foreach (var change in Enum.GetValues<NodeRole>().Select(one => new RouteChange(scope, one)))
        {
            if (change is { IsDue: true, _current: { } old } && await SilenceOfAsync(scope, old) is not null)
                await change.StoreAsync();
        }
    }

    /// <summary>The new rules must be open. Nodes that the old route does not reach either prove nothing against the new one.</summary>
    public async Task SwitchAsync()
    {
        var answered = (await scope.NodesAsync()).Where(row => row.HostKey is not null).Select(row => row.Name);
        var nodes = scope.Plan.AllNodes
            .Where(node => node.Role == role && node.HasPublicAddress)
            .Select(node => node.Name)
            .Intersect(answered)
            .ToList();
        if (nodes.Count == 0)
        {
            scope.SideEffect(Save);
            return;
        }

        await scope.WaitAsync(async () =>
        {
            if (await FaultAsync(_wanted, nodes) is { } fault && await FaultAsync(_current, nodes) is null)
                throw new RouteException($"The new route does not work, so the old one stays open. {fault}", new Cause.RouteFails());
        });
        await StoreAsync();
    }

    private static Bastion? WantedBy(ClusterScope scope)
    {
        var spec = scope.Plan.Spec.Access.Bastion;
        if (!spec.IsUsed())
            return null;

        var secret = SecretReferences.NameOf(spec.PrivateKey) ?? "";
        var privateKey = scope.Secrets.FindOwn(scope.Cluster, secret)
            ?? throw Refusal(scope, ".privateKey", $"Store the secret first: `masterplan secrets set {scope.Cluster} {secret}`.");
        return new(spec.Address, spec.Port, spec.User, spec.PublicHostKey(), privateKey.ReplaceLineEndings("\n").Trim() + "\n");
    }

    private static ConfigurationException Refusal(ClusterScope scope, string field, string problem) =>
        new($"The spec of cluster '{scope.Cluster}'", BastionSpec.Path + field, problem);

    private static async Task<string?> SilenceOfAsync(ClusterScope scope, Bastion bastion)
    {
        try
        {
            await scope.Service<IBastions>().CheckAsync(bastion, scope.CancellationToken);
            return null;
        }
        catch (RouteException fault)
        {
            return fault.Message;
        }
    }

    /// <summary>A plan keeps the old route, because the new rules are not open.</summary>
    private Task StoreAsync() => scope.StoreAsync(RecordChanges.Route(role, _wanted), () => scope.SideEffect(Save));

    private void Save() => scope.Secrets.SaveBastion(scope.Cluster, role, _wanted);

    /// <summary>Null if the route leads to one of the nodes, and on a master also to its API server.</summary>
    private async Task<string?> FaultAsync(Bastion? bastion, List<string> nodes)
    {
        var held = await scope.HeldAsync();
        var machines = held.Where(entry => entry is { Kind: ResourceKinds.Instance, Address: not null } && nodes.Contains(entry.Name));
        var targets = machines.Take(MostTrials).Select(entry => NodeTarget.Of(scope.Plan, entry, held, scope.Secrets));
        var faults = await Task.WhenAll(targets.Select(target => FaultAsync(target with { Bastion = bastion })));
        return faults.Contains(null) ? null : faults.FirstOrDefault();
    }

    private async Task<string?> FaultAsync(NodeTarget target)
    {
        try
        {
            await using (var node = await scope.Service<INodeConnector>().OpenAsync(target, scope.CancellationToken))
                await node.InspectAsync(["/etc/machine-id"], scope.CancellationToken);

            if (role != NodeRole.Master || (await scope.NodeAsync(target.Name)).ConfiguredAt is null)
                return null;

            var (routes, port) = (scope.Service<IApiRoutes>(), scope.Plan.Spec.Kubernetes.ApiPort);
            var fault = await routes.FaultAsync(target.Bastion, scope.Cluster, target.Address, port, scope.CancellationToken);
            return fault is null ? null : $"The API server of '{target.Name}' does not answer on it: {fault}.";
        }
        catch (MasterplanException fault) when (fault is NodeException or RouteException)
        {
            return fault.Message;
        }
    }
}
