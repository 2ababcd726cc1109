using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Clusters.Specs;

internal sealed class ClusterPlan
{
    /// <summary>Exoscale's limit, from its documentation.</summary>
    public const int InstancesPerAntiAffinityGroup = 8;

    public ClusterPlan(ClusterSpec spec)
    {
        Spec = spec;
        Masters = [.. Nodes(NodeRole.Master, Word(NodeRole.Master), spec.Masters, [])];
        Workers = [.. spec.PoolsOfWorkers().SelectMany(pool => Nodes(NodeRole.Worker, pool.Name, pool.Pool, pool.Pool.Skip))];
        Groups = SecurityGroups.Plan(this);
    }

    public DateTimeOffset? CreatedAt { get; init; }

    public ClusterSpec Spec { get; }

    public string Name => Spec.Name;

    public IReadOnlyList<PlannedNode> Masters { get; }

    public IReadOnlyList<PlannedNode> Workers { get; }

    public IEnumerable<PlannedNode> AllNodes => Masters.Concat(Workers);

    public IReadOnlyList<PlannedGroup> Groups { get; }

    public IReadOnlyList<string> AntiAffinityGroups =>
        [.. AllNodes.Select(node => node.AntiAffinityGroup).OfType<string>().Distinct(StringComparer.Ordinal)];

    public string SshKeyName => $"{Name}-masterplan";

    public string VolumeKeyName => $"{Name}-volumes";

    public string ElasticIpDescription => $"{Name}: Kubernetes API";

    internal string IngressIpDescription => $"{Name}: ingress";

    /// <summary>Without those of Services.</summary>
    internal IReadOnlyList<string> ElasticIps =>
    [
        .. Spec.Access.ApiElasticIp ? [ElasticIpDescription] : Array.Empty<string>(),
        .. Spec.AddOns.IngressElasticIp ? [IngressIpDescription] : Array.Empty<string>(),
    ];

    /// <summary>The Service's namespace and name follow.</summary>
    public string ServiceIpPrefix => $"{Name}: Service ";

    public string TemplateName =>
        $"Flatcar Container Linux {Spec.OperatingSystem.Version}{(Spec.OperatingSystem.BootMode == "legacy" ? " for legacy boot" : "")}";

    public string ImageUrl => Spec.OperatingSystem.ImageUrl.Length > 0
        ? Spec.OperatingSystem.ImageUrl
        : $"https://flatcar.cdn.cncf.io/stable/amd64-usr/{Spec.OperatingSystem.Version}/flatcar_production_exoscale_image.qcow2";

    // Exoscale puts the user data of instances without a public address on a drive. Flatcar's image for KubeVirt reads it there, the one
    // for Exoscale does not (Ignition, internal/providers).
    public IReadOnlyList<(string Name, string Url)> Templates => Spec.PoolsOfWorkers().All(pool => pool.Pool.PublicAddress)
        ? [(TemplateName, ImageUrl)]
        : [(TemplateName, ImageUrl), (PrivateTemplateName, ImageUrl.Replace("_exoscale_", "_kubevirt_", StringComparison.Ordinal))];

    private string PrivateTemplateName => $"{TemplateName} for private instances";

    public IEnumerable<(string Kind, string Name)> Resources =>
    [
        .. Templates.Select(template => (ResourceKinds.Template, template.Name)),
        (ResourceKinds.SshKey, SshKeyName),
        .. ElasticIps.Select(name => (ResourceKinds.ElasticIp, name)),
        .. Groups.Select(group => (ResourceKinds.SecurityGroup, group.Name)),
        .. AntiAffinityGroups.Select(group => (ResourceKinds.AntiAffinityGroup, group)),
        .. Spec.AddOns.Volumes ? [(ResourceKinds.IamRole, VolumeKeyName), (ResourceKinds.ApiKey, VolumeKeyName)]
            : Array.Empty<(string, string)>(),
        .. AllNodes.Select(node => (ResourceKinds.Instance, node.Name)),
    ];

