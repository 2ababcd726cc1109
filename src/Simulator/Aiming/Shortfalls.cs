using Masterplan.Rehearsal.Kubernetes.Objects;

namespace Masterplan.Simulator.Aiming;

/// <summary>
/// The goals of single exercises. Each returns a clause about what the world lacks, or null.
/// </summary>
internal static class Shortfalls
{
    public static string? Unfurnished(Trial trial)
    {
        var (scene, spec) = (trial.Scene, trial.Scene.Plan.Spec);
        if (scene.World.Cluster?.Objects.Find("configmaps", "default", Situations.Marker) is null)
            return "a manifest of the spec is not installed";
        var addOns = scene.World.Cluster.Objects.List("deployments", "kube-system");
        if (!addOns.Any(one => one.Name() == "coredns" && one.Number("status", "readyReplicas") > 0))
            return "CoreDNS does not run";
        var unpublished = scene.World.Nodes()
            .Where(node => scene.IsMaster(node) ? spec.Access.ApiElasticIp : spec.AddOns.IngressElasticIp)
            .Where(node => scene.Plan.FindNode(node.Name) is { HasPublicAddress: true })
            .FirstOrDefault(node => !scene.World.HasElasticIp(node.Id));
        return If(unpublished is not null, $"'{unpublished?.Name}' is not behind its elastic IP");
    }

    public static string? NotRebooted(Trial trial) =>
        If(trial.Scene.World.Nodes().Any(node => node.WaitsForReboot), "a node still waits for its reboot");

    public static string? NotPatched(Trial trial)
    {
        var newest = trial.Scene.Internet.Releases.Newest(trial.Scene.Version.Minor);
        var isMissing = trial.Scene.World.Nodes().Any(node => node.Kubelet != $"{newest}");
        return If(isMissing, $"{newest} is not installed");
    }

    public static string? StrayNode(Trial trial)
    {
        var world = trial.Scene.World;
        var hasStray = world.Cluster!.Objects.List("nodes").Count() > world.Nodes().Count;
        return If(hasStray, "the Node of a deleted machine is left");
    }

    public static string? NeedlessReplacement(Trial trial) =>
        If(trial.Scene.Built.Count > trial.Scene.World.Nodes().Count,
            "a worker that needed a reboot was deleted");

    public static string? NeedlessReboot(Trial trial) =>
        If(trial.Scene.World.Nodes().Any(node => node.Machine.State.BootedAt > trial.Began),
            "a worker was rebooted, although only its kubelet had stopped");

    public static string? OldWorker(Trial trial)
    {
        var names = trial.Scene.Plan.WorkersOf(null).Select(worker => worker.Name);
        var workers = trial.Scene.World.Nodes().IntersectBy(names, node => node.Name);
        return If(workers.Any(node => node.Machine.State.BootedAt < trial.Began),
            "a worker has its old disk");
    }

    public static string? NotRestored(Trial trial)
    {
        var isLeft = trial.Scene.Workloads.Find("configmaps", Situations.Marker) is not null;
        return If(isLeft, "an object is left that is newer than the backup");
    }

    public static string? NotRenewed(Trial trial) =>
        If(trial.Scene.World.FirstExpiry()?.NotAfter < trial.Scene.Now.AddDays(7),
            "a certificate expires soon");

    public static string? NotCopied(Trial trial) =>
        If(!(trial.Scene.Internet.LastCopy >= trial.Began), "the bucket has no new backup");

    public static string? NotExposed(Trial trial)
    {
        var service = trial.Scene.Workloads.Find("services", Situations.Marker);
        return If(!service.Items("status", "loadBalancer", "ingress").Any(), "the Service has no address");
    }

    private static string? If(bool isMissed, string clause) => isMissed ? clause : null;
}
