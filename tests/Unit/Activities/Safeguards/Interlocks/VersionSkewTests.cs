using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Safeguards.Interlocks;

namespace Masterplan.Activities.Tests.Safeguards.Interlocks;

public sealed class VersionSkewTests
{
    private const string Node = "kubelet kube-proxy";
    private const string Master = $"{Node} kube-apiserver kube-controller-manager kube-scheduler";

    /// <summary>The cluster lists the minor versions of m1, m2 and w1.</summary>
    [Theory]
    [InlineData("36 36 36", "m1", Master, "v1.37.1", "")]
    [InlineData("37 36 36", "m2", Master, "v1.37.1", "")]
    [InlineData("37 37 36", "w1", Node, "v1.37.1", "")]
    [InlineData("36 36 36", "w1", Node, "v1.36.9", "")]
    [InlineData("38 38 38", "w1", Node, "v1.35.0", "")]
    [InlineData("36 36 37", "w1", Node, "v1.37.0", "")]
    [InlineData("36 36 36", "m1", "kubernetes-etcd", "v1.37.1", "")]
    [InlineData("36 36 36", "w1", Node, "v1.37.1", "kubelet v1.37.1 on 'w1' would be newer than kube-apiserver v1.36.0 on 'm1'")]
    [InlineData("37 36 36", "w1", Node, "v1.37.1", "would be newer than kube-apiserver v1.36.0 on 'm2'")]
    [InlineData("36 36 36", "w1", "kube-proxy", "v1.37.1", "kube-proxy v1.37.1 on 'w1' would be newer")]
    [InlineData("36 36 36", "m1", "kube-scheduler", "v1.37.1", "would be newer than kube-apiserver v1.36.0 on 'm1'")]
    [InlineData("36 36 36", "m1", Master, "v1.38.0", "It skips a minor version")]
    [InlineData("36 36 36", "m1", "kubernetes-etcd", "v1.38.0", "It skips a minor version")]
    [InlineData("37 36 36", "m1", Master, "v1.38.0", "kube-apiserver v1.36.0 on 'm2' would be 2 minor versions older")]
    [InlineData("37 37 34", "m1", Master, "v1.38.0", "kubelet v1.34.0 on 'w1' would be 4 minor versions older")]
    [InlineData("37 37 36", "m1", Master, "v1.36.5", "may not read etcd's data")]
    [InlineData("38 38 38", "m1", Master, "v1.39.0", "It is not supported")]
    public void A_change_adds_no_skew_that_Kubernetes_forbids(string cluster, string node, string programs, string version, string fault)
    {
        var faults = VersionSkew.Check(ClusterOf(cluster), node, programs.Split(' '), KubernetesVersion.Parse(version), isRollback: false);

        var texts = string.Join('\n', faults.Select(one => one.Text));
        (texts.Length > 0).ShouldBe(fault.Length > 0, texts);
        texts.ShouldContain(fault);
    }

    [Theory]
    [InlineData("37 37 36", false)]
    [InlineData("37 37 37", true)]
    public void A_rollback_takes_the_workers_back_before_the_API_servers(string cluster, bool isRefused) =>
        VersionSkew.Check(ClusterOf(cluster), "m1", Master.Split(' '), new(1, 36, 0), isRollback: true).Any().ShouldBe(isRefused);

    private static List<RunningProgram> ClusterOf(string minors) =>
    [
        .. from node in "m1 m2 w1".Split(' ').Zip(minors.Split(' '), (name, minor) => (Name: name, Version: $"v1.{minor}.0"))
           from program in (node.Name == "w1" ? Node : $"{Master} kubernetes-etcd").Split(' ')
           select new RunningProgram(node.Name, program, KubernetesVersion.Parse(node.Version)),
    ];
}
