namespace Masterplan.Activities.Etcd;

/// <summary>New machines in the place of most masters would start an empty cluster, or wait for a quorum that never comes.</summary>
internal static class LostMasters
{
    /// <summary>The masters that were configured once, and those of them that no longer have etcd's data.</summary>
    public static async Task<(IReadOnlyList<string> Built, IReadOnlyList<string> Lost)> FindAsync(ClusterScope scope)
    {
        var masters = scope.Plan.Masters.Select(master => master.Name).ToHashSet(StringComparer.Ordinal);
        var built = (await scope.NodesAsync()).Where(row => masters.Contains(row.Name) && row.WasConfigured())
            .OrderBy(row => row.Name, StringComparer.Ordinal).ToList();
        var lost = new List<string>();
        foreach (var row in built)
        {
            if (!await ExistsAsync(scope, row.Name) || (row.ConfiguredAt is null && !await MayHaveDataAsync(scope, row)))
                lost.Add(row.Name);
        }

        return ([.. built.Select(row => row.Name)], lost);
    }

    public static async Task<bool> HasDataAsync(ClusterScope scope, string master)
    {
        await using var node = await scope.OpenAsync(master);
        return (await node.RunAsync(new("test", "-e", EtcdCluster.Infra.DataFolder), scope.CancellationToken)).Succeeded;
    }

    public static ConfigurationException Refusal(string cluster, string found, bool mayStartEmpty = true)
    {
        var empty = mayStartEmpty ? $" To start without its objects, run `masterplan bootstrap {cluster} --start-empty`." : "";
        return new($"Cluster '{cluster}'", "", $"{found} A bootstrap cannot bring back etcd's data. "
            + $"Run `masterplan restore {cluster}` to return to the latest backup.{empty}");
    }

    /// <summary>The launch deletes an instance in the state error.</summary>
    private static async Task<bool> ExistsAsync(ClusterScope scope, string master) =>
        await scope.FindInstanceAsync(master) is { ResourceId: { } id }
        && await scope.Cloud.Instances.FindAsync(Guid.Parse(id), scope.CancellationToken) is { IsLeaving: false } instance
        && instance.State != Exoscale.Instances.InstanceState.Error;

    /// <summary>A restore takes masters out of service that keep their data. One that does not answer is checked when it starts.</summary>
    private static async Task<bool> MayHaveDataAsync(ClusterScope scope, NodeRow master)
    {
        try
        {
            return master.HostKey is not null && await HasDataAsync(scope, master.Name);
        }
        catch (NodeException exception) when (exception.IsTransient)
        {
            return true;
        }
    }
}
