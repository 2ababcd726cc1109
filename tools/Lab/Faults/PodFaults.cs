using Masterplan.Activities.Nodes.Files;
using static Masterplan.Lab.Faults.FaultList;

namespace Masterplan.Lab.Faults;

/// <summary>Reported faults that hit single pods, addresses or ports. Most of them spare the probe's own pods.</summary>
internal static class PodFaults
{
    private const string Addresses = "/var/lib/cni/networks/cbr0";

    /// <summary>Sets $own and $other to the addresses of CoreDNS on this node and on another one.</summary>
    private const string FindDns = $$"""
        . /run/flannel/subnet.env
        servers=$({{WorkloadFaults.Nft}} list chains ip | grep -o 'kube-dns/udp/dns__[0-9.]*' | sed 's/.*__//')
        own=$(echo "$servers" | grep -F "${FLANNEL_SUBNET%.*}." | head -n 1)
        other=$(echo "$servers" | grep -vF "${FLANNEL_SUBNET%.*}." | head -n 1)
        """;

    public static IReadOnlyList<Fault> All { get; } =
    [
        // rancher/rke2#11170
        new("blackhole-route", Place.Worker, "pod-network")
        {
            Break = $"{FindDns}\necho $other >{Saved}; ip route add blackhole $other/32",
            Evidence = "route",
            Undo = $"ip route del blackhole $(cat {Saved})/32",
        },

        // openshift/origin#13236. The next pod gets the address of CoreDNS.
        new("address-shared", Place.Worker, "address")
        {
            Break = $$"""
                {{FindDns}}
                cp -a {{Addresses}} {{Saved}}.addresses
                rm {{Addresses}}/$own
                printf %s "${own%.*}.$((${own##*.} - 1))" >{{Addresses}}/last_reserved_ip.0
                """,
            Trigger = StartPod(""),
            CleanUp = DeletePod,
            Undo = $"cp -a {Saved}.addresses/. {Addresses}; rm -r {Saved}.addresses; ip neighbour flush dev cni0",
        },

        // kubernetes/kubernetes#65976
        new("host-port-taken", Place.Worker, "host-port")
        {
            Break = "true",
            Trigger = StartPod(", ports: [{containerPort: 8080, hostPort: 80}]"),
            Evidence = "lab-fault",
            CleanUp = DeletePod,
            Undo = "true",
        },
        new("no-source-ports", Place.Worker, "source-ports")
        {
            Break = "sysctl -w net.ipv4.ip_local_reserved_ports=32768-60999",
            Undo = "echo >/proc/sys/net/ipv4/ip_local_reserved_ports",
        },

        // aws/amazon-vpc-cni-k8s#3628
        new("stale-neighbour", Place.Worker, "pod-network")
        {
            Break = $"{FindDns}\necho $own >{Saved}; ip neighbour replace $own lladdr 02:00:00:00:00:01 dev cni0 nud permanent",
            Undo = $"ip neighbour delete $(cat {Saved}) dev cni0",
        },
    ];

    private static string DeletePod => $"{Kubectl} delete pod lab-fault";

    private static string StartPod(string fields) => $$"""
        {{Kubectl}} create -f - <<END
        apiVersion: v1
        kind: Pod
        metadata: {name: lab-fault}
        spec:
          nodeName: $({{Kubectl}} get nodes --selector node-role.kubernetes.io/worker -o 'jsonpath={.items[0].metadata.name}')
          containers: [{name: pause, image: "{{Images.Pause}}"{{fields}} }]
        END
        {{Kubectl}} wait --timeout 90s --for condition=Ready pod/lab-fault
        """;
}
