using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Records;

internal static class SpecRevision
{
    /// <summary>An empty spec keeps the known one. 0 workers leaves their number to the spec.</summary>
    public static string Next(ClusterRow? known, string name, string specYaml, int workers, string? pool = null) =>
        Revise(known, name, new(specYaml) { Workers = workers, Pool = pool }).Yaml;

    /// <summary>Checks what the request changes. A request that changes nothing is never refused.</summary>
    public static ResolvedSpec Revise(ClusterRow? known, string name, SpecRequest request)
    {
        var stored = known?.ReadSpec();
        var isNewText = !SpecText.IsBlank(request.Yaml);
        if (stored is not null && !isNewText && request is { Workers: <= 0, AdoptsDefaults: false, EtcdVersion: "" })
            return stored.Keep();
        var yaml = request.Yaml;
        if (stored is not null)
            yaml = isNewText ? HiddenValues.Restore(yaml, stored) : stored.EditableYaml();
        if (request.EtcdVersion.Length > 0)
            yaml = SpecEditor.WithEtcdVersion(yaml, request.EtcdVersion);

        var next = Resolve(yaml);
        if (isNewText && WithAutoscaled(yaml, next.Spec, stored?.LastKnown) is var edited && edited != yaml)
            (yaml, next) = (edited, Resolve(edited));

        if (request.Workers > 0)
        {
            new ClusterPlan(next.Spec).WorkersOf(request.Pool);
            var (_, grown, held) = next.Spec.PoolsOfWorkers().First(candidate => candidate.Name == ClusterPlan.PoolName(request.Pool));
            next = Resolve(SpecEditor.WithNumbers(yaml, grown, held, request.Workers, Skipped(held, request.Workers)));
        }

        if (isNewText)
            CheckAddOns(stored?.LastKnown, next.Spec);
        if (stored is null)
            CheckNew(next.Spec);
        else if (stored.LastKnown is { } current)
            Compare(current, name, next.Spec, request.FollowsOtherRuns);
        return next;

        ResolvedSpec Resolve(string text) =>
            stored?.Revise(text, request.AdoptsDefaults, citesLines: isNewText) ?? ResolvedSpec.OfNewCluster(text, name);
    }

    private static void CheckAddOns(ClusterSpec? current, ClusterSpec wanted)
    {
        if (RepelsAddOns(new(wanted), []) && (current is null || !RepelsAddOns(new(current), [])))
            throw new ConfigurationException($"The spec of cluster '{wanted.Name}'", "addOns",
                "Every worker has a NoSchedule or NoExecute taint, so the add-ons would never start. "
                    + "Add a worker without such taints, or switch the add-ons off.");
    }

    private static void CheckNew(ClusterSpec spec)
    {
        var oldest = OldestKubernetes.Lower(SupportedVersions.OldestNewMinor);
        if (KubernetesVersion.Parse(spec.Kubernetes.Version).Minor < oldest)
            throw new ConfigurationException($"The spec of cluster '{spec.Name}'", "kubernetes.version", $"New clusters start with "
                + $"v1.{oldest} or later, because {spec.Kubernetes.Version} gets no more security fixes soon.");
    }

    /// <summary>Whether taints would keep an add-on from starting once these workers have left.</summary>
    public static bool RepelsAddOns(ClusterPlan plan, IEnumerable<string> leaving)
    {
        var workers = plan.Workers.ExceptBy(leaving, node => node.Name).ToList();
        if (workers.Count == 0 || !workers.TrueForAll(IsTainted))
            return false;
        var placements = AddOnCatalog.All.Where(addOn => addOn.IsWanted(plan.Spec)).Select(addOn => addOn.Placement).ToList();
        if (placements.Contains(AddOnPlacement.UntaintedWorker))
            return true;
        return placements.Contains(AddOnPlacement.UntaintedNode) && plan.Masters.All(IsTainted);
    }

    private static bool IsTainted(PlannedNode node) =>
        node.Pool.Taints.Any(text => NodeTaint.Parse(text) is { Effect: not "PreferNoSchedule" });

    /// <summary>cluster-autoscaler decides how many workers a pool has, whatever an older file says.</summary>
    private static string WithAutoscaled(string yaml, ClusterSpec wanted, ClusterSpec? current)
    {
        var (pools, numbers) = (current?.PoolsOfWorkers(), new List<PoolNumbers>());
        foreach (var (path, name, pool) in wanted.PoolsOfWorkers().Where(pool => pool.Pool.Autoscale.IsOn()))
        {
            var held = pools?.FirstOrDefault(known => known.Name == name).Pool;
            if (held is null && pool.Count > pool.Autoscale.Max)
                throw new ConfigurationException($"The spec of cluster '{wanted.Name}'", $"{path}.count",
                    $"{pool.Count} workers are more than autoscale.max allows; use {pool.Autoscale.Min} to {pool.Autoscale.Max}.");
            held ??= pool;
            var count = Math.Max(held.Count, pool.Autoscale.Min);
            numbers.Add(new(name, pool, count, Skipped(held with { Autoscale = pool.Autoscale }, count)));
        }

        return SpecEditor.WithNumbers(yaml, numbers);
    }

