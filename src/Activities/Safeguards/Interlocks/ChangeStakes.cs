using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Safeguards.Reservations;

namespace Masterplan.Activities.Safeguards.Interlocks;

/// <summary>Classifies each kind of change by what it stops or deletes. The interlock refuses a kind that is missing here.</summary>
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
        Verbs.Link, Verbs.Open, Verbs.Protect, Verbs.Register, Verbs.Relax,
        Verbs.Release, Verbs.Reload, Verbs.Replace, Verbs.Reserve, Verbs.Restore, Verbs.Retain,
        Verbs.Return, Verbs.Revoke, Verbs.Run, Verbs.Scale, Verbs.ScaleBack, Verbs.ScaleUp,
        Verbs.Start, Verbs.Store, Verbs.Taint, Verbs.Take, Verbs.Uncordon, Verbs.Untaint,
        Verbs.Update, Verbs.Upgrade, Verbs.Write,
    ];

    /// <summary>These resources of the cloud are no part of a machine. The steps that delete volumes confirm a data loss.</summary>
    private static readonly HashSet<string> BesideMachines =
    [
        ResourceKinds.AntiAffinityGroup, ResourceKinds.ApiKey, ResourceKinds.ElasticIp, ResourceKinds.IamRole, ResourceKinds.SecurityGroup,
        ResourceKinds.SshKey, ResourceKinds.Template, ResourceKinds.Volume, ResourceKinds.VolumeSnapshot,
    ];

    private static readonly HashSet<string> OwnSubjects = [.. typeof(Subjects).GetFields().Select(field => $"{field.GetValue(null)}")];

    /// <summary>Null for a kind of change that nobody has classified.</summary>
    public static Stakes? Of(ChangeData change) => (change.Verb, change.Kind) switch
    {
        _ when Harmless.Contains(change.Verb) => Stakes.None,

        (Verbs.Delete, Subjects.Instance) when HasNoData(change) => Stakes.None,
        (Verbs.Delete, Subjects.Instance) => Stakes.Machine | Stakes.Disk,
        (Verbs.Stop or Verbs.Reboot, Subjects.Instance or Subjects.Machine) => Stakes.Machine,
        (Verbs.Stop or Verbs.Restart, Subjects.Unit) => OfProgram(change.Name),
        (Verbs.Remove, Subjects.File) => OfProgram(change.Name),
        (Verbs.Remove, Subjects.EtcdMember) => Of(EtcdCluster.Parse(change.Detail!)) | Stakes.Membership,

        // A deletion that names no node has asked for consent.
        (Verbs.Stop, Subjects.OwnChange) => Stakes.Machine,
        (Verbs.Delete, Subjects.OwnChange) => change.Node is null ? Stakes.None : Stakes.Machine | Stakes.Disk,

        // The removal of its manifest has stopped a master's pod. This change starts the new one.
        (Verbs.Restart, Subjects.StaticPod) => Stakes.None,
        (Verbs.Remove, Subjects.AggregatedTrust or Subjects.Chart or Subjects.Protection or Subjects.SecurityRule) => Stakes.None,
        (Verbs.Delete, Subjects.ApiPath or Subjects.Inventory or Subjects.Node) => Stakes.None,
        (Verbs.Delete, Subjects.Pod or Subjects.Snapshot) => Stakes.None,
        (Verbs.Delete, _) when BesideMachines.Contains(change.Kind) => Stakes.None,

        // The steps that delete objects of Kubernetes confirm a data loss themselves.
        (Verbs.Delete or Verbs.Restart, _) when IsKindOfKubernetes(change.Kind) => Stakes.None,
        _ => null,
    };

    public static Stakes Of(EtcdCluster etcd) =>
        etcd == EtcdCluster.Infra ? Stakes.InfraEtcd : Stakes.KubernetesEtcd;

    private static bool HasNoData(ChangeData deletion) => deletion.Cause is DeletionCauses.Duplicate or DeletionCauses.NeverWorked;

    /// <summary>A custom resource may have any kind, so only Masterplan's own subjects can be listed.</summary>
    private static bool IsKindOfKubernetes(string kind) => !OwnSubjects.Contains(kind);

    private static Stakes OfProgram(string unitOrManifest) => unitOrManifest switch
    {
        NodeUnits.InfraEtcd => Stakes.InfraEtcd,
        EtcdManifest => Stakes.KubernetesEtcd,
        ApiServerManifest => Stakes.ApiServer,
        _ => Stakes.None,
    };
}
