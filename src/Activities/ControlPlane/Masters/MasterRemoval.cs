using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.ControlPlane.Masters;

/// <summary>The masters with the highest numbers leave.</summary>
internal sealed record MasterRemoval(IReadOnlyList<string> Staying, IReadOnlyList<string> Leaving)
{
    public static MasterRemoval Of(ClusterPlan plan, int? masters)
    {
        var names = plan.Masters.Select(master => master.Name).ToList();
        var fault = masters switch
        {
            null => "It is missing or not a whole number. Enter the number of masters that stay: 1 or 3.",
            _ when masters > names.Count => $"The cluster has {names.Count}, and this command only removes. "
                + $"To add masters, raise masters.count and run `masterplan bootstrap {plan.Name} --spec FILE`.",
            not (1 or 3) => $"{masters} masters cannot stay. Use 1 or 3, because etcd needs an odd number for its majority.",
            _ => null,
        };

        if (fault is not null)
            throw new ConfigurationException($"The masters of cluster '{plan.Name}'", "masters", fault);

        return new(names[..masters!.Value], names[masters.Value..]);
    }
}
