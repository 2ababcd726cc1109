using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes.Files;

internal static class HaproxyPod
{
    public const int HttpPort = 80;

    /// <summary>A stopping haproxy waits for its open connections, and the kubelet's never end.</summary>
    private const int GraceSeconds = 4;

    public static StaticPod Render(NodeContext context, IReadOnlyList<NodeFile> files)
    {
        var inputs = InputsHash.Of(files, NodePaths.Haproxy);
        var plain = new StaticPodTemplate(StaticPods.Haproxy, context.Spec.Images.Haproxy)
        {
            Command = ["haproxy", "-db", "-f", $"{NodePaths.Haproxy}/haproxy.cfg"],
            Folders = [new(NodePaths.Haproxy)],
            Ports = [HttpPort, 443, context.Spec.Kubernetes.ApiPort],
            BindsLowPorts = true,
        };

        // On a full node, the kubelet would evict other pods to grant a request.
        var relay = plain with { Name = "haproxy-relay", Cpu = "\"0\"", GraceSeconds = GraceSeconds };
        var pod = context.Spec.ReloadsHaproxy() ? WithMasterProcess(plain) : plain.Render(inputs);
        return pod with { Relay = relay.Render(inputs) };
    }

    private static StaticPod WithMasterProcess(StaticPodTemplate plain)
    {
        var template = plain with
        {
            Command = [.. plain.Command, "-W", "-S", $"{HaproxyFiles.Socket},mode,600"],
            Folders = [.. plain.Folders, new(HaproxyFiles.SocketFolder, Writable: true)],
            SignalsChildren = true,
            GraceSeconds = GraceSeconds,
        };
        return template.Render(inputs: "") with { Reloads = true };
    }
}
