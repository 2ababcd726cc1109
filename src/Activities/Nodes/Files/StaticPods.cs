using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;

namespace Masterplan.Activities.Nodes.Files;

internal static class StaticPods
{
    public const string Etcd = "kubernetes-etcd";
    public const string ApiServer = "kube-apiserver";
    public const string ControllerManager = "kube-controller-manager";
    public const string Scheduler = "kube-scheduler";
    public const string KubeProxy = "kube-proxy";
    public const string Haproxy = "haproxy";

    internal static IReadOnlyList<string> ControlPlane { get; } = [ApiServer, ControllerManager, Scheduler];

    internal static IReadOnlyList<string> Of(NodeRole role) =>
        role == NodeRole.Master ? [Etcd, .. ControlPlane, KubeProxy] : [Haproxy, KubeProxy];

    internal static IReadOnlyList<StaticPod> Render(NodeContext context, IReadOnlyList<NodeFile> files)
    {
        var proxy = KubeProxyPod(context, files);
        return context.IsMaster
            ? [EtcdPod(context, files), ApiServerPod(context, files), ControllerManagerPod(context, files),
                SchedulerPod(context, files), proxy]
            : [HaproxyPod.Render(context, files), proxy];
    }

    private static string ImageOf(NodeContext context, string program) =>
        Images.Component(program, KubernetesVersion.Parse(context.BuildOf(program).Version));

    private static string[] Emulation(NodeContext context, string program) =>
        context.BuildOf(program).EmulatedMinor is { } minor ? [$"--emulated-version=1.{minor}"] : [];

    private static StaticPod EtcdPod(
        NodeContext context, IReadOnlyList<NodeFile> files) => new StaticPodTemplate(Etcd, Images.Etcd(context.Spec))
        {
            Command = ["/usr/local/bin/etcd", .. EtcdFlags.Render(context, EtcdCluster.Kubernetes)],
            Folders = [new(NodePaths.EtcdPki), new(EtcdCluster.Kubernetes.DataFolder, Writable: true)],
            Probe = new(EtcdCluster.Kubernetes.MetricsPort, "/livez", "/readyz", Scheme: "HTTP"),
            Ports = [EtcdCluster.Kubernetes.ClientPort, EtcdCluster.Kubernetes.PeerPort, EtcdCluster.Kubernetes.MetricsPort],
        }.Render(InputsHash.Of(files, NodePaths.EtcdPki));

    private static StaticPod ApiServerPod(NodeContext context,
        IReadOnlyList<NodeFile> files) => new StaticPodTemplate(ApiServer, ImageOf(context, ApiServer))
        {
            Command = ["kube-apiserver", .. ControlPlaneFlags.ApiServer(context), .. Emulation(context, ApiServer)],
            Folders = [new(NodePaths.KubernetesPki), new("/var/log/kubernetes/audit", Writable: true)],
            Files = [ControlPlaneFiles.Authentication, ControlPlaneFiles.Encryption, ControlPlaneFiles.AuditPolicy,
            ControlPlaneFiles.Admission],
            Probe = new(context.Spec.Kubernetes.ApiPort, "/livez", "/readyz", Host: context.Address),
            Ports = [context.Spec.Kubernetes.ApiPort],
            Cpu = "250m",
        }.Render(InputsHash.Of(files,
        $"{NodePaths.KubernetesPki}/ca.", $"{NodePaths.KubernetesPki}/apiserver", $"{NodePaths.KubernetesPki}/front-proxy",
        $"{NodePaths.KubernetesPki}/sa.", $"{NodePaths.EtcdPki}/ca.", ControlPlaneFiles.Authentication, ControlPlaneFiles.Encryption,
        ControlPlaneFiles.AuditPolicy, ControlPlaneFiles.Admission, PkiFiles.ClientAuthorities), context.Settings.ApiServer);

