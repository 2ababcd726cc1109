using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Exoscale.InstanceTypes;
using Masterplan.Operations.Clusters.Autoscaling;
using Masterplan.Operations.Clusters.Autoscaling.Protocol;

namespace Masterplan.Server.Autoscaler;

/// <summary>Describes the next node of a pool, so that a pool can grow from zero.</summary>
internal static class NodeTemplate
{
    /// <summary>The kubelet reserves 200 for itself and the system. The static pods haproxy and kube-proxy request 100 each.</summary>
    private const int ReservedMilliCpus = 400;

    /// <summary>In bytes: the kubelet's reserves of 512 MiB, and the 100 MiB below which it evicts pods.</summary>
    private const long ReservedMemory = 612L << 20;

    /// <summary>The kernel keeps some of the machine's memory, and the operating system and its images some of the disk.</summary>
    private const double UsableMemory = 0.95;
    private const double UsableDisk = 0.8;

    /// <summary>The kubelet's default.</summary>
    private const int Pods = 110;

    public static Node Of(AutoscaledPool pool, InstanceType type)
    {
        var next = new PlannedNode($"{pool.Plan.Name}-{pool.Name}-template", NodeRole.Worker, 0, pool.Name, pool.Spec, null);
        var node = new Node { Metadata = new() { Name = next.Name }, Spec = new(), Status = new() };
        KeyValuePair<string, string>[] labels = [new("kubernetes.io/arch", "amd64"), new("kubernetes.io/os", "linux"),
            new("kubernetes.io/hostname", next.Name)];
        foreach (var (key, value) in labels.Concat(pool.Plan.TopologyLabels).Concat(NodeMarks.LabelsOf(next)))
            node.Metadata.Labels[key] = value;
        // The volume driver adds this label to each node, and its volumes require it.
        if (pool.Plan.Spec.AddOns.Volumes)
            node.Metadata.Labels["topology.csi.exoscale.com/zone"] = pool.Plan.Spec.Zone;
        foreach (var taint in pool.Spec.Taints.Select(NodeTaint.Parse).OfType<NodeTaint>())
            node.Spec.Taints.Add(new Taint { Key = taint.Key, Value = taint.Value, Effect = taint.Effect });
        foreach (var (resource, amount) in Resources(pool.Spec, type))
            node.Status.Capacity[resource] = node.Status.Allocatable[resource] = new() { String = amount };
        node.Status.Conditions.Add(new NodeCondition { Type = "Ready", Status = "True" });
        return node;
    }

    private static IEnumerable<(string Resource, string Amount)> Resources(WorkersSpec spec, InstanceType type)
    {
        yield return ("cpu", $"{(type.Cpus * 1000) - ReservedMilliCpus}m");
        yield return ("memory", $"{(long)(type.Memory * UsableMemory) - ReservedMemory}");
        yield return ("ephemeral-storage", $"{(int)(spec.DiskGib * UsableDisk)}Gi");
        yield return ("pods", $"{Pods}");
        // With the device plugin that every use of GPUs needs.
        if (type.Gpus > 0)
            yield return ("nvidia.com/gpu", $"{type.Gpus}");
    }
}
