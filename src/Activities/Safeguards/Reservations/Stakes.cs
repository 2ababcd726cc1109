namespace Masterplan.Activities.Safeguards.Reservations;

/// <summary>The things that a change can take away from a node.</summary>
[Flags]
internal enum Stakes
{
    None = 0,
    InfraEtcd = 1,
    KubernetesEtcd = 2,
    ApiServer = 4,
    Pods = 8,
    Disk = 16,

    /// <summary>The member leaves etcd, so the majority shrinks too.</summary>
    Membership = 32,

    ControlPlane = InfraEtcd | KubernetesEtcd | ApiServer,
    Machine = ControlPlane | Pods,
    All = Machine | Disk | Membership,
}
