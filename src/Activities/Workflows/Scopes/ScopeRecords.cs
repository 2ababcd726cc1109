using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Workflows.Scopes;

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
            return scope.Ledger.PlanAsync(
                scope.Cluster, kind, name, scope.Run, scope.Step, scope.CancellationToken);
        scope.Preview.Assume(kind, name);
        return Task.CompletedTask;
    }

    public static async Task RecordAsync(
        this ClusterScope scope, string kind, string name, string id, string? address = null, string? privateAddress = null)
    {
        if (scope.Preview is null)
        {
            await scope.Ledger.RecordAsync(scope.Cluster, kind, name, scope.Run, id, address, privateAddress, scope.CancellationToken);
            return;
        }

        var known = await scope.FindAsync(kind, name);
        var entry = new LedgerEntry(kind, name, id, address ?? known?.Address, scope.Run);
        scope.Preview.Put(kind, name, entry with { PrivateAddress = privateAddress ?? known?.PrivateAddress });
    }

    public static Task<LedgerEntry?> FindInstanceAsync(this ClusterScope scope, string node) =>
        scope.FindAsync(ResourceKinds.Instance, node);

    public static Task ForgetAsync(this ClusterScope scope, string kind, string name)
    {
        if (scope.Preview is null)
            return scope.Ledger.RemoveAsync(scope.Cluster, kind, name, scope.CancellationToken);
        scope.Preview.Put(kind, name, null);
        return Task.CompletedTask;
    }

    public static async Task<NodeRow> NodeAsync(this ClusterScope scope, string node) =>
        scope.Preview?.Nodes.GetValueOrDefault(node)
        ?? await scope.Registry.NodeAsync(scope.Cluster, node, scope.CancellationToken);

    public static async Task<IReadOnlyList<NodeRow>> NodesAsync(this ClusterScope scope)
    {
        var stored = await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken);
        return scope.Preview is { } preview
            ? [.. preview.Nodes.Values.UnionBy(stored, row => row.Name)]
            : stored;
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

    /// <summary>A run without a starter is a schedule's, a trigger's or the autoscaler's.</summary>
    public static Author Author(this ClusterScope scope) =>
        new(scope.FindService<IUsersRuns>()?.StarterOf(scope.Context) ?? "Masterplan", scope.Run);

    /// <summary>Stores a changed text of the spec, which the caller has checked.</summary>
    public static Task AcceptAsync(this ClusterScope scope, string specYaml) => scope.StoreAsync(RecordChanges.Spec, async () =>
    {
        if (scope.Preview is null)
        {
            await scope.Registry.AcceptAsync(scope.Cluster, specYaml, scope.Author(), scope.CancellationToken);
            return;
        }

        var known = await scope.Registry.FindAsync(scope.Cluster, scope.CancellationToken);
        scope.Preview.Accept(known!.ReadSpec().Replace(specYaml).Spec);
    });

    /// <summary>Throws <see cref="RouteException"/> if the cluster has a bastion that does not work.</summary>
    public static async Task CheckBastionAsync(this ClusterScope scope)
    {
        var inUse = Enum.GetValues<NodeRole>().Select(role => scope.Secrets.FindBastion(scope.Cluster, role));
        foreach (var bastion in inUse.OfType<Bastion>().Distinct())
            await (scope.FindService<IBastions>()?.CheckAsync(bastion, scope.CancellationToken) ?? Task.CompletedTask);
    }

    /// <summary>A plan needs no record of it, because its nodes have their versions.</summary>
    public static Task SetVersionAsync(this ClusterScope scope, KubernetesVersion version) =>
        scope.SideEffectAsync(() => scope.Registry.SetVersionAsync(scope.Cluster, version, scope.Author(), scope.CancellationToken));

    public static async Task<IReadOnlyList<MachineChange>> DueAsync(this ClusterScope scope, string node)
    {
        var folder = $"{MachineChanges.FolderOf(scope.Cluster)}{node}/";
        var rows = await scope.Databases.UseAsync(
            async database => await RecordQueries.Of(database)
                .Documents(database, folder)
                .ToListAsync(scope.CancellationToken),
            scope.CancellationToken);
        if (rows.Count == 0 && scope.Preview is null)
            return [];
        if (await scope.FindInstanceAsync(node) is not { ResourceId: { } id }
            || scope.Preview?.IsAssumed(id) == true)
            return [];
        return
        [
            .. Enum.GetValues<MachineChange>().Where(change =>
                scope.Preview?.Due.Contains((node, change)) == true
                    || rows.Exists(row =>
                        row.Name == MachineChanges.NameOf(scope.Cluster, node, change)
                        && row.Json == JsonSerializer.Serialize(id))),
        ];
    }

    /// <summary>A machine that waits for its replacement still has its earlier type.</summary>
    public static async Task<string> InstanceTypeAsync(
        this ClusterScope scope, PlannedNode node, string instanceId)
    {
        if (!(await scope.DueAsync(node.Name)).Contains(MachineChange.Replacement))
            return node.Pool.FullInstanceType();
        var name = MachineChanges.TypeNameOf(scope.Cluster, node.Name, instanceId);
        var built = await scope.Databases.UseAsync(
            database => database.Documents
                .AsNoTracking()
                .FirstOrDefaultAsync(row => row.Name == name, scope.CancellationToken),
            scope.CancellationToken);
        if (built is not null)
            return JsonSerializer.Deserialize<string>(built.Json)!;

        var stored = await scope.Registry.PlanAsync(scope.Cluster, scope.CancellationToken);
        return stored.Node(node.Name).Pool.FullInstanceType();
    }

    public static Task DoneAsync(this ClusterScope scope, string node, MachineChange change)
    {
        var name = MachineChanges.NameOf(scope.Cluster, node, change);
        return scope.Preview is not null ? Task.CompletedTask : scope.Databases.UseAsync(
            database => database.Documents
                .Where(row => row.Name == name)
                .ExecuteDeleteAsync(scope.CancellationToken),
            scope.CancellationToken);
    }
}
