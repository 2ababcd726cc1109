using k8s.Models;

namespace Masterplan.Activities.AddOns;

internal static class Spreading
{
    /// <summary>The newest pod of the fullest node, if that node has several and a worker has none.</summary>
    public static V1Pod? Crowded(IReadOnlyList<V1Pod> pods, IReadOnlyList<string> workers)
    {
        var byNode = pods.Where(pod => pod.Spec?.NodeName is not null).ToLookup(pod => pod.Spec.NodeName);
        var fullest = byNode.MaxBy(together => together.Count());
        if (fullest is null || fullest.Count() < 2 || workers.All(byNode.Contains))
            return null;
        return fullest.OrderBy(pod => pod.Metadata.CreationTimestamp).Last();
    }
}
