namespace Masterplan.Activities.Records;

public static class SpecRevision
{
    /// <summary>An empty spec keeps the known one. 0 workers leaves their number to the spec.</summary>
    public static string Next(ClusterRow? known, string name, string specYaml, int workers, string? pool = null)
    {
        var yaml = specYaml.Length > 0 || known is null ? specYaml : known.SpecYaml;
        var spec = ClusterSpecReader.Read(yaml, name);
        if (specYaml.Length > 0)
        {
            yaml = WithAutoscaled(yaml, spec, known is null ? null : ClusterSpecReader.Read(known.SpecYaml, name));
            spec = ClusterSpecReader.Read(yaml, name);
        }

        if (workers > 0)
        {
            new ClusterPlan(spec).WorkersOf(pool);
            var (_, grown, held) = spec.PoolsOfWorkers().First(candidate => candidate.Name == ClusterPlan.PoolName(pool));
            yaml = SpecEditor.WithNumbers(yaml, grown, held, workers, Skipped(held, workers));
            spec = ClusterSpecReader.Read(yaml, name);
        }

        if (specYaml.Length > 0 && RepelsAddOns(new(spec), []))
            throw new ConfigurationException($"The spec of cluster '{name}'", "addOns", "Every worker has a NoSchedule or NoExecute taint, "
                + "so the add-ons would never start. Add a worker without such taints, or switch the add-ons off.");
        if (known is not null)
            Compare(known, name, spec);
        else if (KubernetesVersion.Parse(spec.Kubernetes.Version).Minor < SupportedVersions.OldestNewMinor)
            throw new ConfigurationException($"The spec of cluster '{name}'", "kubernetes.version", $"New clusters start with "
                + $"v1.{SupportedVersions.OldestNewMinor} or later, because {spec.Kubernetes.Version} gets no more security fixes soon.");
        return yaml;
    }

    /// <summary>CoreDNS and metrics-server can run on masters too.</summary>
    public static bool RepelsAddOns(ClusterPlan plan, IEnumerable<string> leaving) =>
        plan.Workers.ExceptBy(leaving, node => node.Name).ToList() is { Count: > 0 } workers && workers.TrueForAll(IsTainted)
        && (plan.Spec.AddOns is { Ingress: not "none" } or { Volumes: true }
            || (plan.Masters.All(IsTainted) && plan.Spec.AddOns is { CoreDns: true } or { MetricsServer: true }));

    private static bool IsTainted(PlannedNode node) => node.Pool.Taints.Any(text => NodeTaint.Parse(text)!.Effect != "PreferNoSchedule");

    /// <summary>cluster-autoscaler decides how many workers a pool has, whatever an older file says.</summary>
    private static string WithAutoscaled(string yaml, ClusterSpec wanted, ClusterSpec? current)
    {
        foreach (var (path, name, pool) in wanted.PoolsOfWorkers().Where(pool => pool.Pool.Autoscale.IsOn()))
        {
            var held = current?.PoolsOfWorkers().FirstOrDefault(known => known.Name == name).Pool;
            if (held is null && pool.Count > pool.Autoscale.Max)
                throw new ConfigurationException($"The spec of cluster '{wanted.Name}'", $"{path}.count",
                    $"{pool.Count} workers are more than autoscale.max allows; use {pool.Autoscale.Min} to {pool.Autoscale.Max}.");
            held ??= pool;
            var count = Math.Max(held.Count, pool.Autoscale.Min);
            yaml = SpecEditor.WithNumbers(yaml, name, pool, count, Skipped(held with { Autoscale = pool.Autoscale }, count));
        }

        return yaml;
    }

    /// <summary>An autoscaled pool uses skipped numbers again. Otherwise, its list would never end.</summary>
    private static IReadOnlyList<int> Skipped(WorkersSpec pool, int count) =>
        pool.Autoscale.IsOn() && count > pool.Count ? [.. pool.Skip.Order().Skip(count - pool.Count)] : pool.Skip;

