using Masterplan.Activities.Clusters.Specs;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>Puts a change into words. No decision depends on them.</summary>
internal static class ChangeText
{
    public static string Sentence(ChangeData change)
    {
        if (Subjects.ChangeKindOf(change.Kind) is ChangeKind.File or ChangeKind.Restart)
            return $"{change.Node}: {OnNode(change)}";

        var (verb, kind, name, node, _, detail) = change;
        return (verb, kind) switch
        {
            (_, Subjects.OwnChange) => name,
            (_, Subjects.EtcdKey) => $"infra-etcd: {name}",
            (_, Subjects.EtcdUsers) => $"{name}-etcd: users and roles",
            (Verbs.Take, Subjects.RebootLock) => $"{name}-etcd: reboot lock taken for '{node}'",
            (Verbs.Release, Subjects.RebootLock) => $"{name}-etcd: reboot lock released for '{node}'",
            (Verbs.Relax, _) => $"{name}: failurePolicy Ignore for {detail}",
            (Verbs.Enforce, _) => $"{name}: failurePolicy Fail for {detail}",
            _ => $"{Gerund(verb)} {Phrase(change)}",
        };
    }

    /// <summary>A change of a file or a restart, without the node's name.</summary>
    public static string OnNode(ChangeData change) => (change.Verb, change.Kind) switch
    {
        (Verbs.Remove, _) => $"{change.Name} removed",
        (Verbs.Stop, _) => $"{change.Name} stopped",
        (Verbs.Reload, _) => $"{change.Name} reloaded",
        (Verbs.Reboot, _) => "reboot",
        (Verbs.Authorize, _) => $"the {change.Name} SSH key is authorized",
        (Verbs.Revoke, _) => $"the {change.Name} SSH key is revoked",
        (Verbs.Restore, Subjects.Sysctl) => $"sysctl {change.Name} restored",
        (_, Subjects.Sysctl) => $"sysctl {change.Name} from {change.Cause} to {change.Detail}",
        (_, Subjects.StaticPod) => $"static pod {change.Name}",
        _ => change.Name,
    };

    /// <summary>A call of an API, without its verb.</summary>
    public static string Phrase(ChangeData change) => change.Kind switch
    {
        Subjects.Other or Subjects.OwnChange or Subjects.ApiPath => change.Name,
        _ => InRecords(change) ?? InCloud(change) ?? InEtcd(change) ?? OfNode(change) ?? InKubernetes(change) ?? Plain(change),
    };

    private static string Gerund(string verb) => verb switch
    {
        Verbs.Disarm => "Letting",
        Verbs.Fence => "Marking",
        Verbs.Label => "Labelling",
        Verbs.Run => "Running",
        Verbs.ScaleUp or Verbs.ScaleBack => "Scaling",
        Verbs.Stop => "Stopping",
        _ => $"{char.ToUpperInvariant(verb[0])}{verb[1..].TrimEnd('e')}ing",
    };

    private static string? InRecords(ChangeData change) => change.Kind switch
    {
        Subjects.Spec => "the spec",
        Subjects.Route => $"the route to the {change.Name}s ({change.Detail})",
        Subjects.Version => $"{change.Name} as the cluster's version",
        Subjects.Upgrade or Subjects.Rollback => $"the {change.Detail} of the {change.Kind} to {change.Name}",
        Subjects.Soak => $"the {change.Detail} of the soak of {change.Name}",
        Subjects.Rotation => $"the {change.Name} of the rotation",
        Subjects.EncryptionKeys => $"the encryption keys, after the step '{change.Name}'",
        _ => null,
    };

    private static string? InCloud(ChangeData change)
    {
        var (verb, kind, name, node, cause, detail) = change;
        return (verb, kind) switch
        {
            (Verbs.Delete, Subjects.Instance) when cause is not null =>
                $"instance '{name}' ({detail}), {cause}",
            (Verbs.Delete, _) => null,
            (_, Subjects.Snapshot) => $"a snapshot of PVC {name}",
            (_, Subjects.Retention) => $"volume '{name}'",
            (Verbs.Restore, Subjects.ClaimVolume) => $"the data of PVC {name} from backup {detail}",
            (_, Subjects.ClaimVolume) => $"the {detail} volume of PVC {name}",
            (Verbs.Return, Subjects.Instance) => $"'{name}' to its security group",
            (Verbs.Return, Subjects.Volume) => $"volume '{name}' to node '{node}'",
            (Verbs.Reserve, Subjects.Volume) => $"volume '{name}' for {cause}",
            (Verbs.Attach, Subjects.PrivateNetwork) => $"'{node}' to private network '{name}'",
            (Verbs.Detach, Subjects.PrivateNetwork) => $"'{node}' from private network '{name}'",
            (Verbs.Open, Subjects.SecurityRule) => $"'{name}' in security group '{detail}'",
            (Verbs.Remove, Subjects.SecurityRule) => $"rule '{name}' from security group '{detail}'",
            (Verbs.Correct, Subjects.IamRole) => $"the policy of IAM role '{name}'",
            (Verbs.Attach, Subjects.ElasticIp) => $"{ElasticIp(change)} to '{node}'",
            (Verbs.Detach, Subjects.ElasticIp) => $"{ElasticIp(change)} from '{node}'",
            (_, Subjects.ElasticIp) => ElasticIp(change),
            (_, Subjects.HealthCheck) => $"the health check of {ElasticIp(change)}",
            (_, Subjects.Protection) => $"the protection of instance '{name}'",
            (_, Subjects.AntiAffinityGroup) => $"anti-affinity group '{name}'",
            (_, Subjects.SecurityGroup) => $"security group '{name}'",
            (_, Subjects.ApiKey) => $"API key '{name}'",
            (_, Subjects.IamRole) => $"IAM role '{name}'",
            (_, Subjects.SshKey) => $"SSH key '{name}'",
            _ => null,
        };
    }

