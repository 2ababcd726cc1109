using static Masterplan.Lab.Faults.FaultList;

namespace Masterplan.Lab.Faults;

/// <summary>Programs cannot start or work, although their files are in order.</summary>
internal static class WorkloadFaults
{
    private const string Workers = "nodes --selector node-role.kubernetes.io/worker";
    private const string Lease = "lease kube-controller-manager";
    private const string EtcdData = "/var/lib/etcd";
    private const string ProcessLimit = "$(find /sys/fs/cgroup -path '*/kubepods.slice/pids.max')";
    public const string Nft = "crictl exec $(crictl ps --quiet --name kube-proxy) nft";

    public static IReadOnlyList<Fault> All { get; } =
    [
        new("lease-of-nobody", Place.Cluster, "leader")
        {
            Break = $$"""
                {{Kubectl}} patch {{Lease}} --patch 'spec: {holderIdentity: nobody, leaseDurationSeconds: 86400}'
                """,
            Undo = $"{Kubectl} delete {Lease}",
        },
        new("workers-tainted", Place.Cluster, "room")
        {
            Break = $"kubectl taint {Workers} lab-fault:NoSchedule",
            Evidence = "lab-fault",
            Undo = $"kubectl taint {Workers} lab-fault-",
        },
        new("no-inodes", Place.Worker, "disk")
        {
            Break = "mount -t tmpfs -o nr_inodes=1 lab-fault /var/log/pods",
            Evidence = "inodes",
            Undo = "umount --lazy /var/log/pods",
        },
        new("etcd-read-only", Place.Master, "disk")
        {
            Break = $"""
                mount --bind -o ro {EtcdData} {EtcdData}
                crictl stop $(crictl ps --quiet --name kubernetes-etcd)
                """,
            Evidence = EtcdData,
            Undo = $"umount --lazy {EtcdData}",
        },
        new("process-limit", Place.Worker, "processes")
        {
            Break = $"cat {ProcessLimit} >{Saved}; echo 20 >{ProcessLimit}",
            Undo = $"cat {Saved} >{ProcessLimit}",
        },

        // No probe uses this port of CoreDNS. A restart of kube-proxy does not fill the chain.
        new("endpoint-chain-empty", Place.Worker, "kube-proxy")
        {
            Break = $"""
                chain=$({Nft} list chains ip | grep -o 'endpoint-[^ ]*/kube-dns/tcp/dns[^ ]*' | tail -n 1)
                {Nft} flush chain ip kube-proxy $chain
                echo $chain >{Saved}
                """,
            Evidence = "kube-system/kube-dns",
            Undo = $"""
                {Nft} list chain ip kube-proxy $(cat {Saved}) | grep dnat && exit
                {Nft} delete table ip kube-proxy
                pkill -KILL -x kube-proxy
                """,
        },
    ];
}
