using System.ComponentModel;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed record AddOnsSpec
{
    [Description("Cluster DNS.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool CoreDns { get; init; } = true;

    [Description("Resource metrics for kubectl top and autoscaling.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool MetricsServer { get; init; } = true;

    [Description("The ingress controller behind the workers' ports 80 and 443: traefik (Ingress and the Gateway API), "
        + "nginx (F5 NGINX Ingress Controller) or none.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public string Ingress { get; init; } = IngressRules.Traefik;

    [Description("A second controller that runs, but gets no requests from outside: nginx, traefik or none. It prepares a move.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public string StandbyIngress { get; init; } = "none";

    [Description("A managed elastic IP that leads to ports 80 and 443 of the workers, and stays when they are replaced.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool IngressElasticIp { get; init; }

    [Description("Persistent volumes on Exoscale's block storage, and their snapshots. Masterplan's own API key must be allowed to manage "
        + "IAM roles and API keys.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    [ForHostAdmins("the driver's key reaches all volumes of the account's zone", Except = false)]
    public bool Volumes { get; init; } = true;

    [Description("Network policies are enforced, by kube-network-policies. Without it, they have no effect. Cilium always enforces "
        + "them itself.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool NetworkPolicies { get; init; } = true;

    [Description("Services of type LoadBalancer get a managed elastic IP each, while Masterplan's server runs.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool LoadBalancers { get; init; } = true;

    [Description("An idle pod on every node, from which Masterplan tests the pod network, Services and DNS.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public bool TrafficProbe { get; init; } = true;

    [Description("Host and port at which pods reach Masterplan's server, as in masterplan.example.org:8443. It installs cluster-autoscaler "
        + "for the pools that have limits (autoscale).")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.Operator)]
    public string Autoscaler { get; init; } = "";
}

/// <summary>Images are fields of the spec, so that each cluster keeps its own when a release has newer ones.</summary>
internal sealed record ImagesSpec
{
    [Description("The sandbox container of every pod.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Pause { get; init; } = Pins.Pause;

    [Description("The proxy on each worker, in front of the API servers and the ingress controller.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Haproxy { get; init; } = Pins.Haproxy;

    [Description("CoreDNS.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string CoreDns { get; init; } = Pins.CoreDns;

    [Description("metrics-server.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string MetricsServer { get; init; } = Pins.MetricsServer;

    [Description("The ingress controller Traefik.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Traefik { get; init; } = Pins.Traefik;

    [Description("The ingress controller NGINX.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Ingress { get; init; } = Pins.Nginx;

    [Description("kube-network-policies.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string NetworkPolicies { get; init; } = Pins.NetworkPolicies;

    [Description("Cilium's agent.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Cilium { get; init; } = Pins.Cilium;

    [Description("Cilium's operator.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string CiliumOperator { get; init; } = Pins.CiliumOperator;

    [Description("cluster-autoscaler.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string Autoscaler { get; init; } = Pins.Autoscaler;

    [Description("Exoscale's CSI driver.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeDriver { get; init; } = Pins.VolumeDriver;

    [Description("The sidecar csi-provisioner.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeProvisioner { get; init; } = Pins.VolumeProvisioner;

    [Description("The sidecar csi-attacher.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeAttacher { get; init; } = Pins.VolumeAttacher;

    [Description("The sidecar csi-snapshotter.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeSnapshotter { get; init; } = Pins.VolumeSnapshotter;

    [Description("The snapshot controller.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeSnapshotController { get; init; } = Pins.VolumeSnapshotController;

    [Description("The sidecar csi-resizer.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeResizer { get; init; } = Pins.VolumeResizer;

    [Description("The liveness probe of the driver's controller.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeControllerProbe { get; init; } = Pins.VolumeControllerProbe;

    [Description("The sidecar csi-node-driver-registrar.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeRegistrar { get; init; } = Pins.VolumeRegistrar;

    [Description("The liveness probe of the driver on each node.")]
    [OnChange(ChangeEffect.Reconfigures, ChangedBy.AdminUnlessDefault)]
    public string VolumeNodeProbe { get; init; } = Pins.VolumeNodeProbe;
}
