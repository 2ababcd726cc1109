using Masterplan.Activities.Etcd;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Kubernetes.Drain;
using Masterplan.Activities.Nodes;

namespace Masterplan.Host.Clusters.Runs;

/// <summary>What to do before a retry. It follows from the types of the fault and the step, so stored incidents have one too.</summary>
internal static class IncidentRemedy
{
    private const string Name = "NAME";

    private const string Machines = "Check in Exoscale's portal that the instance runs, and that `operatorCidrs` allow this host. "
        + $"`masterplan ssh-key {Name}` prints the key of the user core.";

    private const string Services = "Repair the unit or static pod that the message names; `journalctl` and `crictl logs` on the node "
        + $"show more. To restore its files, cancel this run and run `masterplan bootstrap {Name}`.";

    private const string Members = $"`masterplan status {Name}` shows the etcd members. Start a stopped master. "
        + $"For a lost one, cancel this run and run `masterplan master-replace {Name} MASTER`, or `masterplan restore {Name}` "
        + $"if most are lost. If etcd is full, run `masterplan compact {Name}`.";

    private const string Api = $"`masterplan status {Name}` shows whether an API server and etcd answer. "
        + "If they do, repair or delete the webhook, policy or object that the message names. "
        + $"If etcd is full, run `masterplan compact {Name}`.";

    private const string Cloud = "Check the resource, the account's quota and the API key's role in Exoscale's portal, "
        + "and https://exoscalestatus.com for an outage.";

    private const string Bucket = "Check that the bucket exists and answers, and that this host has a key for it.";

    private const string Drain = "If a PodDisruptionBudget refuses, add a replica or relax the budget. "
        + "If a pod does not end, `kubectl describe pod` shows its finalizers and grace period. "
        + "If the node's kubelet or static pods do not start, repair what their errors name.";

    private const string Downloads = "Check that the nodes and this host reach the registries, or the mirror of the spec. "
        + $"`masterplan artifacts list {Name}` shows what they must serve.";

    private const string Spec = "Correct the listed values. If they are in the spec, cancel this run and apply a corrected one "
        + $"with `masterplan bootstrap {Name} --spec FILE`.";

    private const string Applications = "Repair what the message names; `kubectl describe` shows why a pod does not start or an object "
        + $"does not end. If the manifest or chart is wrong, cancel this run and run `masterplan bootstrap {Name} --spec FILE`.";

    private static readonly Dictionary<string, string> OfFaults = new(StringComparer.Ordinal)
    {
        [nameof(Activities.Applications.ApplicationFailedException)] = Applications,
        [nameof(Activities.Upgrades.UpgradeRejectedException)] =
            $"Take the upgrade back with `masterplan rollback {Name}`, or decide to be asked again.",
        [nameof(ConfigurationException)] = Spec,
        [nameof(Activities.Drills.DrillException)] = "Change or delete the objects that the message names, or remove its other cause.",
        [nameof(ExoscaleException)] = Cloud,
        [nameof(NodeException)] = $"Repair the node as the message says. `masterplan ssh-key {Name}` prints the key of the user core.",
        [nameof(EtcdException)] = $"Repair etcd as the message says. `masterplan status {Name}` shows its members.",
        [nameof(KubernetesException)] = Api,
        [nameof(ReplicasResetException)] = "Let that manager ignore the number of replicas, or give the Deployment a second replica. "
            + "To accept the gap, annotate the Deployment with `masterplan/extra-replica=false`.",
        [nameof(BucketException)] = Bucket,
        [nameof(SecretException)] = "Restore the key ring and the database that belong to this cluster.",
        [nameof(Runtime.Activities.ChildFailedException)] = "Look at the child run that the message names.",
        [nameof(Runtime.Definitions.Expressions.ExpressionException)] =
            "Correct the expression in Studio. This run keeps its version, so cancel it and start a new one.",
    };