    public IReadOnlyList<PlannedNode> WorkersOf(string? pool)
    {
        var name = PoolName(pool);
        var pools = Spec.PoolsOfWorkers().Select(known => known.Name).ToList();
        return pools.Contains(name)
            ? [.. Workers.Where(node => node.PoolName == name)]
            : throw new ConfigurationException($"The workers of cluster '{Name}'", "pool",
                $"There is no pool '{name}'. The cluster has {string.Join(", ", pools)}.");
    }

    /// <summary>The pool and number in a worker's name, whether the plan has the worker or not. Null if no pool has such names.</summary>
    public (string Pool, int Number)? WorkerCalled(string name)
    {
        foreach (var prefix in Spec.PoolsOfWorkers().Select(pool => $"{Name}-{pool.Name}-")
            .Where(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
            if (int.TryParse(name[prefix.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0)
                return (prefix[(Name.Length + 1)..^1], number);
        return null;
    }

    public string TemplateOf(PlannedNode node) => node.HasPublicAddress ? TemplateName : PrivateTemplateName;

    /// <summary>The one between the nodes comes first.</summary>
    public IReadOnlyList<string> PrivateNetworksOf(PlannedNode node) =>
        [.. node.Pool.PrivateNetworks.Prepend(Spec.Network.Private).Where(name => name.Length > 0).Distinct(StringComparer.Ordinal)];

    /// <summary>A worker that exists only during drains. No list of the plan has it, so nothing scales or repairs it.</summary>
    internal PlannedNode Spare(string pool, int number) => new(
        $"{Name}-{pool}-spare{number}", NodeRole.Worker, number, pool, Spec.PoolsOfWorkers().First(one => one.Name == pool).Pool, null);

    /// <summary>Null if no surge node can have this name.</summary>
    internal PlannedNode? SpareCalled(string name)
    {
        var prefix = $"{Name}-";
        if (!name.StartsWith(prefix, StringComparison.Ordinal) || name[prefix.Length..].Split("-spare") is not [var pool, var digits])
            return null;
        var isNumber = int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        return isNumber && Spec.PoolsOfWorkers().Any(one => one.Name == pool) ? Spare(pool, number) : null;
    }

    public IEnumerable<PlannedNode> SparesAmong(IEnumerable<string> names) => names.Select(SpareCalled).OfType<PlannedNode>();

    internal PlannedNode? FindNode(string name) => AllNodes.FirstOrDefault(node => node.Name == name) ?? SpareCalled(name);

    public PlannedNode Node(string name) =>
        FindNode(name)
        ?? throw new ConfigurationException($"Node '{name}'", "",
            $"The plan of cluster '{Name}' has no such node; it has {Masters.Count} masters and {Workers.Count} workers.");

    // Exoscale's CSI driver reads both from the Node object. Each zone is a region of its own.
    public IReadOnlyDictionary<string, string> TopologyLabels => new Dictionary<string, string>
    {
        ["topology.kubernetes.io/region"] = Spec.Zone,
        ["topology.kubernetes.io/zone"] = Spec.Zone,
    };

    public static string ProviderId(string instanceId) => $"exoscale://{instanceId}";

    /// <summary>An empty name means the pool 'worker'.</summary>
    public static string PoolName(string? pool) => pool is { Length: > 0 } ? pool : Word(NodeRole.Worker);

    public static string GroupName(string cluster, NodeRole role) => $"{cluster}-{Word(role)}";

    public static string Word(NodeRole role) => role == NodeRole.Master ? "master" : "worker";

    private IEnumerable<PlannedNode> Nodes(NodeRole role, string name, NodePoolSpec pool, IReadOnlyList<int> skip) =>
        Enumerable.Range(1, Math.Max(0, pool.Count) + skip.Count).Except(skip).Take(pool.Count).Select(number => new PlannedNode(
        $"{Name}-{name}-{number}", role, number, name, pool,
        pool.AntiAffinity ? $"{Name}-{name}-{1 + ((number - 1) / InstancesPerAntiAffinityGroup)}" : null));
}

internal sealed record PlannedNode(string Name, NodeRole Role, int Number, string PoolName, NodePoolSpec Pool, string? AntiAffinityGroup)
{
    public bool HasPublicAddress => Pool is not WorkersSpec { PublicAddress: false };
}
