using static Masterplan.Lab.Faults.FaultList;

namespace Masterplan.Lab.Faults;

/// <summary>Imitations of faults that people have reported from other clusters.</summary>
internal static class OutageFaults
{
    private const string Images = "ctr --namespace k8s.io images";
    private const string OtherCni = "/etc/cni/net.d/05-lab-fault.conflist";

    public static IReadOnlyList<Fault> All { get; } =
    [
        // kubernetes/kubernetes#40182
        new("forward-dropped", Place.Worker, "pod-network")
        {
            Break = "iptables -I FORWARD -j DROP",
            Undo = "iptables -D FORWARD -j DROP",
        },

        // canonical/microk8s#2645
        new("runc-missing", Place.Worker, "containerd", "start")
        {
            Break = $"command -v runc >{Saved}; mount --bind /dev/null $(cat {Saved})",
            Undo = $"umount $(cat {Saved})",
        },

        // bottlerocket-os/bottlerocket#3745. The lab has no registry that could bring the image back.
        new("pause-image-lost", Place.Worker, "containerd", "start")
        {
            Break = $"""
                {Images} list --quiet | grep /pause >{Saved}
                {Images} export --local {Saved}.tar $(cat {Saved})
                crictl rmi $(head -n 1 {Saved})
                """,
            Undo = $"{Images} import --local {Saved}.tar",
        },

        // k3s-io/k3s#14594. The endpoint is a worker, where no API server listens.
        new("api-endpoint-stale", Place.Cluster, "endpoints")
        {
            Break = """
                kubectl create -f - <<END
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: {name: lab-fault, labels: {kubernetes.io/service-name: kubernetes}}
                addressType: IPv4
                ports: [{name: https, port: 6444}]
                endpoints:
                - addresses: [$(kubectl get node $CLUSTER-worker-1 -o 'jsonpath={.status.addresses[0].address}')]
                END
                """,
            Undo = "kubectl delete endpointslice lab-fault",
        },
        new("second-cni", Place.Worker, "cni")
        {
            Break = $$"""echo '{"cniVersion": "1.0.0", "name": "other", "plugins": [{"type": "calico"}]}' >{{OtherCni}}""",
            Undo = $"rm {OtherCni}",
        },
        new("quota-blocks-pods", Place.Cluster, "admission", "creation")
        {
            Break = """
                for space in $(kubectl get namespaces -o 'jsonpath={.items[*].metadata.name}'); do
                    kubectl --namespace $space create quota lab-fault --hard pods=0
                done
                """,
            Undo = "kubectl delete quota --all-namespaces --field-selector metadata.name=lab-fault",
        },
        Objects("priority-preempts", "capacity",
            """
            apiVersion: scheduling.k8s.io/v1
            kind: PriorityClass
            metadata: {name: lab-fault}
            value: 1000000
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: lab-fault}
            spec:
              replicas: 12
              selector: {matchLabels: {app: lab-fault}}
              template:
                metadata: {labels: {app: lab-fault}}
                spec:
                  priorityClassName: lab-fault
                  containers: [{name: pause, image: "PAUSE", resources: {requests: {cpu: 500m}}}]
            """.Replace("PAUSE", Activities.Nodes.Files.Images.Pause, StringComparison.Ordinal)),
        Rule("kubelet-port-closed", Place.Worker, "-i eth0 -p tcp --dport 10250 -j DROP", "log", "node-network"),
        Objects("webhook-blocks-nodes", "webhook",
            Webhook("""apiGroups: ["*"], apiVersions: [v1], operations: [UPDATE], resources: [nodes, leases]""")),

        // The packets of pods leave the node with their own addresses.
        new("masquerade-lost", Place.Worker, "outbound", "api")
        {
            Break = ". /run/flannel/subnet.env; iptables -t nat -I POSTROUTING -s $FLANNEL_SUBNET -o eth0 -j ACCEPT",
            Undo = ". /run/flannel/subnet.env; iptables -t nat -D POSTROUTING -s $FLANNEL_SUBNET -o eth0 -j ACCEPT",
        },
    ];
}
