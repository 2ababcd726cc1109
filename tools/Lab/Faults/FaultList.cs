namespace Masterplan.Lab.Faults;

/// <summary>No fault may change a setting that nodes share with the machine, such as the size of the conntrack table.</summary>
internal static class FaultList
{
    private const string Manifests = "/etc/kubernetes/manifests";
    private const string KubeletCertificate = "/etc/kubernetes/pki/kubelet.crt";
    public const string Saved = "/var/tmp/lab-fault";
    public const string Kubectl = "kubectl --namespace kube-system";
    public const string ReplaceDnsPods = $"{Kubectl} delete pods --selector k8s-app=kube-dns";
    private const string Corefile = $"{Kubectl} get configmap coredns --output yaml";

    public static IReadOnlyList<Fault> All { get; } =
    [
        new("flanneld-stopped", Place.Worker, "flanneld")
        {
            Break = "systemctl stop flanneld; ip link delete flannel.1",
            Undo = "systemctl start flanneld",
        },
        Rule("vxlan-dropped", Place.Worker, "-s $PEERS -p udp --dport 8472 -j DROP", "pod-network"),
        new("small-mtu", Place.Worker, "mtu")
        {
            Break = "ip link set eth0 mtu 1300",
            Undo = "ip link set eth0 mtu 1500",
        },
        new("no-forwarding", Place.Worker, "sysctl")
        {
            Break = "sysctl -w net.ipv4.ip_forward=0",
            Undo = "sysctl -w net.ipv4.ip_forward=1",
        },
        new("kube-proxy-removed", Place.Worker, "kube-proxy")
        {
            // The node's nft 1.0 crashes on a table that a newer nft has written.
            Break = $"""
                kill -STOP {ProcessOf("kube-proxy")}
                crictl exec $(crictl ps --quiet --name kube-proxy) nft delete table ip kube-proxy
                {RemovePod("kube-proxy")}
                """,
            Undo = $"mv {Saved} {Manifests}/kube-proxy.yaml",
        },
        new("coredns-scaled-down", Place.Cluster, "coredns")
        {
            Break = $"{Kubectl} scale deployment coredns --replicas 0",
            Undo = $"{Kubectl} scale deployment coredns --current-replicas 0 --replicas 2",
        },
        new("corefile-typo", Place.Cluster, "coredns", "dns", "objects")
        {
            Break = $"{Corefile} | sed 's/  kubernetes /&typo-/' | kubectl replace -f -; {ReplaceDnsPods}",
            Undo = $"{Corefile} | sed 's/kubernetes typo-/kubernetes /' | kubectl replace -f -; {ReplaceDnsPods}",
        },
        Objects("api-service-dead", "api-service",
            """
            apiVersion: apiregistration.k8s.io/v1
            kind: APIService
            metadata: {name: v1.fault.example.org}
            spec:
              group: fault.example.org
              version: v1
              groupPriorityMinimum: 100
              versionPriority: 100
              service: {namespace: default, name: lab-fault}
            """),
        new("containerd-frozen", Place.Worker, "containerd")
        {
            Break = "systemctl kill --kill-who=main --signal=STOP containerd",
            Undo = "systemctl kill --kill-who=main --signal=CONT containerd",
        },
        new("haproxy-removed", Place.Worker, "haproxy")
        {
            Break = RemovePod("haproxy"),
            Undo = $"mv {Saved} {Manifests}/haproxy.yaml",
        },
        new("kubelet-certificate", Place.Worker, "kubelet")
        {
            Break = $"cp -p {KubeletCertificate} {Saved}; truncate --size 100 {KubeletCertificate}; systemctl restart kubelet",
            Undo = $"openssl x509 -in {KubeletCertificate} || mv {Saved} {KubeletCertificate}",
        },
        new("infra-etcd-stopped", Place.TwoMasters, "etcd", "infra-etcd")
        {
            Break = "systemctl stop infra-etcd",
            Undo = "systemctl start --no-block infra-etcd",
        },
        new("etcd-frozen", Place.Master, "etcd", "kubernetes-etcd")
        {
            Break = $"kill -STOP {ProcessOf("kubernetes-etcd")}",
            Undo = $"kill -CONT {ProcessOf("kubernetes-etcd")}",
        },
        Rule("master-cut-off", Place.Master, "-s $PEERS -j DROP", "node-network"),

        // A node's disk is the machine's, so a tmpfs is filled instead. The kubelet refuses one below its eviction threshold.
        new("disk-full", Place.Worker, "disk")
        {
            Break = $"""
                systemctl stop kubelet
                tar -cf {Saved} -C /var/lib/kubelet config.yaml config.json
                mount -t tmpfs -o size=1100m lab-fault /var/lib/kubelet
                tar -xf {Saved} -C /var/lib/kubelet
                fallocate --length 1099m /var/lib/kubelet/filler
                systemctl start kubelet
                """,
            Undo = "systemctl stop kubelet; umount --lazy /var/lib/kubelet; systemctl start kubelet",
        },

        // The rest imitate published outages of other clusters.
        new("routes-lost", Place.Worker, "flanneld", "pod-network")
        {
            Break = "ip route flush dev flannel.1",
            Undo = "systemctl restart flanneld",
        },

        // kube-proxy stays ready, but its nft changes nothing.
        new("stale-service-rules", Place.Worker, "kube-proxy")
        {
            Break = $"""
                nft=$(find /proc/{ProcessOf("kube-proxy")}/root/usr -name nft -type f)
                printf '#!/bin/sh\nwhile read -r line; do :; done\n' >"$nft"
                """,
            Trigger = $"{ReplaceDnsPods}; {Kubectl} rollout status deployment coredns",
            Undo = "crictl stop $(crictl ps --quiet --name kube-proxy)",
        },
        new("cni-plugin-missing", Place.Worker, "cni")
        {
            Break = $"mv /opt/cni/bin/bridge {Saved}",
            Undo = $"mv {Saved} /opt/cni/bin/bridge",
        },
        new("pod-addresses-used-up", Place.Worker, "cni")
        {
            Break = """
                . /run/flannel/subnet.env
                mkdir -p /var/lib/cni/networks/cbr0
                cd /var/lib/cni/networks/cbr0
                for address in $(seq -f "${FLANNEL_SUBNET%.*}.%g" 2 254); do
                    [ -e $address ] || printf 'lab-fault\r\neth0' >$address
                done
                """,
            Undo = "grep -rl lab-fault /var/lib/cni/networks | xargs -r rm",
        },
        Objects("pods-refused", "admission",
            """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicy
            metadata: {name: lab-fault}
            spec:
              matchConstraints:
                resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
              validations: [{expression: "false"}]
            ---
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicyBinding
            metadata: {name: lab-fault}
            spec: {policyName: lab-fault, validationActions: [Deny]}
            """),
        Objects("webhook-dead", "webhook",
            Webhook("""apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]""")),

        // The controller stays ready, because its probe does not use the node's address.
        Rule("ingress-port-dead", Place.Worker, "! -d 127.0.0.1 -p tcp --dport 30080 -j DROP", "ingress"),
        new("coredns-out-of-memory", Place.Cluster, "coredns")
        {
            Break = $"""
                {Kubectl} set resources deployment coredns --requests memory=6Mi --limits memory=6Mi
                {Kubectl} delete replicasets --selector k8s-app=kube-dns --cascade=foreground
                """,
            Undo = $"{Kubectl} set resources deployment coredns --requests memory=70Mi --limits memory=170Mi",
        },

        // Without a conntrack entry, the address of a Service is not translated.
        Rule("dns-not-tracked", Place.Worker, "-i cni0 -p udp --dport 53 -j CT --notrack", "conntrack", "dns"),
        new("kubelet-stopped", Place.Worker, "kubelet")
        {
            Break = "systemctl stop kubelet",
            Undo = "systemctl start kubelet",
        },
        .. DriftFaults.All,
        .. WorkloadFaults.All,
        .. OutageFaults.All,
        .. UsageFaults.All,
        .. PodFaults.All,
        .. ReportedFaults.All,
        .. ModelFaults.All,
    ];

