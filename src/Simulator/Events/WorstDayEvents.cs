using Masterplan.Activities.Clusters.Records;
using Masterplan.Rehearsal.Kubernetes.Api;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Simulator.Checks;

namespace Masterplan.Simulator.Events;

/// <summary>Disasters, and the precautions against them.</summary>
internal static class WorstDayEvents
{
    public const string Space = "wiki";
    public const string Claim = "pages";
    public const string Job = "import";

    private static readonly string[] Interruptions = ["cancel", "host-killed", "cloud-away", "master-hangs"];

    public static IReadOnlyList<EventKind> All { get; } =
    [
        Kind("masters-lost", 60, LoseMastersAsync) with { HappensTwice = false },
        Kind("namespace-deleted", 2, DeleteNamespaceAsync),
        Kind("rotation", 80, RotateAsync),
        Kind("protection", 2, ProtectAsync),
    ];

    public static JsonObject? FindSpace(Scene scene) =>
        scene.World.Cluster?.Objects.Find("namespaces", "", Space);

    private static EventKind Kind(string name, int steps, Func<Scene, Random, Task<string?>> happen) =>
        new(name, happen) { Steps = steps, NeedsHost = true, Related = Interruptions, HappensTwice = true };

    private static async Task<string?> LoseMastersAsync(Scene scene, Random random)
    {
        var masters = scene.World.Nodes().Where(node => scene.IsMaster(node) && node.IsUp).ToArray();
        if (masters.Length == 0 || scene.World.World.Etcds.LastSnapshot is null)
            return null;

        random.Shuffle(masters);
        var lost = masters[..random.Next(1, masters.Length + 1)];
        foreach (var master in lost)
        {
            scene.Injuries.Add(master);
            master.Machine.IsBroken = true;
            await master.Machine.Hang();
        }

        var typed = await scene.Terminal.TypeAsync($"recover {scene.Name}");
        return $"The hardware of {lost.Length} of {masters.Length} masters dies. A person runs {typed}.";
    }

    private static async Task<string?> DeleteNamespaceAsync(Scene scene, Random random)
    {
        var undelete = $"undelete {scene.Name} --namespace {Space}";
        if (scene.Runs.Has(WorkflowIds.Undelete))
            return $"Another member of the team runs {await scene.Terminal.TypeAsync(undelete)}.";

        if (FindSpace(scene) is not { } space)
        {
            if (!scene.Workloads.Try(Install))
                return null;

            // The backup has to know the claim's volume.
            await Task.Delay(TimeSpan.FromMinutes(1), scene.Clock);
            var backup = await scene.Terminal.TypeAsync($"backup {scene.Name}");
            return $"A team creates a namespace with a kept volume, and runs {backup}.";
        }

        if (!scene.Workloads.Try(objects => objects.Delete("namespaces", space)))
            return null;

        var typed = await scene.Terminal.TypeAsync(undelete);
        return $"The team deletes its namespace by mistake, and runs {typed}.";
    }

    private static void Install(Registry objects)
    {
        var claim = Yaml.Parse($$"""
            metadata: {name: {{Claim}} }
            spec: {storageClassName: exoscale-sbs-retain, accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi} } }
            """);
        var job = Yaml.Parse($$"""
            metadata: {name: {{Job}} }
            spec:
              template:
                spec: {restartPolicy: Never, nodeSelector: {pool: ci}, containers: [{name: app, image: app}]}
            """);
        objects.Create("namespaces", "", Json.Of(("metadata", Json.Of(("name", Space)))));
        objects.Create("persistentvolumeclaims", Space, claim!.AsObject());
        objects.Create("jobs", Space, job!.AsObject());
    }

    private static async Task<string?> RotateAsync(Scene scene, Random random)
    {
        var option = "";
        if (await scene.Terminal.StatusAsync() is { Rotation: not null })
            option = " --complete";
        else if (random.Chance(0.3))
            option = $" --leak {random.OneOf(scene.Plan.AllNodes.ToList()).Name}";

        var typed = await scene.Terminal.TypeAsync($"rotate {scene.Name}{option}");
        return $"A person runs {typed}.";
    }

    private static async Task<string?> ProtectAsync(Scene scene, Random random)
    {
        if (!scene.Plan.Spec.Protected || scene.IsEnding || scene.Runs.Has(WorkflowIds.Unprotect))
        {
            var applied = await scene.Terminal.ApplyAsync(scene.Plan.Spec with { Protected = true });
            return $"A person writes protected: true into the spec, and runs {applied}.";
        }

        var typed = await scene.Terminal.TypeAsync($"teardown {scene.Name} --yes");
        if (typed.Run is not null)
            scene.Break(Promise.Data, "The teardown of a protected cluster has begun.");

        return $"A script with the wrong name runs {typed}.";
    }
}
