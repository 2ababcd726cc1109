using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Nodes.Commands;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>A team keeps its spec in Git.</summary>
internal static class SpecEvents
{
    private static readonly string[] Interruptions = ["cancel", "host-killed", "cloud-away", "worker-hangs"];

    public static IReadOnlyList<EventKind> All { get; } =
    [
        Kind("apply", 40, ResizeAsync),
        Kind("apply-upgrade", 90, GrowAndUpgradeAsync),
        Kind("ingress-address", 60, ChangeIngressAsync) with { HappensTwice = true },
        Kind("api-address", 40, SwitchApiAsync),
        Kind("encryption", 60, SwitchEncryptionAsync),
        Kind("os-pin", 40, PinAsync),
    ];

    public static ClusterSpec WithEncryption(ClusterSpec spec, bool isOn) =>
        spec with { Network = spec.Network with { Encryption = isOn ? NetworkRules.WireGuard : NetworkRules.NoEncryption } };

    private static async Task<string?> SwitchEncryptionAsync(Scene scene, Random random)
    {
        var spec = scene.Plan.Spec;
        if (!spec.Network.IsFlannel() || !spec.ConnectsNodes())
            return null;

        spec = WithEncryption(spec, isOn: !spec.Network.UsesWireGuard());
        var typed = await scene.Terminal.ApplyAsync(spec);
        return $"A person sets network.encryption to {spec.Network.Encryption}, and runs {typed}.";
    }

    private static EventKind Kind(string name, int steps, Func<Scene, Random, Task<string?>> happen) =>
        new(name, happen) { Steps = steps, NeedsHost = true, Related = Interruptions };

    private static async Task<string?> ResizeAsync(Scene scene, Random random)
    {
        var spec = scene.Plan.Spec;
        var shrinks = spec.Workers.Count > 2 && !spec.Workers.Autoscale.IsOn();
        spec = spec with { Workers = spec.Workers with { Count = spec.Workers.Count + (shrinks ? -1 : 1) } };
        var renames = random.Chance(0.5);
        if (renames)
            spec = WithRenamedPool(spec);

        string[] command = ["apply", scene.Name, "--spec", scene.Terminal.Write(spec, "merged.yaml")];
        var isComplete = scene.World.Nodes().Count(scene.IsPlanned) == scene.Plan.AllNodes.Count();
        var removes = shrinks && isComplete && !scene.Runs.Has(WorkflowIds.WorkerRemove);
        if (removes && await scene.Terminal.TypeAsync(command) is { IsNewRun: true })
            scene.Break(Promise.Data, "`apply` has begun to remove a worker without a yes.");

        var consent = random.Chance(0.5) ? await ReviewAsync(scene, command) : ["--yes"];
        var typed = await scene.Terminal.TypeAsync([.. command, .. consent], spec);
        var pool = renames ? " and another pool" : "";
        return $"A merge asks for {spec.Workers.Count} workers{pool}, and the pipeline runs {typed}.";
    }

    private static Task<string?> GrowAndUpgradeAsync(Scene scene, Random random) =>
        OperationEvents.WithdrawUnusedAsync(scene, async () =>
        {
            var spec = WithRenamedPool(scene.Plan.Spec);
            var patch = scene.Internet.Releases.Publish(scene.Version.Minor);
            spec = spec with { Kubernetes = spec.Kubernetes with { Version = $"{patch}" } };

            var file = scene.Terminal.Write(spec, "merged.yaml");
            var typed = await scene.Terminal.TypeAsync(["apply", scene.Name, "--spec", file, "--yes"], spec);
            return $"A merge asks for another pool and {patch}, and the pipeline runs {typed}.";
        });

    private static ClusterSpec WithRenamedPool(ClusterSpec spec)
    {
        var name = spec.WorkerPools.Any(pool => pool.Name == "blue") ? "green" : "blue";
        var others = spec.WorkerPools.Where(pool => pool.Name is not ("blue" or "green"));
        return spec with { WorkerPools = [.. others, new() { Name = name, Count = 1 }] };
    }

    /// <summary>Returns the options that apply the saved plan.</summary>
    private static async Task<string[]> ReviewAsync(Scene scene, string[] command)
    {
        var file = Path.Combine(scene.Folder, "reviewed.plan");
        var saved = await scene.Terminal.TypeAsync([.. command, "--dry-run", "--out", file]);
        return saved.ExitCode == 0 ? ["--plan", file] : ["--yes"];
    }

    private static async Task<string?> ChangeIngressAsync(Scene scene, Random random)
    {
        var spec = scene.Plan.Spec;
        if (spec.AddOns.IngressElasticIp)
        {
            var larger = await scene.Terminal.ApplyAsync(spec with { Workers = spec.Workers with { DiskGib = spec.Workers.DiskGib + 10 } });
            return $"A person gives the workers behind the elastic IP larger disks, and runs {larger}.";
        }

        var addOns = spec.AddOns with { Ingress = IngressRules.Traefik, StandbyIngress = IngressRules.None, IngressElasticIp = true };
        var isProtected = spec.AddOns.Ingress != IngressRules.Traefik && scene.Tenants.ProtectSite();
        var typed = await scene.Terminal.ApplyAsync(spec with { AddOns = addOns });
        var isSilent = typed.Plan is { Unreached: [], Obstacles: [] } plan
            && !plan.Losses.Any(loss => loss.Contains(Tenants.Password));
        if (isProtected && isSilent)
            scene.Break(Promise.Plan, "The plan does not say that a site loses its password.");

        return $"A person asks for Traefik and an elastic IP, and runs {typed}.";
    }

    private static async Task<string?> SwitchApiAsync(Scene scene, Random random)
    {
        var spec = scene.Plan.Spec;
        var closes = spec.Access.ApiElasticIp;
        var clients = closes ? spec.Access.OperatorCidrs : ["0.0.0.0/0"];
        var access = spec.Access with { ApiElasticIp = !closes, ApiCidrs = clients };

        var typed = await scene.Terminal.ApplyAsync(spec with { Access = access });
        var verb = closes ? "closes" : "opens";
        return $"A person {verb} the API, and runs {typed}.";
    }

    private static async Task<string?> PinAsync(Scene scene, Random random)
    {
        var spec = scene.Plan.Spec;
        var version = $"{Version.Parse(spec.OperatingSystem.Version).Major + 100}.2.0";
        var system = spec.OperatingSystem with { Version = version, Pinned = true };
        if (random.Next(3) == 0)
            spec = await TriggerEvents.AddAsync(scene, random, spec);

        var download = random.Chance(0.5) ? BeginDownload(scene, random) : "";
        var typed = await scene.Terminal.ApplyAsync(spec with { OperatingSystem = system });
        return $"{download}A person pins Flatcar {version}, and runs {typed}.";
    }

    private static string BeginDownload(Scene scene, Random random)
    {
        var following = scene.World.Nodes().Where(node => node is { IsReady: true, WaitsForReboot: false });
        if (scene.Plan.Spec.OperatingSystem.Pinned || random.AnyOf(following) is not { } node)
            return "";

        var flatcar = new FlatcarUpdates(node.Machine.Disk);
        flatcar.BeginDownload();
        scene.Agenda.After(random.Minutes(2, 20), () =>
        {
            if (node.Machine.IsUp)
                flatcar.FinishDownload();
        });
        return $"'{node.Name}' downloads an update. ";
    }
}
