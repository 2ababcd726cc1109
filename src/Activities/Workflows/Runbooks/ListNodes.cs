using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Runbooks;

[Activity("Masterplan", "Actions",
    "Selects nodes by role, pool, label, name or age. It also reports their versions, and when their certificates expire.",
    DisplayName = "List nodes")]
public sealed class ListNodes : NodeSelection, IPreviewed
{
    [Output(DisplayName = "Nodes", Description = "The nodes' names.")]
    public Output<List<string>> Nodes { get; set; } = default!;

    [Output(DisplayName = "Count", Description = "The number of nodes.")]
    public Output<int> Count { get; set; } = default!;

    [Output(DisplayName = "First", Description = "The first node's name; empty when there is none.")]
    public Output<string> First { get; set; } = default!;

    [Output(DisplayName = "Details",
        Description = "For each node: name, role, pool, version, publicAddress, privateAddress, instanceId, "
            + "certificatesExpireAt and certificateDaysLeft.")]
    public Output<object> Details { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var nodes = await SelectAsync(scope);
        var names = nodes.ConvertAll(node => node.Name);
        scope.Context.Set(Nodes, names);
        scope.Context.Set(Count, names.Count);
        scope.Context.Set(First, names.FirstOrDefault(""));
        scope.Context.Set(Details, (object)await DescribeAsync(scope, nodes));
        return Progress.Done;
    }

    /// <summary>From Masterplan's records, so a node that is down is listed too. A node's first certificate to expire counts.</summary>
    private static async Task<List<Dictionary<string, object?>>> DescribeAsync(ClusterScope scope, List<PlannedNode> nodes)
    {
        var rows = (await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken)).ToDictionary(row => row.Name);
        var certificates = scope.Service<CertificateInventory>().List(scope.Plan).ToLookup(held => held.Holder);
        var machines = (await scope.HeldAsync()).Where(entry => entry.Kind == ResourceKinds.Instance).ToDictionary(entry => entry.Name);
        return nodes.ConvertAll(node =>
        {
            var machine = machines.GetValueOrDefault(node.Name);
            var first = certificates[node.Name].MinBy(held => held.NotAfter);
            return new Dictionary<string, object?>
            {
                ["name"] = node.Name,
                ["role"] = ClusterPlan.Word(node.Role),
                ["pool"] = node.PoolName,
                ["version"] = rows[node.Name].Version,
                ["publicAddress"] = machine?.Address,
                ["privateAddress"] = machine?.PrivateAddress,
                ["instanceId"] = machine?.ResourceId,
                ["certificatesExpireAt"] = first?.NotAfter.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture),
                ["certificateDaysLeft"] = first?.Left.Days,
            };
        });
    }
}
