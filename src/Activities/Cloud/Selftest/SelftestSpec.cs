using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Cloud.Selftest;

/// <summary>The cluster of a self-test. It begins with two instances, and never has more than four.</summary>
internal static class SelftestSpec
{
    public const string Namespace = WorkflowIds.Selftest;

    /// <summary>
    /// Takes from a user's spec only where the cluster is, who may reach it, and which software it gets.
    /// Networks, buckets, workloads and triggers belong to other clusters.
    /// </summary>
    public static ClusterSpec Of(string name, ClusterSpec given)
    {
        var usual = new ClusterSpec();
        var ingress = given.AddOns.Ingress == IngressRules.None ? IngressRules.Traefik : given.AddOns.Ingress;
        return usual with
        {
            Name = name,
            Zone = given.Zone,
            Masters = usual.Masters with { Count = 1, InstanceType = "standard.medium", DiskGib = 30 },
            Workers = usual.Workers with { Count = 1, InstanceType = "standard.small", DiskGib = 20 },
            Kubernetes = usual.Kubernetes with { Version = given.Kubernetes.Version },
            Etcd = given.Etcd,
            Network = given.Network with { Private = "" },
            OperatingSystem = given.OperatingSystem,
            Artifacts = given.Artifacts,
            Images = given.Images,
            Access = usual.Access with { OperatorCidrs = given.Access.OperatorCidrs },
            AddOns = usual.AddOns with
            {
                Ingress = ingress,
                IngressElasticIp = true,
                LoadBalancers = false,
                MetricsServer = given.AddOns.MetricsServer,
                NetworkPolicies = given.AddOns.NetworkPolicies,
                Volumes = given.AddOns.Volumes,
            },
            Backup = usual.Backup with { Volumes = given.AddOns.Volumes ? [new() { Namespace = Namespace }] : [] },

            // A server's repairs would hide a fault, or get in the way of a stage.
            Repair = usual.Repair with { Enabled = false },
        };
    }

    /// <summary>Its largest form. A master can be replaced only if there are three.</summary>
    public static ClusterSpec WithThreeMasters(this ClusterSpec spec) =>
        spec with { Masters = spec.Masters with { Count = 3 } };

    public static ClusterSpec At(this ClusterSpec spec, string version) =>
        spec with { Kubernetes = spec.Kubernetes with { Version = version } };
}
