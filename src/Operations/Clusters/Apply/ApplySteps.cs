using Masterplan.Activities.Clusters.Specs;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Bootstrap;
using Masterplan.Operations.Clusters.Masters;
using Masterplan.Operations.Clusters.Upgrades;
using Masterplan.Operations.Clusters.Workers;

namespace Masterplan.Operations.Clusters.Apply;

/// <summary>One run of an apply, and the cluster after it.</summary>
internal sealed record ApplyStep(Operation Operation, RunInput Input, string Title, ClusterSpec After);

/// <summary>Chooses the operations that make a cluster equal to a file.</summary>
internal static class ApplySteps
{
    /// <summary>
    /// Workers leave before an upgrade, which may fail at a broken one.
    /// Built workers leave last if their successors are not built yet.
    /// </summary>
    public static IEnumerable<ApplyStep> Between(
        ClusterSpec current, ClusterSpec wanted, IReadOnlyList<string> built, RunInput file)
    {
        var hasSuccessors = Names(wanted).Except(Names(current).Intersect(built)).Any();
        var surplus = Names(current).Except(Names(wanted)).ToList();
        var leaving = surplus.FindAll(name => hasSuccessors && built.Contains(name));
        if (surplus.Except(leaving).ToList() is [_, ..] first)
        {
            var staying = new ClusterPlan(current).Workers.ExceptBy(first, node => node.Name);
            current = WithWorkers(current, current.WorkerPools, [.. staying]);
            yield return Removal(first, current);
        }

        if (wanted.Masters.Count is var count && count < current.Masters.Count)
        {
            current = current with { Masters = current.Masters with { Count = count } };
            yield return Step<MasterRemoveOperation>(MasterRemoveOperation.Masters, count, $"Lower the masters to {count}", current);
        }

        if (wanted.Kubernetes.Version is var version && version != current.Kubernetes.Version)
        {
            // With two replicas on the last worker, the budget of NGINX would refuse that worker's drain.
            var hasShrunk = surplus.Count > leaving.Count;
            if (hasShrunk && current.AddOns.Runs(IngressRules.Nginx) && UntaintedWorkers(current) == 1)
                yield return Bootstrap("Scale the add-ons down", current);

            current = current with { Kubernetes = current.Kubernetes with { Version = version } };
            yield return Upgrade(wanted.Kubernetes, current);
        }

        if (leaving.Count > 0)
        {
            yield return Bootstrap("Add the new workers", WithBoth(current, wanted, leaving));
            yield return Removal(leaving, wanted);
        }

        yield return Last(wanted, file);
    }

    public static ApplyStep Last(ClusterSpec wanted, RunInput file) =>
        new(Operation.Of<BootstrapOperation>(), file, "Apply the spec", wanted);

    /// <summary>A pool that loses workers keeps its settings meanwhile. New ones might replace a machine that is about to leave.</summary>
    private static ClusterSpec WithBoth(ClusterSpec current, ClusterSpec wanted, List<string> leaving)
    {
        var before = new ClusterPlan(current);
        var shrinking = leaving.ConvertAll(name => before.Node(name).PoolName);
        var pools = current.WorkerPools.Where(pool => shrinking.Contains(pool.Name)).UnionBy(wanted.WorkerPools, pool => pool.Name);
        var spec = shrinking.Contains(ClusterPlan.PoolName(null)) ? wanted with { Workers = current.Workers } : wanted;
        return WithWorkers(spec, pools, [.. before.Workers, .. new ClusterPlan(wanted).Workers]);
    }

    private static int UntaintedWorkers(ClusterSpec spec) =>
        new ClusterPlan(spec).Workers.Count(node => node.Pool.Taints.Count == 0);

    private static ApplyStep Bootstrap(string title, ClusterSpec spec) =>
        Step<BootstrapOperation>(BootstrapOperation.Spec, SpecWriter.Generated + SpecWriter.Write(spec), title, spec);

    private static ApplyStep Upgrade(KubernetesSpec wanted, ClusterSpec after)
    {
        var step = Step<UpgradeOperation>(UpgradeOperation.Version, wanted.Version, $"Upgrade to {wanted.Version}", after);
        if (wanted.UpgradeSoak.Length > 0)
            step.Input.Values[UpgradeOperation.Soak.Name] = wanted.UpgradeSoak;
        if (wanted.UpgradeApproval)
            step.Input.Values[UpgradeOperation.Approval.Name] = true;

        return step;
    }

    private static ApplyStep Removal(List<string> nodes, ClusterSpec after) =>
        Step<WorkerRemoveOperation>(WorkerRemoveOperation.Nodes, string.Join(',', nodes), "Remove " + string.Join(", ", nodes), after);

    private static ApplyStep Step<T>(OperationInput input, object value, string title, ClusterSpec after)
        where T : Operation =>
        new(Operation.Of<T>(), new(RunInput.Of(after.Name, (input, value)).Values) { FollowsOtherRuns = true }, title, after);

    private static IEnumerable<string> Names(ClusterSpec spec) => new ClusterPlan(spec).Workers.Select(node => node.Name);

    private static ClusterSpec WithWorkers(ClusterSpec spec, IEnumerable<WorkerPoolSpec> pools, IReadOnlyList<PlannedNode> workers)
    {
        return spec with
        {
            Workers = Numbered(spec.Workers, ClusterPlan.PoolName(null)),
            WorkerPools = [.. pools.Select(pool => Numbered(pool, pool.Name))],
        };

        T Numbered<T>(T pool, string name)
            where T : WorkersSpec
        {
            var numbers = workers.Where(node => node.PoolName == name).Select(node => node.Number).ToHashSet();
            return pool with { Count = numbers.Count, Skip = [.. Enumerable.Range(1, numbers.DefaultIfEmpty().Max()).Except(numbers)] };
        }
    }
}