    /// <summary>An autoscaled pool uses skipped numbers again. Otherwise, its list would never end.</summary>
    private static IReadOnlyList<int> Skipped(WorkersSpec pool, int count) =>
        pool.Autoscale.IsOn() && count > pool.Count ? [.. pool.Skip.Order().Skip(count - pool.Count)] : pool.Skip;

    /// <summary>The differences that need an upgrade or a removal.</summary>
    private static List<ConfigurationFault> OfOtherOperations(ClusterSpec current, string name, ClusterSpec wanted)
    {
        var faults = new List<ConfigurationFault>();
        if (wanted.Kubernetes.Version != current.Kubernetes.Version)
            faults.Add(new("kubernetes.version", $"The cluster runs {current.Kubernetes.Version}; "
                + $"run `masterplan upgrade {name} --to {wanted.Kubernetes.Version}` to change it."));
        if (wanted.Masters.Count < current.Masters.Count)
            faults.Add(new("masters.count", $"The cluster has {current.Masters.Count} masters; this command only adds. "
                + $"Run `masterplan master-remove {name} --masters {wanted.Masters.Count}` to remove."));
        var workers = new ClusterPlan(wanted).Workers.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var leftOut = new ClusterPlan(current).Workers.Where(node => !workers.Contains(node.Name))
            .ToLookup(node => node.PoolName, node => node.Name, StringComparer.Ordinal);
        var wantedPools = wanted.PoolsOfWorkers();
        foreach (var (_, pool, held) in current.PoolsOfWorkers())
        {
            var (path, _, next) = wantedPools.FirstOrDefault(other => other.Name == pool, ("workerPools", pool, new()));
            var option = pool == ClusterPlan.Word(NodeRole.Worker) ? "" : $"--pool {pool} ";
            if (next.Count < held.Count)
                faults.Add(new($"{path}.count",
                    $"The cluster has {held.Count} workers{(option.Length > 0 ? $" in pool '{pool}'" : "")}; this command only adds, "
                        + $"and {next.Count} are fewer. Run `masterplan worker-remove {name} {option}--workers {next.Count}` to remove."));
            else if (leftOut[pool].ToList() is { Count: > 0 } lost)
                faults.Add(new($"{path}.skip",
                    $"The spec leaves out {string.Join(", ", lost)}. Write `skip: [{string.Join(", ", held.Skip)}]` to keep them, or "
                        + $"remove them with `masterplan worker-remove {name} --node {string.Join(" --node ", lost)}`."));
        }

        return faults;
    }

    private static void Compare(ClusterSpec current, string name, ClusterSpec wanted, bool followsOtherRuns)
    {
        var faults = followsOtherRuns ? [] : OfOtherOperations(current, name, wanted);
        var currentPools = current.Pools();
        foreach (var (path, pool, next) in wanted.Pools())
            if (currentPools.Any(held => held.Name == pool && held.Pool.Count > 0 && held.Pool.AntiAffinity != next.AntiAffinity))
                faults.Add(new($"{path}.antiAffinity", "It cannot be changed for existing nodes. Keep it, or use a new pool for workers."));
        if (KubernetesVersion.TryParse(current.Etcd.Version, out var running)
            && KubernetesVersion.TryParse(wanted.Etcd.Version, out var etcd) && etcd < running)
            faults.Add(new("etcd.version", $"The cluster has {current.Etcd.Version}; an "
                + $"older etcd may not read its data, so the version only rises, and {wanted.Etcd.Version} is older."));
        faults.AddRange(Retreats(current, name, wanted));
        faults.AddRange(Fixed(current, wanted).Where(member => member.Before != member.After).Select(member => new ConfigurationFault(
            member.Path, $"It is '{member.Before}' and fixed once the cluster is built; '{member.After}' needs a new cluster.")));
        if (faults.Count > 0)
            throw new ConfigurationException($"The new spec of cluster '{name}'", faults);
    }

    private static IEnumerable<ConfigurationFault> Retreats(ClusterSpec current, string name, ClusterSpec wanted)
    {
        if (wanted.SettingsVersion < current.SettingsVersion)
            yield return new("settingsVersion", $"The cluster has {current.SettingsVersion}, and the version only rises. "
                + "Certificates and add-ons may depend on the newer settings.");
        if (current.Protected && !wanted.Protected && SpecChanges.Between(current, wanted).Count > 1)
            yield return new("protected", "Protection is lifted in a run of its own. "
                + $"Keep `protected: true`, or run `masterplan unprotect {name}` first.");
    }

    private static IEnumerable<(string Path, string Before, string After)> Fixed(ClusterSpec current, ClusterSpec wanted) =>
        from before in SpecField.AllOf(current)
        join after in SpecField.AllOf(wanted) on before.Key equals after.Key
        where before.IsFixed
        select (before.Path, before.Text, after.Text);
}

/// <summary>A text without fields keeps the stored one.</summary>
internal sealed record SpecRequest(string Yaml)
{
    /// <summary>The total of the pool. 0 leaves it to the spec.</summary>
    public int Workers { get; init; }

    public string? Pool { get; init; }

    /// <summary>Empty leaves it to the spec.</summary>
    public string EtcdVersion { get; init; } = "";

    /// <summary>Versions and images that the text does not name become those of this release.</summary>
    public bool AdoptsDefaults { get; init; }

    /// <summary>For checks and plans: other runs remove nodes and upgrade before this text is stored.</summary>
    internal bool FollowsOtherRuns { get; init; }
}