    private static readonly Dictionary<string, string> OfWaits = new(StringComparer.Ordinal)
    {
        [nameof(AcquireDisruptionLock)] = "Let the run that holds the lock end, or cancel it. "
            + $"If it has ended, run `masterplan maintenance {Name} --unlock HOLDER`.",
        [nameof(TakeRebootLock)] = $"If the lock's holder no longer reboots, run `masterplan maintenance {Name} --unlock MACHINE-ID`.",
        [nameof(UpgradePreflight)] = $"Remove each obstacle that `masterplan upgrade {Name} --to VERSION --check` lists.",
        [nameof(WaitForOtherRuns)] = "Let the run that the message names end, or cancel it.",
        [nameof(DrainNode)] = Drain,
        [nameof(DrainAndUpgradeNode)] = Drain,
        [nameof(WaitForControlPlane)] = Members,
        [nameof(WaitForApiServer)] = $"Start the master if it is stopped. {Services}",
        [nameof(WaitForNodesReady)] = $"Start the node if it is stopped, or remove it if it is lost. {Services}",
        [nameof(NextNodeToReboot)] = $"Bring back the node or etcd member that the message names. `masterplan status {Name}` shows all.",
        [nameof(RebootNode)] = "Open the instance's console in Exoscale's portal. If it does not boot, restart it there.",
        [nameof(ConfigureNode)] = $"Start every stopped node that the message names. {Services}",
        [nameof(WaitForAddOns)] = "`kubectl describe pod` shows why the add-on's pods do not start. "
            + "They need their images, and a Ready worker with room and without taints.",
        [nameof(EnforceWebhooks)] = "Start the backends of the named webhooks, or delete their configurations.",
        [nameof(PrepareNodes)] = Downloads,
        [nameof(PrepareNode)] = Downloads,
        [nameof(CopyBackups)] = Bucket,
        [nameof(RestoreEtcd)] = "Start the named master and its kubelet, or end the process that holds the named port.",
        [nameof(StageEtcdRestore)] = "Start every master, and make room for the snapshot in /var/lib.",
        [nameof(ReturnVolumes)] = "End the pod that still uses the named volume, or stop its node.",
        [nameof(VerifyTeardown)] = "Delete the listed resources in Exoscale's portal, or release what still uses them.",
        [nameof(NotifyWebhook)] = "Check that the webhook's address answers this host with a status of 200 to 299.",
    };

    /// <summary>For the other waits, by the folder of their step.</summary>
    private static readonly Dictionary<string, string> OfFolders = new(StringComparer.Ordinal)
    {
        ["Applications"] = Applications,
        ["Approvals"] = "Check that Masterplan's database answers. `masterplan approvals` lists the open approvals.",
        ["Cloud"] = Cloud,
        ["Drills"] = "A master needs free memory and disk for the copy, and must reach the registry of the API server's image.",
        ["Etcd"] = Members,
        ["Health"] = Api,
        ["Kubernetes"] = Api,
        ["Nodes"] = Machines,
        ["Lifecycle"] = $"`masterplan status {Name}` shows which part of the cluster does not answer. Bring it back.",
        ["Notifications"] = "Check that Masterplan's database answers. `masterplan notifications` shows the channels' errors.",
        ["Patches"] = $"`masterplan status {Name}` shows which part of the cluster does not answer, and the state of its patch.",
        ["Records"] = "Check that Masterplan's database answers and has room.",
        ["Repair"] = $"`masterplan status {Name}` shows the worker. The next check cancels this repair, and repeats it an hour later.",
        ["Upgrades"] = $"`masterplan status {Name}` shows where the upgrade stands. Repair what the message names, "
            + $"or take the upgrade back with `masterplan rollback {Name}`.",
    };

    private static readonly ILookup<string, string> Folders = typeof(PlanCluster).Assembly.GetExportedTypes()
        .ToLookup(type => type.Name, type => type.Namespace?.Split('.').ElementAtOrDefault(2) ?? "", StringComparer.Ordinal);

    public static string Of(Incident incident, string? cluster) =>
        Find(incident).Replace(Name, cluster is { Length: > 0 } ? cluster : Name, StringComparison.Ordinal);

    public static string Of(IEnumerable<Incident> incidents, string? cluster) =>
        string.Join(' ', incidents.Select(incident => Of(incident, cluster)).Distinct());

    private static string Find(Incident incident)
    {
        var fault = incident.ExceptionType.Split('.')[^1];
        if (OfFaults.TryGetValue(fault, out var remedy))
            return remedy;
        var step = incident.ActivityType.Split('.')[^1];
        if (incident.ActivityType == "Elsa.Fault")
            return "The workflow stops here on purpose. Remove the cause that its message names, then skip this step or cancel the run.";
        if (fault == nameof(NotInTimeException))
            remedy = OfWaits.GetValueOrDefault(step) ?? OfFolders.GetValueOrDefault(Folders[step].FirstOrDefault() ?? "");
        return remedy ?? $"Check the inputs of '{incident.DisplayName}' in Studio, and the host's log.";
    }
}
