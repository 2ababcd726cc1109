using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Checks;

/// <summary>How the world differs from what people have asked for. Each difference is a clause.</summary>
internal static class Differences
{
    /// <summary>After this delay, Masterplan itself calls a backup overdue.</summary>
    private static readonly TimeSpan BackupTolerance = TimeSpan.FromHours(2);

    public static IEnumerable<string> Billed(Scene scene) =>
        from resource in scene.World.Resources()
        where resource.IsBilled && scene.Portal.Foreign.All(foreign => foreign.Id != resource.Id)
        select $"the {resource} is still billed";

    public static IEnumerable<string> FromSpec(Scene scene)
    {
        var nodes = scene.World.Nodes();
        var missing = scene.Plan.AllNodes.Select(node => node.Name).Except(nodes.Select(node => node.Name));
        return missing.Select(name => $"'{name}' has no machine")
            .Concat(nodes.Select(node => OfNode(scene, node)).OfType<string>())
            .Concat(OfEtcd(scene, nodes))
            .Concat(DriftEvents.Illnesses(scene).Select(drift => drift.Text))
            .Concat(UsageEvents.Illnesses(scene).Select(illness => illness.Text))
            .Concat(Traffic.Faults(scene).Select(fault => fault.Text))
            .Concat(Encryption.Differences(scene))
            .Concat(Instruments.Missing(scene).Select(one => $"'{one.Node}' lacks {one.Program}"))
            .Concat(ClusterEvents.StoppedAddOns(scene).Select(name => $"the add-on '{name}' has no pod"))
            .Concat(OfReplicas(scene));
    }

    public static string? StaleBackup(Scene scene)
    {
        var spec = scene.Plan.Spec.Backup;
        var hours = spec.EveryMinutes > 0 ? spec.EveryMinutes / 60.0 : spec.EveryHours;
        var (last, place) = scene.Internet.Bucket is null
            ? (scene.World.World.Etcds.LastSnapshot, "snapshot of etcd")
            : (scene.Internet.LastCopy, "backup in the bucket");

        // One backup may be under way. The proven one is additional, and so are precautions until the next backup.
        var kept = spec.Keep + spec.KeepHourly + spec.KeepDaily + spec.KeepWeekly;
        if (hours > 0 && scene.Database.Snapshots.Count > kept + 2 + scene.Runs.Precautions)
            return "old snapshots of a volume are not deleted";

        var age = scene.Now - (last ?? scene.History.Start);
        if (hours == 0 || age <= TimeSpan.FromHours(hours) + BackupTolerance)
            return null;
        return last is null ? $"there is no {place}" : $"the newest {place} is {age.TotalHours:0} hours old";
    }

    private static string? OfNode(Scene scene, NodeState node)
    {
        var version = scene.Plan.Spec.Kubernetes.Version;
        var difference = node switch
        {
            _ when !scene.IsPlanned(node) => "is not in the spec, and is still billed",
            { IsUp: false } => "is down",
            { IsReady: false } => "is not Ready",
            _ when !scene.IsWell(node) => "lacks its API server or a member of etcd",
            { ApiServer: not null } when IsStillOpen(scene, node) => "still has the API's elastic IP",
            _ when KeyEvents.HasWrongKey(node) => "has a wrong encryption key",
            { HasOurCordon: true } => "is still cordoned",
            _ when HasOldDisk(scene, node) => $"still has a disk of {node.Machine.Hardware.DiskGib} GiB",
            _ when node.Kubelet != version => $"has the kubelet {node.Kubelet} instead of {version}",
            { ApiServer: { } server } when server != version => $"has the API server {server} instead of {version}",
            { ApiServer: not null } when MissingFlag(scene, node) is { } flag => $"lacks the API server's flag {flag}",
            _ => node.Taints.Where(IsTemporary).Select(taint => $"still has the taint {taint}").FirstOrDefault(),
        };
        return difference is null ? null : $"'{node.Name}' {difference}";
    }

    private static bool HasOldDisk(Scene scene, NodeState node) =>
        scene.Plan.AllNodes.Any(planned => planned.Name == node.Name && planned.Pool.DiskGib != node.Machine.Hardware.DiskGib)
        && !scene.Excuses.Allow(Excuse.KeptDisks, !scene.WantsNewDisks);

    private static bool IsStillOpen(Scene scene, NodeState master) =>
        !scene.Plan.Spec.Access.ApiElasticIp && scene.World.HasElasticIp(master.Id);

    /// <summary>Masterplan joins some values with its own.</summary>
    private static string? MissingFlag(Scene scene, NodeState master)
    {
        var lines = master.Machine.Disk.ReadText("/etc/kubernetes/manifests/kube-apiserver.yaml")?.Split('\n') ?? [];
        return scene.Plan.Spec.Kubernetes.ApiServer.Flags
            .Where(flag => !lines.Any(line => line.Contains($"--{flag.Key}=") && flag.Value.Split(',').All(line.Contains)))
            .Select(flag => flag.Key)
            .FirstOrDefault();
    }

    private static bool IsTemporary(string taint) =>
        taint.StartsWith("masterplan/", StringComparison.Ordinal) || taint == "node.kubernetes.io/out-of-service";

    private static IEnumerable<string> OfEtcd(Scene scene, IReadOnlyList<NodeState> nodes)
    {
        foreach (var etcd in nodes.SelectMany(node => node.Etcds).Distinct())
        {
            var (members, masters) = (etcd.Register.Members.Count, scene.Plan.Masters.Count);
            if (members != masters)
                yield return $"etcd has {members} members for {masters} masters";
            if (etcd.Keys.Get(RebootSemaphore.Key) is not { } semaphore)
                continue;
            if (JsonNode.Parse(semaphore.Value).Texts("holders").Any())
                yield return "the reboot lock is still held";
        }

        if (scene.World.IsEtcdFull)
            yield return "etcd is full";
    }

    private static IEnumerable<string> OfReplicas(Scene scene) =>
        from wanted in scene.Workloads.Replicas
        let replicas = scene.Workloads.Find("deployments", wanted.Key).Number("spec", "replicas")
        where replicas != wanted.Value
        select $"Deployment '{wanted.Key}' has {replicas ?? 0} replicas instead of {wanted.Value}";
}
