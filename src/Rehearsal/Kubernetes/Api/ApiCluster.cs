using System.Runtime.CompilerServices;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Rehearsal.Kubernetes.Access;
using Masterplan.Rehearsal.Kubernetes.Controllers;
using Masterplan.Rehearsal.Kubernetes.Objects;
using Masterplan.Rehearsal.Nodes;
using Masterplan.Rehearsal.Nodes.Etcd;
using Masterplan.Rehearsal.Nodes.Pods;

namespace Masterplan.Rehearsal.Kubernetes.Api;

internal sealed class ApiCluster
{
    private static readonly ConditionalWeakTable<EtcdCluster, ApiCluster> Known = [];

    public ApiCluster(World world, IKeyspace keys)
    {
        World = world;
        Store = new ObjectStore(keys);
        Types = new Catalogue(Store);
        Objects = new Registry(this);
        Rbac = new Rbac(Store);
        Leaders = new Leaders(this);
        IsKubeletAlive = Kubelets.ContainsKey;
        Store.Changed += Dispatch;
    }

    public World World { get; }

    public ObjectStore Store { get; }

    public Catalogue Types { get; }

    /// <summary>For each Secret that a request has written, by its uid: the key that encrypted it.</summary>
    public ConcurrentDictionary<string, string> SecretsKeys { get; } = [];

    public Registry Objects { get; }

    public Rbac Rbac { get; }

    public Leaders Leaders { get; }

    public ConcurrentDictionary<string, KubeletSession> Kubelets { get; } = new(StringComparer.Ordinal);

    /// <summary>As the API server that started last has it.</summary>
    internal PodSecuritySpec PodSecurity { get; set; } = PodAdmission.SettingsOf(null);

    /// <summary>False for the copy of a drill.</summary>
    internal bool HasControllers { get; init; } = true;

    public Func<string, bool> IsKubeletAlive { get; init; }

    /// <summary>API servers start together, and the table would call the constructor for each. Controllers would then run several
    /// times.</summary>
    public static ApiCluster Of(World world, EtcdCluster etcd)
    {
        lock (Known)
            return Known.GetValue(etcd, e => new ApiCluster(world, e.Keys));
    }

    private void Dispatch(StoreEvent change)
    {
        if ((change.After ?? change.Before)?.Value.NodeName() is { } node && Kubelets.TryGetValue(node, out var kubelet))
        {
            if (change.Key.StartsWith("/registry/core/pods/", StringComparison.Ordinal))
                kubelet.Post(change);
            else if (change.Key.StartsWith("/registry/storage.k8s.io/volumeattachments/", StringComparison.Ordinal))
                kubelet.Resume();
        }

        if (HasControllers)
            Leaders.Notice(change);
    }
}
