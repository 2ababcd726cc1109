using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Etcd;

/// <summary>
/// New machines in the place of most masters would start an empty cluster, or wait for a quorum that never
/// comes.
/// </summary>
internal static class LostMasters
{
    /// <summary>
    /// The masters that were configured once, and those of them that no longer have etcd's data.
    /// </summary>
    public static async Task<(IReadOnlyList<string> Built, IReadOnlyList<string> Lost)> FindAsync(
        ClusterScope scope)
    {
        var built = await MembersAsync(scope);
        var lost = new List<string>();
        foreach (var row in built)
        {
            if (!await ExistsAsync(scope, row.Name)
                || (row.ConfiguredAt is null && !await MayHaveDataAsync(scope, row)))
                lost.Add(row.Name);
        }

        return ([.. built.Select(row => row.Name)], lost);
    }

    /// <summary>The masters that have ever joined etcd.</summary>
    public static async Task<List<NodeRow>> MembersAsync(ClusterScope scope)
    {
        var rows = await scope.NodesAsync();
        return rows.IntersectBy(scope.Plan.Masters.Select(master => master.Name), row => row.Name)
            .Where(row => row.WasConfigured())
            .OrderBy(row => row.Name, StringComparer.Ordinal)
            .ToList();
    }

    /// <summary>
    /// The masters that are lost, or have yet to join. No wait makes their members healthy.
    /// </summary>
    public static async Task<IReadOnlyList<string>> OutOfServiceAsync(ClusterScope scope)
    {
        var absent = new List<string>();
        var existing = scope.Plan.Masters
            .Select(master => master.Name)
            .Where(name => !scope.IsAssumed(name));
        foreach (var name in existing)
        {
            var row = await scope.NodeAsync(name);
            if (row.ConfiguredAt is null || !await ExistsAsync(scope, name))
                absent.Add(name);
        }

        return absent;
    }

    /// <summary>
    /// A master that is away may be replaced beside others that are out of service, if all the rest are
    /// healthy. An open verdict is left to a check of all members, which needs all their addresses.
    /// </summary>
    public static async Task<ReplacementVerdict> JudgeReplacementAsync(
        ClusterScope scope, EtcdCluster cluster, string replaced)
    {
        var absent = await OutOfServiceAsync(scope);
        var held = await scope.HeldAsync();
        var serving = held.MasterAddresses(scope.Plan).Where(master => !absent.Contains(master.Key)).ToList();
        var hasAddress = held.MasterAddresses(scope.Plan).Any(master => master.Key == replaced);
        if ((hasAddress && absent.All(name => name == replaced)) || serving.Count == 0)
            return ReplacementVerdict.Open;

        var health = await EtcdObserver.ObserveAsync(
            cluster,
            serving,
            name => scope.OpenAsync(name),
            held: null,
            except: null,
            scope.CancellationToken);
        var others = serving.Select(master => master.Key).Where(name => name != replaced);
        if (health.HasQuorum && !health.Healthy.Contains(replaced) && others.All(health.Healthy.Contains))
            return new(IsFinal: true, Progress.Done);

        return new(IsFinal: !hasAddress, Progress.NotYet(new Cause.EtcdUnhealthy(), $"{cluster.Id}-etcd: {health.Summary}"));
    }

    public static async Task<bool> HasDataAsync(ClusterScope scope, string master)
    {
        await using var node = await MovedMachines.OpenAsync(scope, master);
        var test = new NodeCommand("test", "-e", EtcdCluster.Infra.DataFolder);
        var result = await node.AskAsync(test, scope.CancellationToken);
        return result.Succeeded;
    }

    public static ConfigurationException Refusal(string cluster, string found, bool mayStartEmpty = true)
    {
        var empty = mayStartEmpty
            ? $" To start without its objects, run `masterplan bootstrap {cluster} --start-empty`."
            : "";
        return new($"Cluster '{cluster}'", "", $"{found} A bootstrap cannot bring back etcd's data. "
            + $"`masterplan recover {cluster}` keeps the newest data that is left. "
            + $"Run `masterplan restore {cluster}` to return to the latest backup.{empty}");
    }

    /// <summary>The launch deletes an instance in the state error.</summary>
    private static async Task<bool> ExistsAsync(ClusterScope scope, string master) =>
        await scope.FindInstanceAsync(master) is { ResourceId: { } id }
        && await scope.Cloud.Instances.FindAsync(Guid.Parse(id), scope.CancellationToken)
            is { IsLeaving: false } instance
        && instance.State != Exoscale.Instances.InstanceState.Error;

    /// <summary>
    /// A restore takes masters out of service that keep their data.
    /// One that does not answer is checked when it starts.
    /// </summary>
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

/// <summary>Unless the verdict is final, a check of all members decides.</summary>
internal sealed record ReplacementVerdict(bool IsFinal, Progress Progress)
{
    public static ReplacementVerdict Open { get; } = new(IsFinal: false, Progress.NotYet("Not all members were checked"));
}
