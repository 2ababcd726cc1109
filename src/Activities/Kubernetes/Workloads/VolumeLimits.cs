using k8s.Models;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>A volume that a CSI driver attaches to the node of its pod.</summary>
internal sealed record Attachment(string Driver, string Namespace, string Claim);

/// <summary>How many volumes of each CSI driver a node takes.</summary>
internal sealed class VolumeLimits(IReadOnlyList<JsonObject> csiNodes)
{
    private readonly ILookup<string, (string Node, int Count)> _byDriver = (
        from node in csiNodes
        from driver in node.Fields("spec.drivers")
        let count = driver.Integer("allocatable.count")
        where count is not null
        select (Driver: driver.String("name"), Limit: (Workload.NameOf(node), count.Value)))
        .ToLookup(one => one.Driver, one => one.Limit);

    /// <summary>Pods that share a claim need one attachment.</summary>
    public bool AreExceeded(V1Node node, List<Attachment> wanted, List<Attachment> attached)
    {
        var added = wanted.Except(attached).ToList();
        return added.Select(one => one.Driver)
            .Distinct()
            .Any(driver => attached.Union(added).Count(one => one.Driver == driver) > LimitOf(node, driver));
    }

    /// <summary>A future node has no CSINode yet, and gets the highest limit of the present ones. Null means no limit.</summary>
    private int? LimitOf(V1Node node, string driver)
    {
        var limits = _byDriver[driver];
        var own = limits.Where(limit => limit.Node == node.Name());
        return own.Max(limit => (int?)limit.Count) ?? limits.Max(limit => (int?)limit.Count);
    }
}
