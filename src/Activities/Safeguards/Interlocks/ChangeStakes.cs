using Masterplan.Activities.Claims;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;

namespace Masterplan.Activities.Interlocks;

/// <summary>Classifies each kind of change.</summary>
internal static class ChangeStakes
{
    private const string EtcdManifest = $"{NodePaths.Manifests}/{StaticPods.Etcd}.yaml";
    private const string ApiServerManifest = $"{NodePaths.Manifests}/{StaticPods.ApiServer}.yaml";

    /// <summary>These verbs stop no machine, etcd member or API server, and delete no disk.</summary>
    private static readonly HashSet<string> Harmless =
    [
        Verbs.Add, Verbs.Apply, Verbs.Attach, Verbs.Authorize, Verbs.Change, Verbs.Compact,
        Verbs.Cordon, Verbs.Correct, Verbs.Create, Verbs.Defragment, Verbs.Detach, Verbs.Disarm,
        Verbs.Encrypt, Verbs.Enforce, Verbs.Evict, Verbs.Fence, Verbs.Install, Verbs.Label,
        Verbs.Link, Verbs.Open, Verbs.Other, Verbs.Protect, Verbs.Register, Verbs.Relax,
        Verbs.Release, Verbs.Reload, Verbs.Replace, Verbs.Reserve, Verbs.Restore, Verbs.Retain,
        Verbs.Return, Verbs.Revoke, Verbs.Run, Verbs.Scale, Verbs.ScaleBack, Verbs.ScaleUp,
        Verbs.Start, Verbs.Taint, Verbs.Take, Verbs.Uncordon, Verbs.Untaint, Verbs.Update,
        Verbs.Upgrade, Verbs.Write,
    ];

    /// <summary>
    /// Null for a kind that nobody has classified, and for objects of Kubernetes, whose steps confirm a <see cref="DataLoss"/>.
    /// </summary>
    public static Stakes? Of(ChangeData change) => (change.Verb, change.Kind) switch
    {
        _ when Harmless.Contains(change.Verb) => Stakes.None,

        // Only a launch gives a cause: the instance is a duplicate, or cannot start.
        (Verbs.Delete, Subjects.Instance) when change.Cause is not null => Stakes.None,
        (Verbs.Delete, Subjects.Instance) => Stakes.Machine | Stakes.Disk,
        (Verbs.Stop or Verbs.Reboot, Subjects.Instance or Subjects.Machine) => Stakes.Machine,
        (Verbs.Stop or Verbs.Restart, Subjects.Unit) => OfProgram(change.Name),
        (Verbs.Remove, Subjects.File) => OfProgram(change.Name),
        (Verbs.Remove, Subjects.EtcdMember) => Of(EtcdCluster.Parse(change.Detail!)) | Stakes.Membership,

        // The removal of its manifest has stopped a master's pod. This change starts the new one.
        (Verbs.Restart, Subjects.StaticPod) => Stakes.None,
        (Verbs.Remove, Subjects.AggregatedTrust or Subjects.Chart or Subjects.Protection or Subjects.SecurityRule) => Stakes.None,
        (Verbs.Delete, Subjects.ApiPath or Subjects.Inventory or Subjects.Node) => Stakes.None,
        (Verbs.Delete, Subjects.Pod or Subjects.Snapshot) => Stakes.None,
        _ => null,
    };

    public static Stakes Of(EtcdCluster etcd) =>
        etcd == EtcdCluster.Infra ? Stakes.InfraEtcd : Stakes.KubernetesEtcd;

    private static Stakes OfProgram(string unitOrManifest) => unitOrManifest switch
    {
        NodeUnits.InfraEtcd => Stakes.InfraEtcd,
        EtcdManifest => Stakes.KubernetesEtcd,
        ApiServerManifest => Stakes.ApiServer,
        _ => Stakes.None,
    };
}
