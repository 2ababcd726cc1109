namespace Masterplan.Activities.Records;

/// <summary>The cluster's records for steps that also run in a preview, which must store nothing.</summary>
internal static class ScopeRecords
{
    public static async Task<LedgerEntry?> FindAsync(this ClusterScope scope, string kind, string name)
    {
        var stored = await scope.Ledger.FindAsync(scope.Cluster, kind, name, scope.CancellationToken);
        return scope.Preview is { } preview ? preview.Over(kind, name, stored) : stored;
    }

    public static async Task<IReadOnlyList<LedgerEntry>> HeldAsync(this ClusterScope scope)
    {
        var stored = await scope.Ledger.ListAsync(scope.Cluster, scope.CancellationToken);
        return scope.Preview?.Over(stored) ?? stored;
    }

    /// <summary>Precedes the order of a resource.</summary>
    public static Task AnnounceAsync(this ClusterScope scope, string kind, string name)
    {
        if (scope.Preview is null)
            return scope.Ledger.PlanAsync(scope.Cluster, kind, name, scope.Run, scope.Step, scope.CancellationToken);
        scope.Preview.Assume(kind, name);
        return Task.CompletedTask;
    }

    public static Task ForgetAsync(this ClusterScope scope, string kind, string name)
    {
        if (scope.Preview is null)
            return scope.Ledger.RemoveAsync(scope.Cluster, kind, name, scope.CancellationToken);
        scope.Preview.Put(kind, name, null);
        return Task.CompletedTask;
    }

    public static async Task<NodeRow> NodeAsync(this ClusterScope scope, string node) =>
        scope.Preview?.Nodes.GetValueOrDefault(node) ?? await scope.Registry.NodeAsync(scope.Cluster, node, scope.CancellationToken);

    public static async Task<IReadOnlyList<NodeRow>> NodesAsync(this ClusterScope scope)
    {
        var stored = await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken);
        return scope.Preview is { } preview ? [.. preview.Nodes.Values.UnionBy(stored, row => row.Name)] : stored;
    }

    public static async Task RememberAsync(this ClusterScope scope, string node, Action<NodeRow> change)
    {
        if (scope.Preview is null)
            await scope.Registry.RememberAsync(scope.Cluster, node, change, scope.CancellationToken);
        else
            change(scope.Preview.Nodes[node] = await scope.NodeAsync(node));
    }

    public static Task ForgetMachineAsync(this ClusterScope scope, PlannedNode node) =>
        scope.RememberAsync(node.Name, row => row.ForgetMachine(ClusterRegistry.IsMember(scope.Plan, node)));

    /// <summary>Stores a changed text of the spec, which the caller has checked.</summary>
    public static async Task AcceptAsync(this ClusterScope scope, string specYaml)
    {
        if (scope.Preview is null)
        {
            await scope.Registry.AcceptAsync(scope.Cluster, specYaml, scope.CancellationToken);
            return;
        }

        var known = await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken);
        scope.Preview.Accept(known!.ReadSpec().Replace(specYaml).Spec);
    }

    /// <summary>True in a preview if no master has data yet, so that etcd and the API would be empty.</summary>
    public static async Task<bool> StartsEmptyAsync(this ClusterScope scope) =>
        scope.Preview is not null
        && (await scope.NodesAsync()).All(row => !row.WasConfigured() || scope.Plan.Masters.All(master => master.Name != row.Name));

    /// <summary>True in a preview for a machine that a run would create.</summary>
    public static bool IsAssumed(this ClusterScope scope, string node) => scope.Preview?.IsNew(ResourceKinds.Instance, node) == true;
}
