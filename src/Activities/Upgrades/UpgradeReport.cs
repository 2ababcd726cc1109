using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health;
using Masterplan.Activities.Health.Findings;
using Masterplan.Activities.Health.Rules;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Drains;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Upgrades;

internal sealed class UpgradeReport
{
    /// <summary>The upgrade fails at once.</summary>
    public List<ConfigurationFault> VersionFaults { get; } = [];

    /// <summary>The upgrade waits for these to end. They include what could not be reached.</summary>
    public List<string> Obstacles { get; } = [];

    /// <summary>The upgrade starts, but these should be fixed first.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Recommendations, which do not fail `upgrade --check`.</summary>
    internal List<string> Advice { get; } = [];

    /// <summary>What the drains destroy for good.</summary>
    public List<string> Losses { get; } = [];

    /// <summary>What the drains do to each workload.</summary>
    public List<WorkloadForecast> Workloads { get; } = [];

    /// <summary>Only vital problems delay an upgrade, because it may be the fix of the others.</summary>
    internal void Add(ClusterSnapshot snapshot, KubernetesVersion current, string target)
    {
        var unbuilt = snapshot.Plan.AllNodes
            .ExceptBy(snapshot.Built.Select(node => node.Name), node => node.Name)
            .Select(node => NodeRule.OfReadiness(node.Name, snapshot.FindNode(node.Name)));
        var vital = Conditions.Of(snapshot).Concat(unbuilt).Where(IsVital);

        foreach (var problem in Expectation.Of(vital, baseline: null, Tolerance.Endless).Problems)
        {
            if (problem is { Kind: ConditionKind.Resource, IsFalse: true, IsGrave: false })
                Warnings.Add(problem.Cause);
            else
                Obstacles.Add(Describe(problem, snapshot));
        }

        List<V1Node> nodes = [.. snapshot.Nodes.Value?.Values ?? []];
        var kubelets = nodes
            .Where(node => KubernetesVersion.TryParse(node.KubeletVersion(), out _))
            .ToDictionary(node => node.Name(), node => KubernetesVersion.Parse(node.KubeletVersion()));
        VersionFaults.AddRange(UpgradeRules.Check(current, target, kubelets));
        Advice.AddRange(ContainerdSupport.Warnings(nodes, KubernetesVersion.Parse(target)));
    }

    /// <summary>The upgrade pulls images on every node, and takes each master away.</summary>
    private static bool IsVital(Condition condition) => condition.Key.Split('/') switch
    {
        ["machine", _] or [ApiServerRule.Key] or ["etcd", _, "quorum"] => true,
        ["node" or ApiServerRule.Key, _] or ["etcd", ..] or ["unit", "containerd", _] => condition.IsFalse,
        _ => false,
    };

    private static string Describe(Condition problem, ClusterSnapshot snapshot) => problem.Key.Split('/') switch
    {
        ["machine", var node] => $"Node '{node}' cannot be reached: {snapshot.Machines.GetValueOrDefault(node).Reason}",
        ["etcd", var id, _] => $"{id}-etcd is not healthy. {problem.Text}",
        _ => problem.Text,
    };
}