    /// <summary>A node's network namespace outlives a reboot, so a unit removes the rule at shutdown.</summary>
    public static Fault Rule(string name, Place place, string rule, params string[] parts) => new(name, place, parts)
    {
        Break = $"""
            systemd-run --unit lab-fault --remain-after-exit --property "ExecStop=-/usr/sbin/iptables -t raw -D PREROUTING {rule}" true
            iptables -t raw -I PREROUTING {rule}
            """,
        Undo = "systemctl stop lab-fault",
    };

    public static Fault Objects(string name, string part, string manifest) => new(name, Place.Cluster, part)
    {
        Break = $"kubectl create -f - <<'END'\n{manifest}\nEND",
        Undo = $"kubectl delete -f - <<'END'\n{manifest}\nEND",
    };

    private static string RemovePod(string name) =>
        $"mv {Manifests}/{name}.yaml {Saved}; while crictl ps --quiet --name {name} | grep -q .; do sleep 1; done";

    private static string ProcessOf(string container) =>
        "$(crictl inspect --output go-template --template '{{.info.pid}}' " + $"$(crictl ps --quiet --name {container}))";

    /// <summary>A webhook that fails closed. By default, its Service does not exist.</summary>
    public static string Webhook(string rule, string backend = "{service: {namespace: default, name: lab-fault}}") => $$"""
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: lab-fault}
        webhooks:
        - name: fault.example.org
          failurePolicy: Fail
          sideEffects: None
          admissionReviewVersions: [v1]
          clientConfig: {{backend}}
          rules: [{ {{rule}} }]
        """;
}
