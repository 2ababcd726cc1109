using static Masterplan.Lab.Faults.FaultList;

namespace Masterplan.Lab.Faults;

/// <summary>Faults of single paths of Kubernetes' network model, and objects that the cluster cannot evaluate or serve.</summary>
internal static class ModelFaults
{
    private const string EachPort = "for port in $(ls /sys/class/net/cni0/brif); do ip link set dev $port type bridge_slave";

    private const string PolicyWithoutParameters = """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: lab-fault}
        spec:
          paramKind: {apiVersion: v1, kind: ConfigMap}
          matchConstraints:
            resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]
          validations: [{expression: "object.spec.replicas <= int(params.data.max)"}]
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: lab-fault}
        spec:
          policyName: lab-fault
          validationActions: [Deny]
          paramRef: {name: limits, namespace: default, parameterNotFoundAction: Deny}
        """;

    private const string SiteWithoutCertificate = """
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata: {name: lab-fault, namespace: kube-system}
        spec:
          tls: [{hosts: [fault.example.org], secretName: lab-fault-tls}]
          rules:
          - host: fault.example.org
            http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: masterplan-probe, port: {number: 8080}}}}]}
        """;

    public static IReadOnlyList<Fault> All { get; } =
    [
        // kubernetes/kubernetes#130822
        Objects("policy-without-parameters", "policy", PolicyWithoutParameters),

        // traefik/traefik#3402
        Objects("tls-secret-missing", "unserved", SiteWithoutCertificate),
        new("hairpin-off", Place.Worker, "kube-proxy")
        {
            Break = $"{EachPort} hairpin off; done",
            Evidence = "hairpin",
            Undo = $"{EachPort} hairpin on; done",
        },
        Rule("dns-over-tcp-dropped", Place.Worker, "-i cni0 -p tcp --dport 53 -j DROP", "dns"),
        Rule("udp-of-pods-dropped", Place.Worker, "-i cni0 -p udp ! --dport 53 ! --sport 53 -j DROP", "pod-network"),
        new("pods-masqueraded", Place.Worker, "pod-network")
        {
            Break = "iptables -t nat -I POSTROUTING -o flannel.1 -j MASQUERADE",
            Evidence = "without NAT",
            Undo = "iptables -t nat -D POSTROUTING -o flannel.1 -j MASQUERADE",
        },
        new("node-port-dropped", Place.Worker, "node-port")
        {
            Break = "iptables -t raw -I OUTPUT -p tcp --dport 30999 -j DROP",
            Trigger = $"{Kubectl} create service nodeport lab-fault --tcp 8080 --node-port 30999; "
                + $"{Kubectl} set selector service lab-fault k8s-app=kube-dns",
            CleanUp = $"{Kubectl} delete service lab-fault",
            Undo = "iptables -t raw -D OUTPUT -p tcp --dport 30999 -j DROP",
        },
    ];
}
