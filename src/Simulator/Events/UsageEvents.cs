using Masterplan.Activities.Nodes.Files;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Traffic;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>Users cannot work, although every node and pod stays ready.</summary>
internal static class UsageEvents
{
    private const string Bindings = "clusterrolebindings";
    private const string Ghost = "ghost_1";
    private const string DeadResolver = "forward . 192.0.2.1";
    private const string Taint = "example.org/closed";

    private static readonly string[] Leases = [StaticPods.ControllerManager, StaticPods.Scheduler];

    /// <summary>Each role binding, with the condition that shows its loss.</summary>
    private static readonly (string Name, string Key)[] Roles =
    [
        ("masterplan:kubelet-api-admin", "usage/log"),
        ("masterplan-traefik", "usage/permission/traefik"),
        ("nginx-ingress", "usage/permission/nginx-ingress"),
    ];

    public static IReadOnlyList<EventKind> All { get; } =
    [
        new("lease-stuck", HoldLease) { Steps = 1 },
        new("workers-tainted", TaintWorkers) { Steps = 1 },
        new("role-unbound", Unbind) { Steps = 1 },
        TrafficEvents.OfWorker("masquerading-lost", NetworkFault.LostMasquerading, "stops masquerading"),
        TrafficEvents.OfCoreDns("upstream-dns-dead", "configmaps", Misdirect, "A person points CoreDNS at a dead resolver."),
        .. UserObjectEvents.All,
    ];

    public static IEnumerable<Illness> Illnesses(Scene scene)
    {
        foreach (var name in Leases.Where(IsStuck))
            yield return new($"usage/leader/{name}", $"the lease of {name} has a dead holder");

        foreach (var (binding, key) in BindingsOf(scene))
        {
            if (binding.Items("subjects").Any(subject => subject.Text("name") == "nobody"))
                yield return new(key, $"the role binding '{binding.Name()}' binds nobody");
        }

        if (WorkersOf(scene) is [_, ..] workers && workers.TrueForAll(IsClosed))
            yield return new("usage/room", "no worker takes new pods");

        // A node that lacks a program cannot run the test.
        if (scene.World.Nodes().Any(IsUnmasked) && !Instruments.Missing(scene).Any())
            yield return new("usage/outbound", "pods reach nothing outside their network");

        if (IsMisdirected(scene) && !Instruments.Missing(scene).Any())
            yield return new("usage/outside-name", "pods resolve no outside name");

        foreach (var illness in UserObjectEvents.Illnesses(scene))
            yield return illness;

        bool IsUnmasked(NodeState node) =>
            node.IsReady && scene.IsPlanned(node) && node.Machine.Network.Has(NetworkFault.LostMasquerading);

        bool IsStuck(string name) => LeaseOf(scene, name).Text("spec", "holderIdentity") == Ghost;

        static bool IsClosed(JsonObject node) =>
            node.Items("spec", "taints").Any(IsOwn) && !node.Flag("spec", "unschedulable");
    }

    public static void DeleteLeases(Scene scene, string message)
    {
        foreach (var name in Leases.Where(name => Knowledge.Mentions(message, name)))
        {
            if (LeaseOf(scene, name) is { } lease)
                scene.Workloads.Try(objects => objects.Delete("leases", lease));
        }
    }

    public static void RemoveTaints(Scene scene) =>
        ChangeTaints(scene, taints => taints.Where(taint => !IsOwn(taint)));

    private static string? HoldLease(Scene scene, Random random)
    {
        if (!IsCalm(scene) || LeaseOf(scene, random.OneOf(Leases)) is not { } lease)
            return null;

        var isHeld = scene.Workloads.Try(objects => objects.Change("leases", lease, live =>
        {
            live.Make("spec")["holderIdentity"] = Ghost;
            live.Make("spec")["leaseDurationSeconds"] = 1_000_000_000;
        }));
        return isHeld ? $"The lease of {lease.Name()} gets a holder that does not exist." : null;
    }

    private static string? TaintWorkers(Scene scene, Random random)
    {
        if (!IsCalm(scene) || !ChangeTaints(scene, Close))
            return null;

        // Once a new worker has joined, the taints are no finding, but would still block its drain.
        scene.Agenda.After(TimeSpan.FromHours(12), () => RemoveTaints(scene));
        return "A person taints all workers for twelve hours.";

        static IEnumerable<JsonObject> Close(IEnumerable<JsonObject> taints) =>
            taints.Where(taint => !IsOwn(taint)).Append(Json.Of(("key", Taint), ("effect", "NoSchedule")));
    }

    private static string? Unbind(Scene scene, Random random)
    {
        if (BindingsOf(scene).ToList() is not [_, ..] bindings)
            return null;

        var binding = random.OneOf(bindings).Binding;
        var isChanged = scene.Workloads.Try(objects =>
            objects.Change(Bindings, binding, live => live["subjects"]![0]!["name"] = "nobody"));
        return isChanged ? $"A person mistypes the subject of the role binding '{binding.Name()}'." : null;
    }

    private static void Misdirect(JsonObject settings) =>
        settings.Make("data")["Corefile"] = settings.Text("data", "Corefile")!.Replace("forward . /etc/resolv.conf", DeadResolver);

    private static bool IsMisdirected(Scene scene)
    {
        var corefile = scene.World.Cluster?.Objects.Find("configmaps", "kube-system", "coredns").Text("data", "Corefile") ?? "";
        return corefile.Contains(DeadResolver, StringComparison.Ordinal)
            && scene.World.Nodes().Any(node => node.IsReady && node.Machine.Network.Runs("coredns"));
    }

    private static bool IsCalm(Scene scene) =>
        !scene.Runs.IsAnyWorking && scene.World.Nodes().All(scene.IsWell);

    private static bool IsOwn(JsonObject taint) => taint.Text("key") == Taint;

    private static bool ChangeTaints(
        Scene scene, Func<IEnumerable<JsonObject>, IEnumerable<JsonObject>> change)
    {
        return scene.Workloads.Try(objects =>
            WorkersOf(scene).ForEach(node => objects.Change("nodes", node, Change)));

        void Change(JsonObject node)
        {
            var taints = node.Items("spec", "taints").Select(taint => taint.Clone());
            node.Make("spec")["taints"] = Json.Array(change(taints));
        }
    }

    private static JsonObject? LeaseOf(Scene scene, string name) =>
        scene.World.Cluster?.Objects.Find("leases", "kube-system", name);

    /// <summary>A controller that only stands by serves no user.</summary>
    private static IEnumerable<(JsonObject Binding, string Key)> BindingsOf(Scene scene) =>
        from role in Roles
        where role == Roles[0] || role.Name.Contains(scene.Plan.Spec.AddOns.Ingress, StringComparison.Ordinal)
        let binding = scene.World.Cluster?.Objects.Find(Bindings, "", role.Name)
        where binding is not null
        select (binding, role.Key);

    private static List<JsonObject> WorkersOf(Scene scene) =>
    [
        .. scene.Plan.Workers
            .Select(worker => scene.World.Cluster?.Objects.Find("nodes", "", worker.Name))
            .OfType<JsonObject>(),
    ];
}
