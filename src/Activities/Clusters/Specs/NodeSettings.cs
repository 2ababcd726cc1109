namespace Masterplan.Activities.Clusters.Specs;

/// <summary>The user's own settings that apply to the nodes of one pool. Stored as JSON.</summary>
internal sealed record NodeSettings
{
    public static NodeSettings None { get; } = new();

    public ComponentSpec ApiServer { get; init; } = new();

    public ComponentSpec ControllerManager { get; init; } = new();

    public ComponentSpec Scheduler { get; init; } = new();

    public ComponentSpec KubeProxy { get; init; } = new();

    public SpecTree Kubelet { get; init; } = SpecTree.Empty;

    public IReadOnlyDictionary<string, string> Sysctls { get; init; } = new Dictionary<string, string>();

    public IReadOnlyList<string> KernelModules { get; init; } = [];

    public IReadOnlyList<FileSpec> Files { get; init; } = [];

    public static NodeSettings Of(ClusterSpec spec, NodePoolSpec pool)
    {
        var kubernetes = spec.Kubernetes;
        var settings = new NodeSettings
        {
            KubeProxy = kubernetes.KubeProxy, Kubelet = pool.Kubelet, Sysctls = pool.Sysctls, KernelModules = pool.KernelModules,
            Files = pool.Files,
        };
        if (pool is WorkersSpec)
            return settings;
        return settings with
        {
            ApiServer = kubernetes.ApiServer,
            ControllerManager = kubernetes.ControllerManager,
            Scheduler = kubernetes.Scheduler,
        };
    }

    public IEnumerable<FileSpec> AllFiles() =>
        new[] { ApiServer, ControllerManager, Scheduler, KubeProxy }.SelectMany(component => component.Files).Concat(Files)
            .DistinctBy(file => file.Path);

    /// <summary>Equal for equal settings.</summary>
    public string Digest() => Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(this)))[..16];

    public bool IsSameAs(NodeSettings other) => Digest() == other.Digest();
}
