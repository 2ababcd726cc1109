using Masterplan.Activities.Nodes.Files;
using static Masterplan.Lab.Faults.FaultList;

namespace Masterplan.Lab.Faults;

/// <summary>More imitations of public reports, each after the issue that its comment names.</summary>
internal static class ReportedFaults
{
    private const string OnMaster = "masterplan ssh $CLUSTER $CLUSTER-master-3 -- sudo";
    private const string Pki = NodePaths.InfraEtcdPki;
    private const string InfraEtcdctl = $"/opt/bin/etcdctl --endpoints https://127.0.0.1:2379 --cacert {Pki}/ca.crt "
        + $"--cert {Pki}/healthcheck-client.crt --key {Pki}/healthcheck-client.key";

    private const string Subnet = ". /run/flannel/subnet.env";
    private const string Streams = $"INPUT -i lo -p tcp --dport $(cat {Saved}) -j REJECT";

    public static IReadOnlyList<Fault> All { get; } =
    [
        // kubernetes/kops#4005. The alarm is raised directly, because filling the database would take long.
        new("etcd-no-space", Place.Cluster, "etcd")
        {
            Break = $$"""
                pki={{NodePaths.EtcdPki}}
                {{OnMaster}} curl --fail --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key \
                    --data "'"'{"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 1}'"'" https://127.0.0.1:12379/v3/maintenance/alarm
                """,
            Evidence = "full",
            Undo = "masterplan compact $CLUSTER",
        },

        // traefik/traefik#9049
        new("ingress-class-deleted", Place.Cluster, "objects")
        {
            Break = "kubectl delete ingressclass traefik",
            Undo = "kubectl get ingressclass traefik || masterplan bootstrap $CLUSTER",
        },

        // kubernetes/kubernetes#107583
        new("endpoints-unbound", Place.Cluster, "permission")
        {
            Break = "kubectl delete clusterrolebinding system:controller:endpointslice-controller",
            Undo = "kubectl create clusterrolebinding system:controller:endpointslice-controller "
                + "--clusterrole system:controller:endpointslice-controller --serviceaccount kube-system:endpointslice-controller",
        },

        // kubernetes/kubernetes#21613
        new("bridge-unfiltered", Place.Worker, "sysctl")
        {
            Break = "sysctl -w net.bridge.bridge-nf-call-iptables=0",
            Undo = "sysctl -w net.bridge.bridge-nf-call-iptables=1",
        },

        // cloudfoundry-incubator/kubo-release#228
        new("bridge-address-wrong", Place.Worker, "pod-network")
        {
            Break = $"{Subnet}; ip address del $FLANNEL_SUBNET dev cni0; ip address add 10.244.250.1/24 dev cni0",
            Undo = $"{Subnet}; ip address flush dev cni0; ip address add $FLANNEL_SUBNET broadcast + dev cni0",
        },

        // flannel-io/flannel#1381. Pods keep the old address until their ARP entries expire.
        new("bridge-mac-changed", Place.Worker, "pod-network")
        {
            Break = $"cat /sys/class/net/cni0/address >{Saved}; ip link set cni0 address 02:00:00:00:00:02",
            Undo = $"ip link set cni0 address $(cat {Saved})",
        },

        // flannel-io/flannel#869
        new("vxlan-deleted", Place.Worker, "pod-network")
        {
            Break = "ip link delete flannel.1",
            Undo = "systemctl restart flanneld",
        },

        // flannel-io/flannel#520. The other nodes lose their routes to this one.
        new("lease-deleted", Place.Worker, "pod-network")
        {
            Break = "true",
            Trigger = $$"""
                address=$(kubectl get pods -n masterplan-probe --field-selector spec.nodeName=$CLUSTER-worker-1 \
                    -o 'jsonpath={.items[0].status.podIP}')
                {{OnMaster}} {{InfraEtcdctl}} del /coreos.com/network/subnets/${address%.*}.0-24 | grep -x 1
                """,
            Undo = "systemctl restart flanneld",
        },

        // kubernetes/kubernetes#44662. The kubelet does not reach containerd's server of streams.
        new("exec-broken", Place.Worker, "exec")
        {
            Break = $$"""
                ss -Hltnp | awk '/"containerd"/ { sub(".*:", "", $4); print $4; exit }' >{{Saved}}
                iptables -I {{Streams}}
                """,
            Undo = $"iptables -D {Streams}",
        },

        // kubernetes/kubernetes#72826
        new("dns-service-patched", Place.Cluster, "objects", "dns")
        {
            Break = $$$"""{{{Kubectl}}} patch service kube-dns --patch '{"spec": {"selector": {"version": "other"} } }'""",
            Undo = $$$"""{{{Kubectl}}} patch service kube-dns --patch '{"spec": {"selector": {"version": null} } }'""",
        },

        // SREGym/SREGym#48
        new("names-denied", Place.Cluster, "objects", "dns")
        {
            Break = $$"""
                {{Kubectl}} get configmap coredns --output yaml |
                    sed 's/^\( *\)kubernetes /\1template ANY ANY svc.cluster.local {\n\1    rcode NXDOMAIN\n\1}\n&/' |
                    kubectl replace -f -
                {{UsageFaults.RestartDns}}
                """,
            Undo = $"masterplan bootstrap $CLUSTER; {UsageFaults.RestartDns}",
        },

        // kubernetes/kubernetes#131866. No new Service gets an address.
        new("service-range-gone", Place.Cluster, "condition")
        {
            Break = "kubectl delete servicecidr kubernetes --wait=false",
            Undo = """kubectl patch servicecidr kubernetes --type merge --patch '{"metadata": {"finalizers": null}}'""",
        },
    ];
}
