using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;
using static Masterplan.Activities.Health.Traffic.UsageKinds;

namespace Masterplan.Activities.Health.Rules;

/// <summary>The title and the remedies of each failing test of users.</summary>
internal sealed class UsageFaults(ClusterSnapshot snapshot, TrafficPath path, Condition condition)
{
    private string Bootstrap => $"bootstrap {snapshot.Cluster}";

    public Condition Describe() => path.Kind switch
    {
        ApiAddress when path.To == snapshot.Plan.Spec.Kubernetes.EndpointName => ByHand(
            "The API's name does not answer",
            "Point its DNS records at the elastic IP, or at the masters if there is none."),
        ApiAddress => Restore("The API's address does not answer", "the elastic IP and its masters"),
        IngressAddress => Restore("Ingress cannot be reached", "its address, firewall rules and haproxy"),
        LoadBalancer => Restore("A load balancer does not answer", "its elastic IP and firewall rules"),
        NodePort => OfNodePort(),
        HostPort => ByHand("A host port does not answer", "Delete the pod, so that its successor gets new rules for its host port."),
        Route => Restore("Ingress does not route", "the controller's class, role and settings"),
        Outbound => OfOutbound(),
        Creation => OfCreation(),
        OutsideName => OfOutsideName(),
        Write or Policy or Conversion or Extension => OfDependentKind(),
        Leader => ByHand(
            "The control plane has no leader",
            $"`kubectl -n kube-system delete lease {path.To}` starts a new election. {LogOf(path.To)}",
            Remedy.LeaseIsStuck),
        Permission => OfPermission(),
        Controller => ByHand("New workloads are ignored", $"Check its flags and role. {LogOf(path.To)}"),
        Room => ByHand(
            "No worker takes new pods",
            "Run `kubectl uncordon NODE` or `kubectl taint node NODE KEY-`, or add the taint to the spec.",
            Remedy.WorkersAreClosed),
        Capacity => ByHand(
            "The workers are full",
            "Add workers, or lower the replicas or requests of a workload."),
        Start => ByHand("New pods do not start", $"Remove that cause on the node. {LogOf("kubelet")}"),
        Log => Restore("Logs cannot be read", "the kubelets' certificates, role binding and firewall rules"),
        Exec => OfExec(),
        Kubectl => ByHand(
            "A kubectl command fails",
            "Repair or delete the webhook or object that the error names. Otherwise, read the API server's log.",
            Remedy.WebhookDown),
        Secret => Restore("Secrets cannot be read", "the masters' encryption keys"),
        _ => Restore("Tokens are refused", "the masters' keys for service accounts"),
    };

    /// <summary>If logs can be read, the way to the kubelet is open.</summary>
    private Condition OfExec()
    {
        const string Title = "kubectl exec fails";
        if (condition.Node is null)
            return ByHand(Title, "Repair or delete the webhook that the error names. Otherwise, check containerd.", Remedy.WebhookDown);

        var restart = NodeRemedies.RestartUnit(snapshot, condition.Node, NodeUnits.Containerd);
        return condition.Fails(Title, path.Detail).AdviseCommand(restart, "restarts the server of its streams, and keeps the pods running");
    }

    private Condition OfDependentKind() => path.Kind switch
    {
        Write => ByHand(
            "A webhook blocks writes",
            $"Repair the backend, port or CA bundle of the webhook '{path.To}', or delete its configuration.",
            Remedy.WebhookDown),
        Policy => ByHand(
            "An admission policy blocks writes",
            $"Create the parameters of the policy '{path.To}', correct its expressions, or delete its binding.",
            Remedy.PolicyIsBroken),
        Conversion => ByHand(
            "A conversion webhook fails",
            $"Repair the webhook that `kubectl get crd {path.To} -o yaml` names. Deleting the definition would delete its objects.",
            Remedy.ConversionFails),
        _ => ByHand(
            "An extension cannot be read",
            $"Repair the APIService or CustomResourceDefinition '{path.To}', or the backend that serves it."),
    };

    private Condition OfCreation()
    {
        const string Work = "Remove the cause that the error names, such as an admission webhook that fails.";
        return ByHand("New workloads are refused", Work, Remedy.WebhookDown) with { Webhook = Refusals.WebhookIn(path.Detail) };
    }

    private Condition OfNodePort()
    {
        const string Title = "A node port does not answer";
        const string Work = "Check the node's own firewall rules for that port.";
        var fault = ByHand(Title, Work, Remedy.StillFails);
        var traffic = new TrafficFaults(snapshot.Plan, snapshot.Traffic.Value ?? new([]), NodeRemedies.RestartsIn(snapshot));
        var restart = condition.Node is null ? null : NodeRemedies.RestartPod(snapshot, condition.Node, StaticPods.KubeProxy);
        return traffic.OfFirewall(fault) ?? NodeRemedies.Prepend(fault, restart, "lets kube-proxy write its rules again");
    }

    private Condition OfOutbound()
    {
        const string Work = "If the fault stays, check the node's iptables rules in FORWARD and POSTROUTING.";
        var restart = TrafficFaults.NetworkRestartOf(snapshot.Plan, path.From, NodeRemedies.RestartsIn(snapshot)) ?? Bootstrap;
        return condition.Fails("Pods cannot connect to the outside", path.Detail).Advise(
            $"{Hint.Of(restart)} restores the rules for masquerading. {Work}",
            Remedy.Run(Remedy.Always, restart),
            Remedy.Work(Remedy.StillFails, Work));
    }

    private Condition OfOutsideName()
    {
        const string Work = "If the fault stays, check the ConfigMap coredns-custom, and the firewall rules and network policies "
            + "between CoreDNS and its resolvers. `kubectl -n kube-system rollout restart deployment coredns` "
            + "gives CoreDNS the nodes' current resolvers.";
        return condition.Fails("Pods cannot resolve outside names", path.Detail).Advise(
            $"{Hint.Of(Bootstrap)} restores the Corefile. {Work}",
            Remedy.Run(Remedy.Always, Bootstrap),
            Remedy.Work(Remedy.StillFails, Work));
    }

    private Condition OfPermission()
    {
        const string Title = "A controller lacks its role";
        if (!Permissions.IsOfKubernetes(path.To))
            return Restore(Title, "its role and role binding");

        const string Effect = "restarts an API server, which restores the default roles and role bindings";
        var restarts = snapshot.ReadyApiServers
            .Select(master => NodeRemedies.RestartPod(snapshot, master, StaticPods.ApiServer));
        return restarts.OfType<string>().FirstOrDefault() is { } restart
            ? condition.Fails(Title, path.Detail).AdviseCommand(restart, Effect)
            : ByHand(Title, "Restart an API server, which restores the default roles and role bindings.");
    }

    private HintedText LogOf(string program)
    {
        var node = condition.Node ?? snapshot.Plan.Masters[0].Name;
        return $"{new Hint("logs", snapshot.Cluster, node, program)} shows more.";
    }

    private Condition Restore(string title, string parts) =>
        condition.Fails(title, path.Detail).AdviseCommand(Bootstrap, $"restores {parts}");

    private Condition ByHand(string title, HintedText work, string when = Remedy.Always) =>
        condition.Fails(title, path.Detail).Advise(work, Remedy.Work(when, $"{work}"));
}