    private static string ElasticIp(ChangeData change) => change switch
    {
        { Name: Subjects.OfApi } => "the elastic IP",
        { Name: Subjects.OfIngress } => "the elastic IP of ingress",
        { Verb: Verbs.Reserve } => $"an elastic IP for Service '{change.Name}'",
        { Verb: Verbs.Attach } => $"the elastic IP of Service '{change.Name}'",
        { Verb: Verbs.Release } => $"elastic IP {change.Detail} of Service '{change.Name}'",
        _ => $"elastic IP {change.Detail}",
    };

    private static string? InEtcd(ChangeData change)
    {
        var (verb, kind, name, node, cause, detail) = change;
        return (verb, kind) switch
        {
            (Verbs.Compact, _) => $"{name}-etcd",
            (Verbs.Defragment, _) => $"{name}-etcd on '{node}'",
            (Verbs.Disarm, _) => $"{name}-etcd accept changes again",
            (Verbs.Add, Subjects.EtcdMember) => $"member '{name}' to {detail}-etcd",
            (_, Subjects.EtcdMember) when cause is null => $"member '{name}' from {detail}-etcd",
            (_, Subjects.EtcdMember) => $"member '{name}' at {cause} from {detail}-etcd",
            _ => null,
        };
    }

    private static string? OfNode(ChangeData change) => (change.Verb, change.Kind) switch
    {
        (Verbs.Delete, Subjects.Node) => $"Node object '{change.Name}'",
        (Verbs.Fence, _) => $"node '{change.Name}' as out of service",
        (Verbs.Link, _) => $"node '{change.Name}' to its instance",
        (Verbs.Taint, _) => $"node '{change.Name}' until its drain",
        (_, Subjects.Peer) => $"the WireGuard key of '{change.Name}' on all nodes",
        (_, Subjects.Tunnel) when change.Node is null => $"WireGuard: every node {change.Name}",
        (_, Subjects.Tunnel) => $"WireGuard on '{change.Node}'",
        (_, Subjects.Hook) => $"hook '{change.Name}' {HookEvent.Moment(change.Detail, change.Cause)} of '{change.Node}'",
        (_, Subjects.Command) => $"`{change.Name}` on '{change.Node}'",
        (_, Subjects.OperatingSystem) =>
            $"{change.Name} {change.Detail} on '{change.Node}' for its next reboot",
        _ => null,
    };

    private static string? InKubernetes(ChangeData change)
    {
        var (verb, kind, name, node, cause, detail) = change;
        return (verb, kind) switch
        {
            (Verbs.Evict, Subjects.AddOn) => $"a replica of '{name}' that shares its node with another",
            (Verbs.Evict, _) => $"pod '{name}' from '{node}'",
            (Verbs.Delete, Subjects.Pod) => $"pod '{name}' of stopped node '{node}'",
            (Verbs.Scale, _) => $"{name} to {detail} replicas",
            (Verbs.ScaleUp, _) => $"{kind} '{name}' up by a surge pod",
            (Verbs.ScaleBack, _) => $"{kind} '{name}' back",
            (Verbs.Remove, Subjects.Chart) => Chart(name, "from"),
            (_, Subjects.Chart) => $"{Chart(name, "in")}: {detail}",
            (_, Subjects.Inventory) => $"the inventory of {cause}",
            (_, Subjects.Job) => $"a Job with {name} in namespace '{detail}'",
            (_, Subjects.Token) => $"the token of Secret {name}",
            (_, Subjects.AggregatedTrust) => "old CAs from the trust of aggregated APIs",
            _ => null,
        };
    }

    private static string Chart(string id, string preposition)
    {
        var parts = id.Split('/');
        return $"chart '{parts[^1]}' {preposition} namespace {parts[0]}";
    }

    /// <summary>
    /// The kinds of Kubernetes begin with a capital letter, and their names have no quotes.
    /// </summary>
    private static string Plain(ChangeData change) => change switch
    {
        { Cause: not null } => $"{change.Kind} {change.Name} of {change.Cause}",
        { Kind: [>= 'A' and <= 'Z', ..] } => $"{change.Kind} {change.Name}",
        _ => $"{change.Kind} '{change.Name}'",
    };
}
