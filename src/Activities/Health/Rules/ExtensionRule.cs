using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Notifications;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

[assembly: HealthRule(typeof(ExtensionRule), rank: 55)]

namespace Masterplan.Activities.Health.Rules;

/// <summary>The webhooks, APIServices and the volume driver that extend Kubernetes have their backends.</summary>
internal sealed class ExtensionRule : IHealthRule
{
    private const string Metrics = "v1beta1.metrics.k8s.io";

    public SnapshotParts Needs => SnapshotParts.Nodes | SnapshotParts.Workloads;

    public IEnumerable<Condition> Judge(ClusterSnapshot snapshot) =>
        [.. OfWebhooks(snapshot), .. OfApiServices(snapshot), .. OfVolumeDriver(snapshot)];

    /// <summary>The node is Ready, but no pod with a volume starts there.</summary>
    private static IEnumerable<Condition> OfVolumeDriver(ClusterSnapshot snapshot)
    {
        const string Part = "csi-node";
        if (snapshot.NodesWithoutDriver.Failure is { } failure && snapshot.Plan.Spec.AddOns.Volumes)
            return [ApiServerRule.Unread(snapshot, new("csi-nodes", Part), failure)];

        return
            from node in snapshot.NodesWithoutDriver.Value ?? []
            where snapshot.IsReady(node)
            select new Condition($"{Part}/{node}", Part) { Node = node }
                .Fails("A node cannot mount volumes", $"The CSINode of '{node}' lacks the volume driver.")
                .AdviseCommand(NodeRemedies.RestartUnit(snapshot, node, NodeUnits.Kubelet), "registers the driver again", Remedy.Always);
    }

    private static IEnumerable<Condition> OfWebhooks(ClusterSnapshot snapshot)
    {
        if (snapshot.DeadWebhooks.Value is not { } dead)
            return [ApiServerRule.Unread(snapshot, new("webhooks", "webhook"), snapshot.DeadWebhooks.Reason)];

        return dead.Select(webhook => OfWebhook(webhook, snapshot.Cluster));
    }

    private static Condition OfWebhook(WebhookFault webhook, string cluster)
    {
        var repair = Remedy.Work(Remedy.WebhookDown, "Repair or delete the webhook.");
        var condition = new Condition($"webhook/{webhook.Name}", "webhook") { Remedies = [repair], Webhook = webhook.Name };
        if (!webhook.IsRelaxed)
            return condition.Fails("A webhook refuses requests", webhook.Text);

        // A resource stops no gate, and a restore has to pass one before it enforces its webhooks.
        HintedText advice = $"Once the backend is ready, {new Hint("bootstrap", cluster)} sets 'Fail' again.";
        return (condition with { Kind = ConditionKind.Resource })
            .Fails("A webhook is not enforced", webhook.Text)
            .Advise(advice, repair, Remedy.Run(Remedy.FilesDiffer, $"bootstrap {cluster}"));
    }

    private static IEnumerable<Condition> OfApiServices(ClusterSnapshot snapshot)
    {
        if (snapshot.DeadApiServices.Value is not { } dead)
            return [ApiServerRule.Unread(snapshot, new("api-services", "api-service"), snapshot.DeadApiServices.Reason)];

        // metrics-server needs a worker.
        return
            from service in dead
            where service.Name != Metrics || snapshot.Plan.Workers.Count > 0
            let cause = $"The APIService '{service.Name}' is not available, so no namespace can be deleted: {service.Text}."
            let advice = $"Repair its backend. If it has none, run `kubectl delete apiservice {service.Name}`."
            select new Condition($"api-service/{service.Name}", "api-service")
                .Fails("An APIService is not available", cause)
                .Advise(advice, Remedy.Work(Remedy.WebhookDown, advice));
    }
}
