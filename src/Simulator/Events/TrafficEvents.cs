using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes.Commands;
using Masterplan.Rehearsal.Nodes.Traffic;

namespace Masterplan.Simulator.Events;

/// <summary>Traffic fails while all nodes stay Ready.</summary>
internal static class TrafficEvents
{
    public const string WrongDomain = "kubernetes typo.";

    private static readonly string[] Rollouts = ["upgrade", "maintenance", WorkflowIds.WorkerAdd, "host-killed"];

    /// <summary>Only tests use these on a worker, so no operation fails without them.</summary>
    private static readonly string[] Instruments = ["socat", "dig", "ping", "nsenter"];

    public static IReadOnlyList<EventKind> All { get; } =
    [
        OfWorker("routes-lost", NetworkFault.LostRoutes, "loses the routes of its pods"),
        OfWorker("vxlan-dropped", NetworkFault.DroppedVxlan, "gets a firewall rule that drops VXLAN"),
        OfWorker("tunnel-lost", NetworkFault.LostTunnel, "loses its WireGuard device").OnlyIf(IsEncrypted),
        OfWorker("small-mtu", NetworkFault.SmallMtu, "gets a small MTU"),
        OfWorker("service-rules-lost", NetworkFault.LostServiceRules, "loses the rules of kube-proxy"),
        OfWorker("pods-masqueraded", NetworkFault.MasqueradedPods, "masquerades the traffic between pods").OnlyIf(HasFlannel),
        OfCoreDns("dns-typo", "configmaps", Mistype, "A person mistypes the domain in the Corefile."),
        OfCoreDns("dns-stopped", "deployments", dns => dns.Make("spec")["replicas"] = 0, "A person scales CoreDNS to 0."),
        new("blackhole-route", DiscardDnsServer) { Steps = 1, Related = Rollouts },
        new("program-lost", LoseProgram) { Steps = 1, Related = Rollouts },
        Change("bad-sysctl", SetSysctlsAsync),
        Change("cutting-upgrade", UpgradeAsync),
        Change("cutting-os-update", RebootAsync),
        Change(RunbookEvents.Cut, RunbookEvents.CutOffPodsAsync),
    ];

    public static EventKind OfWorker(string name, NetworkFault fault, string happens)
    {
        return new(name, Strike) { Steps = 1, Related = Rollouts };

        string? Strike(Scene scene, Random random)
        {
            if (!scene.Plan.Spec.AddOns.TrafficProbe || MachineEvents.Victim(scene, random, NodeRole.Worker) is not { } node)
                return null;

            node.Machine.Network.Set(fault);
            return $"'{node.Name}' {happens}.";
        }
    }

    private static bool HasFlannel(Scene scene) => scene.Plan.Spec.Network.IsFlannel();

    private static bool IsEncrypted(Scene scene) => scene.World.Nodes().All(node => node.Machine.Network.WireGuard.DropsPlainText);

    /// <summary>The addresses of the CoreDNS pods on other machines. The pod of a lost machine stays Ready for a while.</summary>
    public static IEnumerable<string> DnsServersBeside(Scene scene, string node) =>
        from pod in scene.World.Cluster?.Objects.List("pods", "kube-system") ?? []
        where pod.Text("metadata", "labels", "k8s-app") == "kube-dns" && Budgets.IsReady(pod) && !pod.IsEnding()
        where pod.NodeName() != node && pod.Text("status", "podIP") != pod.Text("status", "hostIP")
        where scene.World.Nodes().Any(host => host.Name == pod.NodeName() && host.IsUp)
        select pod.Text("status", "podIP");

    private static string? DiscardDnsServer(Scene scene, Random random)
    {
        if (!scene.Plan.Spec.AddOns.TrafficProbe || MachineEvents.Victim(scene, random, NodeRole.Worker) is not { } node)
            return null;
        if (DnsServersBeside(scene, node.Name).FirstOrDefault() is not { } address)
            return null;

        node.Machine.Network.Blackhole = $"{address}/32";
        return $"'{node.Name}' gets a route that discards the packets for one pod of CoreDNS.";
    }

    private static string? LoseProgram(Scene scene, Random random)
    {
        if (!scene.Plan.Spec.AddOns.TrafficProbe || MachineEvents.Victim(scene, random, NodeRole.Worker) is not { } node)
            return null;

        var program = Instruments[random.Next(Instruments.Length)];
        node.Machine.Programs.Remove(program);
        return $"'{node.Name}' loses the program {program}.";
    }

    public static EventKind OfCoreDns(string name, string plural, Action<JsonObject> change, string text)
    {
        return new(name, Strike) { Steps = 1, Related = Rollouts };

        string? Strike(Scene scene, Random random)
        {
            var found = scene.World.Writable?.Find(plural, "kube-system", "coredns");
            return found is not null && scene.Workloads.Try(objects => objects.Change(plural, found, change)) ? text : null;
        }
    }

    private static void Mistype(JsonObject settings) =>
        settings.Make("data")["Corefile"] = settings.Text("data", "Corefile")!.Replace("kubernetes ", WrongDomain);

    private static EventKind Change(string name, Func<Scene, Task<string?>> happen)
    {
        return new(name, HappenAsync) { Steps = 30, NeedsHost = true, Related = ["host-killed", "cloud-away"] };

        async Task<string?> HappenAsync(Scene scene, Random random) =>
            scene.Plan.Spec is { Health.Gates: true, AddOns.TrafficProbe: true, Workers.Count: > 0 } ? await happen(scene) : null;
    }

    private static async Task<string?> SetSysctlsAsync(Scene scene)
    {
        var spec = scene.Plan.Spec;
        var sysctls = new Dictionary<string, string>(spec.Workers.Sysctls)
        {
            ["net.ipv4.conf.default.forwarding"] = "0",
            ["net.ipv4.conf.cni0.forwarding"] = "0",
        };
        var typed = await scene.Terminal.ApplyAsync(spec with { Workers = spec.Workers with { Sysctls = sysctls } });
        return $"A person writes sysctls that switch off forwarding into the spec, and runs {typed}.";
    }

    private static async Task<string?> UpgradeAsync(Scene scene)
    {
        var patch = scene.Internet.Releases.Publish(scene.Version.Minor);
        var fix = scene.Internet.Releases.Publish(scene.Version.Minor);
        scene.World.World.VersionsThatCutOffPods.Add($"{patch}");

        var typed = await scene.Terminal.TypeAsync($"upgrade {scene.Name} --to {patch}");
        return $"Kubernetes {patch} cuts off pods, which {fix} fixes. A person runs {typed}.";
    }

    private static async Task<string?> RebootAsync(Scene scene)
    {
        if (!MachineEvents.UpdateOperatingSystem(scene))
            return null;

        var update = scene.World.Nodes().Max(node => Version.Parse(new FlatcarUpdates(node.Machine.Disk).AfterReboot));
        scene.World.World.VersionsThatCutOffPods.Add($"{update}");

        var typed = await scene.Terminal.TypeAsync($"maintenance {scene.Name} --now");
        return $"Flatcar {update} cuts off pods. A person runs {typed}.";
    }
}
