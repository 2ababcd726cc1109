using static Masterplan.Lab.Faults.FaultList;

namespace Masterplan.Lab.Faults;

/// <summary>Faults that leave every pod ready and the network sound, so that only users notice them.</summary>
internal static class UsageFaults
{
    private const string Resolvers = "/run/systemd/resolve/resolv.conf";

    /// <summary>CoreDNS has ready endpoints at this port, but speaks no TLS there.</summary>
    private const string WrongBackend = "{service: {namespace: kube-system, name: kube-dns, port: 53}}";

    private const string Definition = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: widgets.fault.example.org}
        spec:
          group: fault.example.org
          scope: Namespaced
          names: {plural: widgets, kind: Widget}
          versions:
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
          - {name: v2, served: true, storage: false, schema: {openAPIV3Schema: {type: object}}}
        """;

    private const string DeadConversion = """
        {"spec": {"conversion": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"],
          "clientConfig": {"service": {"namespace": "default", "name": "lab-fault"}}}}}}
        """;

    /// <summary>The lab has no resolver. This script gives a node one that answers each query with NXDOMAIN.</summary>
    public const string StartResolver = $$"""
        address=$(ip -4 -o address show eth0 | awk '{ sub("/.*", "", $4); print $4; exit }')
        cat >/run/lab-resolver <<'END'
        { dd bs=1 count=2; printf '\201\203'; dd bs=1 skip=2; } 2>/dev/null | dd obs=4096 2>/dev/null
        END
        systemd-run --collect --unit lab-resolver socat -t 3 UDP4-RECVFROM:53,bind=$address,fork 'EXEC:sh /run/lab-resolver'
        cp {{Resolvers}} {{Saved}}
        echo "nameserver $address" >{{Resolvers}}
        """;

    public const string StopResolver = $"systemctl stop lab-resolver; cat {Saved} >{Resolvers}";

    public const string RestartDns = $"{ReplaceDnsPods}; {Kubectl} rollout status deployment coredns";

    private const string DropQueries = "PREROUTING -i cni0 -m addrtype --dst-type LOCAL -p udp --dport 53 -j DROP";

    public static IReadOnlyList<Fault> All { get; } =
    [
        Blocked("secrets"),
        Blocked("configmaps"),

        // kubernetes/kubernetes#118357
        new("conversion-dead", Place.Cluster, "conversion")
        {
            Break = $$"""
                kubectl create -f - <<'END'
                {{Definition}}
                END
                kubectl wait --for condition=Established crd/widgets.fault.example.org
                echo '{"apiVersion": "fault.example.org/v1", "kind": "Widget", "metadata": {"name": "one"} }' |
                    kubectl create --raw /apis/fault.example.org/v1/namespaces/default/widgets -f -
                kubectl patch crd widgets.fault.example.org --type merge --patch '{{DeadConversion}}'
                """,
            Undo = """
                kubectl patch crd widgets.fault.example.org --type merge --patch '{"spec": {"conversion": null}}'
                kubectl delete crd widgets.fault.example.org
                """,
        },
        Objects("route-taken", "ingress-conflict", $"{Ingress("lab-fault-1")}\n---\n{Ingress("lab-fault-2")}"),
        new("claim-lost", Place.Cluster, "volume-claim")
        {
            Break = """
                kubectl create -f - <<'END'
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: lab-fault}
                spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /var/tmp/lab-fault-volume}}
                ---
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: lab-fault}
                spec: {volumeName: lab-fault, storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                END
                kubectl wait --timeout 90s --for 'jsonpath={.status.phase}=Bound' pvc/lab-fault
                kubectl delete pv lab-fault --wait=false
                kubectl patch pv lab-fault --type merge --patch '{"metadata": {"finalizers": null}}'
                """,
            Undo = "kubectl delete pvc lab-fault",
        },

        // The node reaches its resolver, but its pods do not.
        new("upstream-dns-dead", Place.Worker, "outside-name")
        {
            Break = $"{StartResolver}\niptables -t raw -I {DropQueries}",
            Trigger = RestartDns,
            Undo = $"iptables -t raw -D {DropQueries}; {StopResolver}",
        },
    ];

    private static Fault Blocked(string plural) => Objects($"{plural}-blocked", "write",
        Webhook($"""apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [{plural}]""", WrongBackend));

    private static string Ingress(string name) => $$"""
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata: {name: {{name}} }
        spec:
          rules:
          - host: fault.example.org
            http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: {{name}}, port: {number: 80} } } }]}
        """;
}
