using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Faults;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Simulator.Actors;

namespace Masterplan.Simulator.Events;

/// <summary>
/// Things happen inside the cluster: people use kubectl, and their applications change or fail.
/// </summary>
internal static class ClusterEvents
{
    private static readonly string[] AddOns = ["metrics-server", "coredns"];

    public static IReadOnlyList<EventKind> All { get; } =
    [
        new("load", ChangeLoad),
        new("budget-blocks", BlockDrains) { Moment = PlannedEvent.Before, MakesRunsWait = true },
        new("webhook-down", LoseWebhook),
        new("application-fails", BreakApplication) { Moment = PlannedEvent.WhenWaiting },
        new("etcd-full", FillEtcd) { Steps = 1 },
        new("add-on-stopped", StopAddOn) { Steps = 1 },
        new("kubectl-cordon", Cordon),
        new("kubectl-delete-node", DeleteNode) { Steps = 6, Delay = MachineEvents.UntilRepair },
    ];

    public static IEnumerable<string> StoppedAddOns(Scene scene) =>
        AddOnsOf(scene).Where(addOn => addOn.Number("spec", "replicas") == 0).Select(addOn => addOn.Name());

    private static IEnumerable<JsonObject> AddOnsOf(Scene scene) => AddOns
        .Select(name => scene.World.Cluster?.Objects.Find("deployments", "kube-system", name))
        .OfType<JsonObject>();

    private static string? StopAddOn(Scene scene, Random random)
    {
        if (AddOnsOf(scene).FirstOrDefault() is not { } addOn)
            return null;

        var isStopped = scene.Workloads.Try(objects =>
            objects.Change("deployments", addOn, live => live.Make("spec")["replicas"] = 0));
        return isStopped ? $"A person scales the add-on '{addOn.Name()}' to 0." : null;
    }

    private static string? ChangeLoad(Scene scene, Random random)
    {
        var replicas = random.Next(1, 6);
        if (!scene.Workloads.Scale("web", replicas))
            return null;
        return $"The load changes: Deployment 'web' is scaled to {replicas}.";
    }

    private static string? BlockDrains(Scene scene, Random random)
    {
        if (!scene.Workloads.AddStrictBudget())
            return null;
        var time = random.Minutes(60, 1440);
        Remove(scene, time, "poddisruptionbudgets", Workloads.Budget, "The team relaxes its budget.");
        return "A team adds a PodDisruptionBudget that allows no eviction.";
    }

    private static string? LoseWebhook(Scene scene, Random random)
    {
        if (!scene.Workloads.IsInstalled || !scene.Workloads.AddDeadWebhook())
            return null;
        var time = random.Minutes(2, 60);
        Remove(scene, time, Workloads.Webhooks, Workloads.Webhook, "The webhook's owner deletes it.");
        return "A webhook that must admit every pod loses its backend.";
    }

    /// <summary>
    /// Without an API server, the owner gives up, and the operator may find the object later.
    /// </summary>
    public static void Remove(Scene scene, TimeSpan after, string plural, string name, string text) =>
        scene.Agenda.After(after, () =>
        {
            if (scene.Workloads.Delete(plural, name))
                scene.Story.Add("end", text);
        });

    private static string? BreakApplication(Scene scene, Random random)
    {
        if (scene.Internet.IsShopBroken || scene.History.Spec.Health is { Http: [], Prometheus: [] })
            return null;
        scene.Internet.IsShopBroken = true;
        scene.Agenda.After(random.Minutes(6, 45), () =>
        {
            scene.Internet.IsShopBroken = false;
            scene.Story.Add("end", "The application works again.");
        });
        return "The application fails its health checks.";
    }

    private static string? FillEtcd(Scene scene, Random random)
    {
        if (scene.World.Writable is null)
            return null;
        var faults = scene.World.World.Faults;
        faults.Set(FaultNames.EtcdFull, isOn: true);
        var isFull = scene.World.IsEtcdFull;
        faults.Set(FaultNames.EtcdFull, isOn: false);
        return isFull ? "etcd fills up with history, and refuses changes." : null;
    }

    private static string? Cordon(Scene scene, Random random)
    {
        var workloads = scene.Workloads;
        var free = scene.World.Nodes()
            .Where(node => node is { IsReady: true, IsCordoned: false } && !scene.IsMaster(node))
            .ToList();
        if (free.Count < 2)
            return null;
        var worker = random.OneOf(free);
        if (!workloads.SetCordon(worker.Name, isSet: true))
            return null;
        workloads.Cordoned.Add(worker.Id);
        scene.Agenda.After(random.Minutes(10, 300), Uncordon);
        return $"A person runs `kubectl cordon {worker.Name}`.";

        void Uncordon()
        {
            workloads.Cordoned.Remove(worker.Id);
            if (workloads.SetCordon(worker.Name, isSet: false))
                scene.Story.Add("end", $"The person runs `kubectl uncordon {worker.Name}`.");
        }
    }

    private static string? DeleteNode(Scene scene, Random random)
    {
        var worker = MachineEvents.Victim(scene, random, NodeRole.Worker);
        if (worker is null || !scene.Workloads.Delete("nodes", worker.Name))
            return null;
        scene.Injuries.Add(worker);
        return $"A person runs `kubectl delete node {worker.Name}`.";
    }
}
