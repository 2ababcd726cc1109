using Masterplan.Host.Simulation.Actors;
using Masterplan.Host.Simulation.Checks;

namespace Masterplan.Host.Simulation.Events;

/// <summary>A team keeps its spec in Git. Each kind leads two episodes in a row.</summary>
internal static class SpecEvents
{
    private static readonly string[] Interruptions = ["cancel", "host-killed", "cloud-away", "worker-hangs"];

    public static IReadOnlyList<EventKind> All { get; } =
    [
        Kind("apply", 10, ResizeAsync),
        Kind("ingress-address", 60, ChangeIngressAsync),
        Kind("os-pin", 40, PinAsync),
    ];

    private static EventKind Kind(string name, int steps, Func<Scene, Random, Task<string?>> happen) =>
        new(name, happen) { Steps = steps, NeedsHost = true, Related = Interruptions };

    private static async Task<string?> ResizeAsync(Scene scene, Random random)
    {
        var spec = scene.Plan.Spec;
        var shrinks = spec.Workers.Count > 2 && !spec.Workers.Autoscale.IsOn();
        spec = spec with { Workers = spec.Workers with { Count = spec.Workers.Count + (shrinks ? -1 : 1) } };
        string[] command = ["apply", scene.Name, "--spec", scene.Terminal.Write(spec, "merged.yaml")];
        if (shrinks && await scene.Terminal.TypeAsync(command) is { IsNewRun: true })
            scene.Break(Promise.Data, "`apply` has begun to remove a worker without a yes.");

        var typed = await scene.Terminal.TypeAsync([.. command, "--yes"], spec);
        return $"A merge asks for {spec.Workers.Count} workers, and the pipeline runs {typed}.";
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
        var isSilent = typed.Plan is { Unreached: [] } plan
            && !plan.Losses.Any(loss => loss.Contains(Tenants.Password));
        if (isProtected && isSilent)
            scene.Break(Promise.Plan, "The plan does not say that a site loses its password.");

        return $"A person asks for Traefik and an elastic IP, and runs {typed}.";
    }

    private static async Task<string?> PinAsync(Scene scene, Random random)
    {
        var spec = scene.Plan.Spec;
        var version = $"{Version.Parse(spec.OperatingSystem.Version).Major + 100}.2.0";
        var system = spec.OperatingSystem with { Version = version, Pinned = true };
        if (random.Next(3) == 0)
            spec = await TriggerEvents.AddAsync(scene, random, spec);

        var typed = await scene.Terminal.ApplyAsync(spec with { OperatingSystem = system });
        return $"A person pins Flatcar {version}, and runs {typed}.";
    }
}
