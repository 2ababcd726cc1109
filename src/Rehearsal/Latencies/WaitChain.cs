using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Rehearsal.Latencies;

/// <summary>The longest chain of waits that a run could not avoid. Parallel waits count once, by the longest.</summary>
internal static class WaitChain
{
    /// <summary>Needed before the first instance. Rules and attachments follow while nodes boot.</summary>
    private static readonly string[] Resources = ["register-template", "create-elastic-ip", "create-security-group",
        "create-anti-affinity-group"];

    /// <summary>Cloud resources, a new template's first master, the other instances, etcd, API server, workers, add-ons.</summary>
    public static double OfBuild(ClusterPlan plan, IReadOnlyCollection<LatencyLog.Entry> waits)
    {
        var log = new Waits(waits);
        var alone = log.Longest("register-template") > 0 ? 1 : 0;
        var first = plan.Masters.Take(alone).Sum(node => log.Launch(node.Name));
        var masters = plan.Masters.Skip(alone).Select(node => log.Launch(node.Name)).DefaultIfEmpty(0).Max();
        var workers = plan.Workers.Select(node => log.Launch(node.Name) + log.Longest(node.Name, LatencySteps.ImagePull))
            .DefaultIfEmpty(0).Max();
        return Resources.Max(log.Longest) + first + Math.Max(masters + ControlPlane(plan, log), workers) + Joining(plan, log);
    }

    /// <summary>Preparations in parallel, then one node after another.</summary>
    public static double OfUpgrade(ClusterPlan plan, IReadOnlyCollection<LatencyLog.Entry> waits)
    {
        var log = new Waits(waits);
        return plan.AllNodes.Max(node => log.Sum(node.Name, LatencySteps.ImagePull))
            + plan.AllNodes.Sum(node => log.Sum(node.Name) - log.Sum(node.Name, LatencySteps.ImagePull));
    }

    /// <summary>One master after another, then all workers in parallel.</summary>
    public static double OfRenewal(ClusterPlan plan, IReadOnlyCollection<LatencyLog.Entry> waits)
    {
        var log = new Waits(waits);
        return plan.Masters.Sum(node => log.Sum(node.Name)) + plan.Workers.Select(node => log.Sum(node.Name)).DefaultIfEmpty(0).Max();
    }

    /// <summary>Workers in parallel: the pods first, then the instance.</summary>
    public static double OfRemoval(IReadOnlyCollection<LatencyLog.Entry> waits)
    {
        var log = new Waits(waits);
        return waits.Where(wait => wait.Step == "delete-instance")
            .Select(wait => log.Longest(wait.Subject, LatencySteps.Stop) + wait.Seconds).DefaultIfEmpty(0).Max();
    }

    /// <summary>All instances in parallel, all rules in parallel, then the rest in sequence.</summary>
    public static double OfTeardown(IReadOnlyCollection<string> nodes, IReadOnlyCollection<LatencyLog.Entry> waits)
    {
        var operations = waits.Where(
            wait => wait.Step.Contains("delete-", StringComparison.Ordinal) || wait.Step.Contains("detach-", StringComparison.Ordinal))
            .ToLookup(wait => nodes.Contains(wait.Subject) ? "instance" : wait.Step == "delete-rule-from-security-group" ? "rule" : "",
                wait => wait.Seconds);
        return operations["instance"].DefaultIfEmpty(0).Max() + operations["rule"].DefaultIfEmpty(0).Max() + operations[""].Sum();
    }

    /// <summary>The API server starts together with etcd, but serves only after the election of a leader.</summary>
    private static double ControlPlane(ClusterPlan plan, Waits log)
    {
        var election = plan.Masters.Max(node => log.Longest(node.Name, LatencySteps.EtcdElection));
        return plan.Masters.Max(node => Images(log, node)
            + Math.Max(log.Longest(node.Name, LatencySteps.EtcdStart) + election, log.Longest(node.Name, LatencySteps.ApiServerStart)));
    }

    /// <summary>A worker has its images by now. haproxy starts first, then the node registers, then the pods of add-ons start.</summary>
    private static double Joining(ClusterPlan plan, Waits log) =>
        plan.Workers
            .Select(node => log.Longest(node.Name, LatencySteps.Stop) + log.Longest(node.Name, LatencySteps.PodStart) + AddOns(log, node))
            .Append(plan.Masters.Max(node => AddOns(log, node)))
            .Max();

    /// <summary>containerd restarts with its configuration, then pulls the images of static pods.</summary>
    private static double Images(Waits log, PlannedNode node) =>
        log.Longest(node.Name, LatencySteps.Stop) + log.Longest(node.Name, LatencySteps.ImagePull);

    private static double AddOns(Waits log, PlannedNode node) =>
        log.Longest(node.Name, LatencySteps.NodeReady) + log.Longest(node.Name, LatencySteps.AddOnPull)
            + log.Longest(node.Name, LatencySteps.AddOnStart);

    private sealed class Waits(IReadOnlyCollection<LatencyLog.Entry> waits)
    {
        private readonly ILookup<string, LatencyLog.Entry> _bySubject = waits.ToLookup(wait => wait.Subject, StringComparer.Ordinal);

        public double Longest(string step) => waits.Where(wait => wait.Step == step).Select(wait => wait.Seconds).DefaultIfEmpty(0).Max();

        public double Longest(string subject, string step) =>
            _bySubject[subject].Where(wait => wait.Step == step).Select(wait => wait.Seconds).DefaultIfEmpty(0).Max();

        public double Sum(string subject, string? step = null) =>
            _bySubject[subject].Where(wait => step is null || wait.Step == step).Sum(wait => wait.Seconds);

        public double Launch(string node) => Longest(node, "create-instance") + Longest(node, LatencySteps.Boot);
    }
}

/// <summary>Operations of the cloud are recorded under their own commands.</summary>
internal static class LatencySteps
{
    public const string Boot = "boot";

    /// <summary>Of a static pod, or pulled by an activity.</summary>
    public const string ImagePull = "image-pull";

    /// <summary>Of a pod that was created through the API server.</summary>
    public const string AddOnPull = "add-on-pull";
    public const string EtcdStart = "etcd-start";
    public const string EtcdElection = "etcd-election";
    public const string ApiServerStart = "apiserver-start";
    public const string NodeReady = "node-ready";

    /// <summary>Of a static pod.</summary>
    public const string PodStart = "pod-start";

    /// <summary>Of a pod that was created through the API server.</summary>
    public const string AddOnStart = "add-on-start";
    public const string Stop = "stop";
}
