using Masterplan.Activities.Nodes.Connections;
using Masterplan.Exoscale.SecurityGroups;
using Masterplan.Rehearsals.Harness;

namespace Masterplan.Scenarios.Plan;

/// <summary>What people and accidents do to a cluster of three masters and two workers.</summary>
internal sealed class Drift(Stage stage, Portal portal, Random random)
{
    private static readonly string[] Masters = ["demo-master-1", "demo-master-2", "demo-master-3"];
    private static readonly string[] OfEveryNode = ["/var/lib/kubelet/config.yaml", "/etc/containerd/config.toml", "/etc/cni/net.d/10-flannel.conflist"];
    private static readonly string[] OfMasters = ["/etc/kubernetes/manifests/kube-scheduler.yaml", "/etc/kubernetes/manifests/kube-controller-manager.yaml"];
    private static readonly string[] Objects = ["configmap/coredns", "service/metrics-server", "serviceaccount/coredns", "poddisruptionbudget/coredns"];

    /// <summary>Stages some kinds of drift, and returns their names. The second worker is left to those that end a machine.</summary>
    public async Task<IReadOnlyList<string>> StageAsync(int count)
    {
        Func<Task>[] kinds =
        [
            EditFileAsync, EditStaticPodAsync, DeleteFileAsync, OpenFileAsync, DeleteRuleAsync, AddRuleAsync, DeleteObjectAsync, EditObjectAsync,
            DeleteLabelAsync, DetachAddressAsync, DeleteSshKeyAsync, HitWorkerAsync,
        ];
        var chosen = kinds.Index().OrderBy(_ => random.Next()).Take(count).OrderBy(kind => kind.Index).Select(kind => kind.Item).ToList();
        foreach (var kind in chosen)
            await kind();
        return [.. chosen.Select(kind => kind.Method.Name)];
    }

    private T Any<T>(T[] items) => items[random.Next(items.Length)];

    private string AnyNode() => Any([.. Masters, "demo-worker-1"]);

    private Task EditFileAsync() => AppendAsync(AnyNode(), OfEveryNode[random.Next(2)]);

    private Task EditStaticPodAsync() => AppendAsync(Any(Masters), Any(OfMasters));

    private async Task DeleteFileAsync()
    {
        await using var node = await stage.DoorAsync(AnyNode());
        await node.DeleteAsync([OfEveryNode[2]]);
    }

    private async Task OpenFileAsync()
    {
        const string Path = "/etc/kubernetes/encryption.yaml";
        await using var node = await stage.DoorAsync(Any(Masters));
        await node.UploadAsync([new NodeFile(Path, await node.ReadAsync(Path, 0, 1 << 16), "0666")]);
    }

    private async Task AppendAsync(string name, string path)
    {
        await using var node = await stage.DoorAsync(name);
        var mode = (await node.InspectAsync([path]))[path].Mode;
        byte[] content = [.. await node.ReadAsync(path, 0, 1 << 16), .. "\n# by hand\n"u8];
        await node.UploadAsync([new NodeFile(path, content, mode)]);
    }

    /// <summary>Without the rule for SSH, no plan can look at the nodes.</summary>
    private async Task DeleteRuleAsync()
    {
        var group = await AnyGroupAsync();
        var rule = Any([.. group.Rules.Where(rule => rule.StartPort is not (22 or 6443)).OrderBy(rule => rule.Description, StringComparer.Ordinal)]);
        await portal.FinishAsync(await portal.Cloud.SecurityGroups.DeleteRuleAsync(group.Id, rule.Id));
    }

    private async Task AddRuleAsync()
    {
        var port = random.Next(8000, 9000);
        var rule = new NewSecurityGroupRule { Protocol = RuleProtocol.Tcp, StartPort = port, EndPort = port, Network = "0.0.0.0/0", Description = "debugging" };
        await portal.FinishAsync(await portal.Cloud.SecurityGroups.AddRuleAsync((await AnyGroupAsync()).Id, rule));
    }

    private async Task<SecurityGroup> AnyGroupAsync()
    {
        var groups = (await portal.Cloud.SecurityGroups.ListAsync()).Where(group => group.Name != "default");
        return await portal.Cloud.SecurityGroups.GetAsync(Any([.. groups.OrderBy(group => group.Name, StringComparer.Ordinal)]).Id);
    }

    private Task DeleteObjectAsync() => KubectlAsync("delete", "-n", "kube-system", Any(Objects));

    private Task EditObjectAsync() => KubectlAsync("set", "image", "-n", "kube-system", "deployment/metrics-server", "*=example.org/other:1");

    private Task DeleteLabelAsync() => KubectlAsync("label", "node", Any(Masters), "node-role.kubernetes.io/control-plane-");

    private async Task DetachAddressAsync()
    {
        var master = await portal.InstanceAsync(Any(Masters));
        await portal.FinishAsync(await portal.Cloud.ElasticIps.DetachAsync(master.ElasticIps[0].Id, master.Id));
    }

    private async Task DeleteSshKeyAsync() =>
        await portal.FinishAsync(await portal.Cloud.SshKeys.DeleteAsync((await portal.Cloud.SshKeys.ListAsync()).Single().Name));

    private Task HitWorkerAsync() => random.Next(2) == 0 ? portal.DeleteAsync("demo-worker-2") : DeleteNodeAsync();

    /// <summary>Waits for the scheduler, because a plan can only guess where it puts CoreDNS.</summary>
    private async Task DeleteNodeAsync()
    {
        await KubectlAsync("delete", "node", "demo-worker-2");
        await stage.UntilAsync(async () =>
        {
            var pods = await stage.KubectlAsync(
                "get", "pods", "-n", "kube-system", "-l", "k8s-app=kube-dns",
                "-o", "jsonpath={.items[*].spec.nodeName}");
            return pods.Output.Trim().Split(' ').Count(node => node != "demo-worker-2") == 2;
        });
    }

    private async Task KubectlAsync(params string[] arguments) => (await stage.KubectlAsync(arguments)).ShouldSucceed();
}