    private static void Compare(ClusterRow known, string name, ClusterSpec wanted)
    {
        var current = ClusterSpecReader.Read(known.SpecYaml, name);
        var faults = new List<ConfigurationFault>();
        if (wanted.Kubernetes.Version != current.Kubernetes.Version && wanted.Kubernetes.Version != known.Version)
            faults.Add(new("kubernetes.version",
                $"The cluster runs {known.Version}; run `masterplan upgrade {name} --to {wanted.Kubernetes.Version}` to change it."));
        if (wanted.Masters.Count < current.Masters.Count)
            faults.Add(new("masters.count",
                $"The cluster has {current.Masters.Count} masters. Masters can be added and replaced, but not removed."));
        var workers = new ClusterPlan(wanted).Workers.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var (_, pool, held) in current.PoolsOfWorkers())
        {
            var (path, _, next) = wanted.PoolsOfWorkers().FirstOrDefault(other => other.Name == pool, ("workerPools", pool, new()));
            var option = pool == ClusterPlan.Word(NodeRole.Worker) ? "" : $"--pool {pool} ";
            if (next.Count < held.Count)
                faults.Add(new($"{path}.count",
                    $"The cluster has {held.Count} workers{(option.Length > 0 ? $" in pool '{pool}'" : "")}; this command only adds, "
                        + $"and {next.Count} are fewer. Run `masterplan worker-remove {name} {option}--workers {next.Count}` to remove."));
            else if (new ClusterPlan(current).WorkersOf(pool).Select(node => node.Name).Where(node => !workers.Contains(node))
                .ToList() is { Count: > 0 } lost)
                faults.Add(new($"{path}.skip",
                    $"The spec leaves out {string.Join(", ", lost)}. Write `skip: [{string.Join(", ", held.Skip)}]` to keep them, or "
                        + $"remove them with `masterplan worker-remove {name} --node {string.Join(" --node ", lost)}`."));
        }

        foreach (var (path, pool, next) in wanted.Pools())
            if (current.Pools().Any(held => held.Name == pool && held.Pool.Count > 0 && held.Pool.AntiAffinity != next.AntiAffinity))
                faults.Add(new($"{path}.antiAffinity", "It cannot be changed for existing nodes. Keep it, or use a new pool for workers."));
        if (KubernetesVersion.Parse(wanted.Etcd.Version) < KubernetesVersion.Parse(current.Etcd.Version))
            faults.Add(new("etcd.version", $"The cluster has {current.Etcd.Version}; an "
                + $"older etcd may not read its data, so the version only rises, and {wanted.Etcd.Version} is older."));
        faults.AddRange(Fixed(current, wanted).Where(member => member.Before != member.After).Select(member => new ConfigurationFault(
            member.Path, $"It is '{member.Before}' and fixed once the cluster is built; '{member.After}' needs a new cluster.")));
        if (faults.Count > 0)
            throw new ConfigurationException($"The new spec of cluster '{name}'", faults);
    }

    private static (string Path, string Before, string After)[] Fixed(ClusterSpec current, ClusterSpec wanted) =>
    [
        ("zone", current.Zone, wanted.Zone),
        ("network.plugin", current.Network.Plugin, wanted.Network.Plugin),
        ("network.private", current.Network.Private, wanted.Network.Private),
        ("network.podCidr", current.Network.PodCidr, wanted.Network.PodCidr),
        ("kubernetes.serviceCidr", current.Kubernetes.ServiceCidr, wanted.Kubernetes.ServiceCidr),
        ("kubernetes.clusterDomain", current.Kubernetes.ClusterDomain, wanted.Kubernetes.ClusterDomain),
        ("kubernetes.apiPort", $"{current.Kubernetes.ApiPort}", $"{wanted.Kubernetes.ApiPort}"),
        ("network.vxlanPort", $"{current.Network.VxlanPort}", $"{wanted.Network.VxlanPort}"),
    ];
}
