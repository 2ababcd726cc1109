using Masterplan.Activities.Clusters.Bootstrap;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Server.Elsa.Descriptors;

/// <summary>The lists of clusters, pools and operations.</summary>
internal sealed class LiveChoices(IReadOnlyList<ClusterRow> clusters)
{
    /// <summary>A step starts an operation with an operator's permissions.</summary>
    public static IEnumerable<Operation> Operations =>
        Operation.All.Where(operation => !operation.NeedsAdmin).OrderBy(operation => operation.Id, StringComparer.Ordinal);

    public static IEnumerable<string> PoolsOf(ClusterRow cluster)
    {
        var pools = cluster.ReadSpec().LastKnown?.Pools() ?? [];
        return pools.Where(pool => pool.Path != "masters").Select(pool => pool.Name);
    }

    /// <summary>The name of the input's list, or null. The plan of a cluster takes new names.</summary>
    public static string? ListOf(ActivityDescriptor step, InputDescriptor input) => input.Name switch
    {
        _ when !step.ClrType.IsAssignableTo(typeof(NamedClusterActivity)) || step.ClrType == typeof(PlanCluster) => null,
        "Cluster" => "clusters",
        "Pool" => "pools",
        "Operation" => "operations",
        _ => null,
    };

    /// <summary>The designer asks for live choices again when the activity is selected.</summary>
    public JsonObject Describe(ActivityDescriptor descriptor)
    {
        var model = ActivityModel.Of(descriptor);
        foreach (var (input, described) in descriptor.Inputs.Zip(model["inputs"]!.AsArray()))
        {
            if (ListOf(descriptor, input) is null)
                continue;
            var choices = Specification(descriptor, input);
            choices["Refresh"] = true;
            (described!["uiHint"], described["uiSpecifications"]) = (InputUIHints.DropDown, choices);
        }

        return model;
    }

    public JsonObject Specification(ActivityDescriptor descriptor, InputDescriptor input) => ListOf(descriptor, input) switch
    {
        "clusters" => InputEditors.DropDown(clusters.Select(cluster => cluster.Name)),
        "pools" => InputEditors.DropDown(clusters.SelectMany(PoolsOf).Distinct()),
        "operations" => InputEditors.DropDown(Operations.Select(operation => operation.Id)),
        _ => InputEditors.Specification(input),
    };
}
