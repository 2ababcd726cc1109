using System.ComponentModel;

namespace Masterplan.Activities.Clusters.Specs;

internal record NodePoolSpec
{
    [Description("How many nodes.")]
    [OnChange(ChangeEffect.AddsNodes, ChangedBy.Operator)]
    public int Count { get; init; }

    [Description("Exoscale instance type as family.size; a bare size is of the standard family.")]
    [OnChange(ChangeEffect.ReplacesNodes, ChangedBy.Operator)]
    public string InstanceType { get; init; } = "";

    [Description("Root disk in GiB, 10 to 51200.")]
    [OnChange(ChangeEffect.ReplacesNodes, ChangedBy.Operator)]
    public int DiskGib { get; init; }

    [Description("Labels of the Kubernetes nodes.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    [Description("Taints of the Kubernetes nodes, as in gpu=true:NoSchedule.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public IReadOnlyList<string> Taints { get; init; } = [];

    [Description("Whether Exoscale places the nodes on different hosts. It cannot be changed for existing nodes.")]
    [OnChange(ChangeEffect.FixedForExistingNodes, ChangedBy.Operator)]
    public bool AntiAffinity { get; init; } = true;

    [Description("Existing private networks of Exoscale, in the cluster's zone, to which the nodes are attached.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    [ForHostAdmins("other machines are in those networks")]
    public IReadOnlyList<string> PrivateNetworks { get; init; } = [];

    [Description("Whether the memory that is reserved for the kubelet grows with the instance's size. Otherwise it is 256 MiB.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool ReserveBySize { get; init; } = true;

    [Description("Fields of the KubeletConfiguration, as in maxPods: 200. They are merged over Masterplan's.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public SpecTree Kubelet { get; init; } = SpecTree.Empty;

    [Description("Kernel parameters, as in vm.max_map_count: 262144.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    [Setting]
    public IReadOnlyDictionary<string, string> Sysctls { get; init; } = new Dictionary<string, string>();

    [Description("Kernel modules to load, as in iscsi_tcp.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<string> KernelModules { get; init; } = [];

    [Description("Files to write to the nodes.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Admin)]
    public IReadOnlyList<FileSpec> Files { get; init; } = [];

    [Description("Whether drains of these nodes may add replicas. It needs maintenance.extraReplicas too.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public bool ExtraReplicas { get; init; } = true;

    public string FullInstanceType() => InstanceType.Contains('.') ? InstanceType : $"standard.{InstanceType}";
}

internal record WorkersSpec : NodePoolSpec
{
    [Description("Worker numbers to leave unused. `worker-remove --node` adds those of the workers that it removes.")]
    [OnChange(ChangeEffect.AddsNodes, ChangedBy.Operator)]
    public IReadOnlyList<int> Skip { get; init; } = [];

    [Description("Whether the workers have public addresses. Without them, they need network.private and a way to the internet there.")]
    [OnChange(ChangeEffect.ReplacesNodes, ChangedBy.Operator)]
    public bool PublicAddress { get; init; } = true;

    [Description("The limits within which cluster-autoscaler adds and removes workers. They need addOns.autoscaler.")]
    public AutoscaleSpec Autoscale { get; init; } = new();

    internal long LargestSize() => Math.Max(Count, Autoscale.Max);
}

internal sealed record AutoscaleSpec
{
    [Description("The lowest number of workers.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int Min { get; init; }

    [Description("The highest number of workers. 0 switches autoscaling off for the pool.")]
    [OnChange(ChangeEffect.NextUse, ChangedBy.Operator)]
    public int Max { get; init; }

    public bool IsOn() => Max > 0;
}

internal sealed record WorkerPoolSpec : WorkersSpec
{
    public WorkerPoolSpec() => (Count, InstanceType, DiskGib) = (1, "standard.large", 100);

    [Description("The pool's name: lower-case letters and digits, at most 20.")]
    [OnChange(ChangeEffect.FixedForExistingNodes, ChangedBy.Operator)]
    public string Name { get; init; } = "";
}
