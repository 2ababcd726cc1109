using System.Text.RegularExpressions;
using Masterplan.Activities.Nodes.Driver;
using Masterplan.Tests.Support;

namespace Masterplan.Activities.Tests.Nodes.Driver;

public sealed class NodeOrderTests
{
    private const string OfMaster = "kube-apiserver kube-scheduler kubernetes-etcd kube-proxy";

    [Theory]
    [InlineData("NewNode", OfMaster, "Files")]
    [InlineData("Worker", "haproxy kube-proxy", "Files AwaitKubelet Overwrite Relay CheckProxy")]
    [InlineData("Master", OfMaster,
        "Files AwaitInfraEtcd kubernetes-etcd AwaitKubelet kube-proxy AwaitProxy kube-apiserver kube-scheduler CheckProxy")]
    [InlineData("Trial", OfMaster,
        "Files AwaitUnits kubernetes-etcd AwaitKubelet kube-proxy AwaitProxy kube-apiserver AwaitApiServer kube-scheduler CheckProxy")]
    [InlineData("Trial", "kube-scheduler", "Files AwaitUnits kube-scheduler")]
    [InlineData("Pods", "kube-apiserver kube-scheduler", "kube-apiserver kube-scheduler")]
    [InlineData("Pods", "kube-apiserver kube-proxy", "kube-proxy AwaitProxy kube-apiserver CheckProxy")]
    public void Each_goal_has_its_order(string goal, string pods, string expected) =>
        Words(NodeOrder.Of(Enum.Parse<NodeGoal>(goal), pods.Split(' '))).ShouldBe(expected);

    [Theory]
    [InlineData(true, false, true, "Drain kube-proxy AwaitProxy kube-apiserver AwaitApiServer Drain Kubelet CheckProxy")]
    [InlineData(true, false, false, "kube-proxy AwaitProxy kube-apiserver AwaitApiServer Drain Kubelet CheckProxy")]
    [InlineData(true, true, true, "kube-apiserver kube-proxy AwaitProxy AwaitApiServer Drain Kubelet CheckProxy")]
    [InlineData(false, false, true, "kube-proxy AwaitProxy kube-apiserver CheckProxy")]
    public void An_upgrade_drains_beside_the_old_proxy_and_again_before_the_kubelet(bool isDue, bool isMidway, bool canDrain, string expected)
    {
        var facts = new UpgradeFacts(isDue, isMidway, canDrain);
        var drain = isDue ? NodeOrder.Of(NodeGoal.Drained, [], facts) : [];

        Words([.. drain, .. NodeOrder.Of(NodeGoal.Version, ["kube-apiserver", "kube-proxy"], facts)]).ShouldBe(expected);
    }

    [Fact]
    public void Only_the_driver_replaces_static_pods()
    {
        var folders =
            from file in Directory.EnumerateFiles(Repository.PathOf("src", "Activities"), "*.cs", SearchOption.AllDirectories)
            where Regex.IsMatch(File.ReadAllText(file), @"StaticPodChange\.(Replace|Start)Async|new HaproxyChange")
            select Path.GetFileName(Path.GetDirectoryName(file));

        folders.Distinct().ShouldBe(["Driver"]);
    }

    /// <summary>A pod's name stands for its first replacement. A later one finds nothing to do.</summary>
    private static string Words(IEnumerable<Stage> stages)
    {
        var replaced = new HashSet<string>();
        var words = stages
            .Where(stage => stage.Act != Act.AwaitPods)
            .SelectMany(stage => stage.Act == Act.Replace ? stage.Pods.Where(replaced.Add) : [$"{stage.Act}"]);
        return string.Join(' ', words);
    }
}