    private static StaticPod ControllerManagerPod(NodeContext context,
        IReadOnlyList<NodeFile> files) => new StaticPodTemplate(ControllerManager, ImageOf(context, ControllerManager))
        {
            Command =
                ["kube-controller-manager", .. ControlPlaneFlags.ControllerManager(context), .. Emulation(context, ControllerManager)],
            Folders = [new(NodePaths.KubernetesPki)],
            Files = [NodePaths.Kubeconfig("controller-manager")],
            Probe = new(10257, "/healthz", "/healthz"),
            Ports = [10257],
            Cpu = "200m",
        }.Render(InputsHash.Of(files, NodePaths.Kubeconfig("controller-manager"), $"{NodePaths.KubernetesPki}/ca.",
        $"{NodePaths.KubernetesPki}/sa.", $"{NodePaths.KubernetesPki}/front-proxy-ca", PkiFiles.Signer),
        context.Settings.ControllerManager);

    private static StaticPod SchedulerPod(NodeContext context,
        IReadOnlyList<NodeFile> files) => new StaticPodTemplate(Scheduler, ImageOf(context, Scheduler))
        {
            Command = ["kube-scheduler", .. ControlPlaneFlags.Scheduler(), .. Emulation(context, Scheduler)],
            Files = [NodePaths.Kubeconfig("scheduler")],
            Probe = new(10259, "/healthz", "/healthz"),
            Ports = [10259],
        }.Render(InputsHash.Of(files, NodePaths.Kubeconfig("scheduler")), context.Settings.Scheduler);

    private static StaticPod KubeProxyPod(NodeContext context,
        IReadOnlyList<NodeFile> files) => new StaticPodTemplate(KubeProxy, Images.Component(KubeProxy, context.Version))
        {
            Command = ["kube-proxy", $"--config={NodePaths.KubeProxyConfig}"],
            Folders = [new("/lib/modules")],
            Files = [NodePaths.KubeProxyConfig, NodePaths.Kubeconfig("kube-proxy")],
            Probe = new(10256, "/livez", "/healthz", Scheme: "HTTP"),
            Ports = [10256, 10249],
            Privileged = true,
        }.Render(InputsHash.Of(files, NodePaths.KubeProxyConfig, NodePaths.Kubeconfig("kube-proxy")), OutsideConfig(context));

    /// <summary>The other settings of kube-proxy are in its configuration file.</summary>
    private static ComponentSpec OutsideConfig(NodeContext context) => new()
    {
        Flags = context.Settings.KubeProxy.Flags.Where(flag => KubeProxyFlags.OfLog.Contains(flag.Key)).ToDictionary(),
        Files = context.Settings.KubeProxy.Files,
    };
}

internal static class Images
{
    /// <summary>For new clusters. An existing cluster has its own in <see cref="ClusterSpec.Images"/>.</summary>
    public const string Pause = Pins.Pause;

    /// <inheritdoc cref="Pause"/>
    public const string Haproxy = Pins.Haproxy;

    /// <summary>etcd's own image: the Kubernetes project's tags lag behind security releases.</summary>
    public static string Etcd(ClusterSpec spec) => $"gcr.io/etcd-development/etcd:{spec.Etcd.Version}";

    public static string Component(string name, KubernetesVersion version) => $"registry.k8s.io/{name}:{version}";
}

internal static class InputsHash
{
    public static string Of(IEnumerable<NodeFile> files, params string[] pathPrefixes)
    {
        var text = new StringBuilder();
        foreach (var file in files.Where(file => pathPrefixes.Any(prefix => file.Path.StartsWith(prefix, StringComparison.Ordinal))))
            text.Append(file.Path).Append(' ').Append(file.Fact.Sha256).Append('\n');
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())))[..16];
    }
}

/// <summary>
/// The uid is a hash of the manifest and of all files that the pod reads. The kubelet's own hash changes with its minor version, so an
/// upgraded kubelet would restart etcd, the API server and haproxy at once.
/// </summary>
internal sealed record StaticPod(string Name, string Image, NodeFile Manifest, IReadOnlyList<int> Ports, string Uid)
{
    /// <summary>Every static pod has it, and no other pod.</summary>
    public const string Label = "tier=node";

    /// <summary>Whether the pod reads changed files without a restart. Its uid then ignores them.</summary>
    internal bool Reloads { get; init; }

    /// <summary>Serves the same ports while this pod restarts.</summary>
    internal StaticPod? Relay { get; init; }
}
