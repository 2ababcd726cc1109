using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Artifacts;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Files;

namespace Masterplan.Activities.Nodes;

/// <summary>The last lines of a unit's journal or a container's log. They may contain secrets.</summary>
internal sealed record NodeLog(string Name, string Text);

internal static class NodeLogs
{
    /// <summary>The running container, and the one before it, which may have crashed.</summary>
    private const int ContainersOfPod = 2;

    /// <summary>The logs of Masterplan's units, and of the containers in kube-system.</summary>
    public static async Task<IReadOnlyList<NodeLog>> ReadAsync(INode node, ClusterPlan plan, int lines, CancellationToken cancellationToken)
    {
        var logs = new List<NodeLog>();
        foreach (var unit in Units(plan, plan.Node(node.Name).Role))
        {
            var journal = await node.RunAsync(new("journalctl", "-u", unit, "-n", $"{lines}"), cancellationToken);
            logs.Add(new($"{unit}.log", journal.Output + journal.Error));
        }

        var listing = await node.RunAsync(
            new("crictl", "ps", "-a", "--label", "io.kubernetes.pod.namespace=kube-system", "-o", "json"), cancellationToken);
        if (!listing.Succeeded)
            return [.. logs, new("containers.log", listing.Error)];

        foreach (var (name, id) in Containers(listing.Output))
        {
            var log = await node.RunAsync(new("crictl", "logs", "--tail", $"{lines}", id), cancellationToken);
            logs.Add(new($"containers/{name}.log", log.Output + log.Error));
        }

        return logs;
    }

    internal static IEnumerable<string> Units(ClusterPlan plan, NodeRole role)
    {
        yield return NodeUnits.Kubelet;
        yield return NodeUnits.Containerd;
        yield return NodeArtifacts.UnpackUnit;
        if (plan.Spec.Network.IsFlannel())
            yield return NodeUnits.Flanneld;
        if (role == NodeRole.Master)
            yield return NodeUnits.InfraEtcd;
    }

    /// <summary>crictl lists the newest first. A name becomes part of a path, so it keeps only letters, digits and dashes.</summary>
    private static IEnumerable<(string Name, string Id)> Containers(string listing) =>
        from container in JsonNode.Parse(listing)?["containers"]?.AsArray() ?? []
        let name = string.Concat($"{container?["metadata"]?["name"]}".Where(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-'))
        group $"{container?["id"]}" by name into ids
        from id in ids.Take(ContainersOfPod).Index()
        select (id.Index == 0 ? ids.Key : $"{ids.Key}.previous", id.Item);
}
