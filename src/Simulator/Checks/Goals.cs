using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Operations.Catalog;
using Masterplan.Rehearsal.Nodes.Commands;
using Masterplan.Rehearsal.Virtual;
using Masterplan.Simulator.Actors;
using Masterplan.Simulator.Events;

namespace Masterplan.Simulator.Checks;

/// <summary>
/// What a person's command has asked for. It must be true in the world when the run succeeds.
/// </summary>
internal sealed class Goals(Scene scene, TypedCommand typed)
{
    private readonly DateTimeOffset _began = scene.Now;
    private readonly List<NodeState> _before = [.. scene.World.Nodes().Where(scene.IsWell)];
    private readonly List<string> _oldKeys = typed.Arguments[0] == "rotate" ? OldestKeys(scene) : [];
    private readonly bool _beganCalmly = scene.Injuries.Open.Count == 0 && scene.Runs.Active.Count <= 1;
    private readonly string _version = scene.Plan.Spec.Kubernetes.Version;
    private readonly List<string> _keptVolumes = KeptVolumes(scene);
    private readonly bool _hadBucket = scene.Internet.HasWorkingBucket;
    private readonly Guid? _savedVolume = scene.Database.IsCovered ? scene.Database.Volume : null;
    private readonly List<string> _snapshots = scene.Database.Snapshots;
    private readonly bool _wasDnsSpread = IsDnsSpread(scene);
    private readonly bool _isNewCluster = scene.World.Nodes().Count == 0;
    private bool _wasDnsGathered;

    /// <summary>A run may skip nodes, with a warning, beside failures and other runs.</summary>
    private bool WasCalm => _beganCalmly && scene.Injuries.Last < _began && scene.Runs.Active.Count == 0;

    public static void Watch(Scene scene)
    {
        var goals = new Dictionary<string, Goals>(StringComparer.Ordinal);
        scene.Host.Lost += goals.Clear;
        scene.Terminal.Accepted += typed =>
        {
            if (typed is { Run: { } run, IsNewRun: true })
                goals[run] = new(scene, typed);
        };
        scene.Runs.Stopped += (run, outcome) =>
        {
            if (!ClusterWorkflows.Ids.Contains(run.Workflow) && !IsDnsSpread(scene))
                goals.Values.ToList().ForEach(other => other._wasDnsGathered = true);

            if (outcome is not ("succeeded" or "failed") || !goals.Remove(run.Id, out var goal))
                return;
            if (outcome == "succeeded")
                goal.Check();
            else if (run.Incidents.Count == 0)
                goal.CheckFailure();
        };
    }

    private void Check()
    {
        var nodes = scene.World.Nodes();
        if ((Missed(nodes) ?? CrowdedDns(nodes) ?? StaleBucket(nodes)) is not { } missed)
            return;
        var promise = typed.Arguments[0] == "teardown" ? Promise.Billing : Promise.Success;
        scene.Break(promise, $"{typed} has succeeded, but {missed}.");
    }

    /// <summary>These operations have no verdict of their own. Without an incident, only their goal fails them.</summary>
    private void CheckFailure()
    {
        var hasOnlyGoal = typed.Arguments is ["backup", _] or ["compact" or "maintenance" or "certificates", ..];
        if (hasOnlyGoal && WasCalm && !scene.World.IsEtcdFull && Missed(scene.World.Nodes()) is null)
            scene.Break(Promise.Success, $"{typed} has failed, although it has reached its goal.");
    }

    private static bool IsDnsSpread(Scene scene) => DnsNodes(scene).Distinct().Count() > 1;

    /// <summary>One entry for each pod of CoreDNS.</summary>
    private static List<string> DnsNodes(Scene scene) =>
    [
        .. from pod in scene.World.Cluster?.Objects.List("pods") ?? []
           let metadata = pod["metadata"]!
           where $"{metadata["labels"]?["k8s-app"]}" == "kube-dns" && metadata["deletionTimestamp"] is null
           select $"{pod["spec"]!["nodeName"]}",
    ];

    private string? StaleBucket(IReadOnlyList<NodeState> nodes)
    {
        if (!WasCalm || scene.IsEnding || !_hadBucket || !scene.Internet.HasWorkingBucket)
            return null;

        var hasLostMachines = _before.ExceptBy(nodes.Select(node => node.Id), node => node.Id).Any();
        return hasLostMachines && scene.Internet.LastRecords < _began
            ? "the bucket lists deleted machines"
            : null;
    }

    private string? CrowdedDns(IReadOnlyList<NodeState> nodes)
    {
        var isOperation = typed.Arguments[0] != "run";
        if (!isOperation || !_wasDnsSpread || !WasCalm || DnsNodes(scene).CountBy(name => name).ToList() is not [(var only, > 1)])
            return null;

        // A worker that is cut off must get no pod. The taint of a cordon outlasts it for a moment.
        var free = nodes
            .Where(node => Traffic.BrokenPart(node) is null)
            .Count(node => node is { IsReady: true, IsCordoned: false, Taints: [] or ["node.kubernetes.io/unschedulable"] });
        return free > 1 && !scene.Excuses.Allow(Excuse.GatheredDns, _wasDnsGathered) ? $"all pods of CoreDNS are on '{only}'" : null;
    }

    private static string? Unpinned(IEnumerable<NodeState> nodes, ClusterSpec spec)
    {
        var others =
            from node in nodes
            let flatcar = new FlatcarUpdates(node.Machine.Disk)
            where spec.OperatingSystem.Pinned && node.IsReady
            where !flatcar.IsDisabled || flatcar.AfterReboot != spec.OperatingSystem.Version
            select $"'{node.Name}' does not get the pinned Flatcar";
        return others.FirstOrDefault();
    }

    private string? Unpublished(IEnumerable<NodeState> nodes, ClusterSpec spec)
    {
        var lacking =
            from node in nodes
            where WasCalm && (scene.IsMaster(node) ? spec.Access.ApiElasticIp : spec.AddOns.IngressElasticIp)
            where scene.Plan.FindNode(node.Name) is { HasPublicAddress: true } && !scene.World.HasElasticIp(node.Id)
            select $"'{node.Name}' is not behind its elastic IP";
        return lacking.FirstOrDefault();
    }

    private string? CutOffFromOwnSite(IEnumerable<NodeState> nodes, ClusterSpec spec)
    {
        var wrong =
            from node in nodes
            where WasCalm && !scene.IsMaster(node) && node.IsReady
            where node.Machine.Network.LoopbackAddress.Length > 0 != spec.AnswersAtIngressAddress()
            select $"'{node.Name}' does not answer at exactly the address of ingress";
        return wrong.FirstOrDefault();
    }

    private string? NoFirstBackup(ClusterSpec spec) =>
        _isNewCluster && spec.Backup.EveryHours > 0 && scene.World.World.Etcds.LastSnapshot is null ? "it has taken no backup" : null;

    private string? Missed(IReadOnlyList<NodeState> nodes) => typed.Arguments switch
    {
        ["upgrade", .., "--rehearse"] or ["backup", .., "--verify"] => null,
        ["upgrade" or "patch", ..] => OtherVersion(nodes, typed.ValueOf("--to")),
        ["rollback", ..] => OtherVersion(nodes, typed.NamedVersion ?? _version),
        ["bootstrap", .., "--spec", _] when typed.Spec is { } spec =>
            Unbuilt(nodes, new ClusterPlan(spec).AllNodes) ?? Unpinned(nodes, spec) ?? Unpublished(nodes, spec)
            ?? CutOffFromOwnSite(nodes, spec) ?? NoFirstBackup(spec),
        ["apply", ..] when typed.Spec is { } spec && WasCalm && nodes.Count != new ClusterPlan(spec).AllNodes.Count() =>
            $"the cluster has {nodes.Count} machines",
        ["apply", ..] when typed.Spec is { } spec && spec.Kubernetes.Version != _version =>
            Unbuilt(nodes, new ClusterPlan(spec).AllNodes) ?? OtherVersion(nodes, spec.Kubernetes.Version),
        ["apply", ..] when typed.Spec is { } spec => Unbuilt(nodes, new ClusterPlan(spec).AllNodes),
        [WorkflowIds.WorkerAdd, ..] => Unbuilt(nodes, AddedWorker()),
        [WorkflowIds.WorkerRemove, .., var name] when Has(nodes, name) => $"'{name}' still exists",
        [WorkflowIds.MasterRemove, .., var count] when nodes.Count(scene.IsMaster) > int.Parse(count) =>
            "more masters exist",
        [WorkflowIds.MasterReplace or WorkflowIds.WorkerReplace, _, var name] when Has(Kept(nodes), name) =>
            $"'{name}' has the same machine",
        ["maintenance", .., "--now"] when WasCalm => NotRebooted(nodes),
        ["certificates", .., "--all"] when WasCalm => NotRenewed(),
        ["backup", _] when !scene.Runs.Has(WorkflowIds.Restore, WorkflowIds.Recovery, WorkflowIds.Teardown) => NoSnapshot(),
        ["restore" or "recover", ..] when !scene.Injuries.HasFresh && nodes.All(node => node.ApiServer is null) =>
            "no API server runs",
        ["undelete", _, _, DatabaseTeam.Space, ..] =>
            scene.Database.MissingData(typed.Arguments.Contains("--revert-claim")),
        ["undelete", _, _, WorstDayEvents.Space, ..] => NotUndeleted(),
        ["rotate", _, "--complete" or "--leak", ..] => OldTrust(nodes),
        ["teardown", ..] => Differences.Billed(scene).FirstOrDefault(),
        _ => null,
    };

    /// <summary>The first certificate or key of each file of trust.</summary>
    private static List<string> OldestKeys(Scene scene) =>
        [.. scene.World.Nodes().SelectMany(TrustOf).Select(pem => pem.Split("-----END")[0]).Distinct()];

    private static IEnumerable<string> TrustOf(NodeState node)
    {
        string[] files =
        [
            $"{NodePaths.KubernetesPki}/ca.crt", $"{NodePaths.KubernetesPki}/front-proxy-ca.crt", $"{NodePaths.KubernetesPki}/sa.pub",
            $"{NodePaths.EtcdPki}/ca.crt", $"{NodePaths.InfraEtcdPki}/ca.crt",
        ];
        return files.Select(node.Machine.Disk.ReadText).OfType<string>();
    }

    private string? OldTrust(IReadOnlyList<NodeState> nodes)
    {
        var aggregated = scene.World.Cluster?.Objects.Find("configmaps", "kube-system", "extension-apiserver-authentication");
        var bundles = nodes.Where(scene.IsPlanned).SelectMany(TrustOf).Append($"{aggregated?["data"]?["requestheader-client-ca-file"]}");
        return bundles.Any(bundle => _oldKeys.Exists(bundle.Contains)) ? "an old key is still trusted" : null;
    }

    private string? NotUndeleted()
    {
        var objects = scene.World.Cluster!.Objects;
        if (objects.Find("persistentvolumeclaims", WorstDayEvents.Space, WorstDayEvents.Claim) is not { } claim)
            return "the PVC is missing";
        if (objects.Find("jobs", WorstDayEvents.Space, WorstDayEvents.Job) is not null)
            return "a Job of the backup runs again";

        var isOld = _keptVolumes.DefaultIfEmpty("").Contains($"{claim["spec"]!["volumeName"]}");
        return isOld ? null : "the PVC lacks its old volume";
    }

    private static List<string> KeptVolumes(Scene scene) =>
    [
        .. from volume in scene.World.Cluster?.Objects.List("persistentvolumes") ?? []
           where $"{volume["spec"]!["claimRef"]?["name"]}" == WorstDayEvents.Claim
           select $"{volume["metadata"]!["name"]}",
    ];

    private static bool Has(IEnumerable<NodeState> nodes, string name) => nodes.Any(node => node.Name == name);

    /// <summary>The machines that were well at the start, and still exist.</summary>
    private IEnumerable<NodeState> Kept(IReadOnlyList<NodeState> nodes) =>
        nodes.Where(node => _before.Exists(old => old.Id == node.Id) && !scene.Injuries.Excuses(node));

    private IEnumerable<PlannedNode> AddedWorker()
    {
        var spec = scene.Plan.Spec;
        var workers = spec.Workers with { Count = int.Parse(typed.ValueOf("--workers")!) };
        return new ClusterPlan(spec with { Workers = workers }).WorkersOf(null).TakeLast(1);
    }

    private string? OtherVersion(IReadOnlyList<NodeState> nodes, string? version)
    {
        var owed = scene.Runs.Active.Count == 0
            ? nodes.Where(node => !scene.Injuries.Excuses(node))
            : Kept(nodes);
        foreach (var node in owed.Where(node => node.IsReady && scene.IsPlanned(node)))
        {
            if (node.Kubelet != version)
                return $"'{node.Name}' runs {node.Kubelet} instead of {version}";
            if (node.ApiServer is { } server && server != version)
                return $"'{node.Name}' runs {server} instead of {version}";
        }

        return null;
    }

    private string? Unbuilt(IReadOnlyList<NodeState> nodes, IEnumerable<PlannedNode> planned)
    {
        if (scene.Runs.Has(WorkflowIds.WorkerRemove))
            return null;
        var built = nodes.Where(node => scene.Built.Contains(node.Id)).Select(node => node.Name);
        return planned.Select(node => node.Name)
            .Except(scene.Injuries.Open.Keys)
            .Except(built)
            .Select(name => $"'{name}' has never been Ready")
            .FirstOrDefault();
    }

    private string? NotRebooted(IReadOnlyList<NodeState> nodes) => Kept(nodes)
        .Where(node => node.WaitsForReboot && node.Machine.State.BootedAt < _began && !node.IsCordoned)
        .Select(node => $"'{node.Name}' was not rebooted")
        .FirstOrDefault();

    private string? NoSnapshot()
    {
        var isDue = _savedVolume is not null && _savedVolume == scene.Database.Volume;
        if (isDue && !scene.Database.Snapshots.Except(_snapshots).Any())
            return "the database's volume has no new snapshot";

        return scene.World.World.Etcds.LastSnapshot >= _began.AddSeconds(-1) ? null : "no snapshot was taken";
    }

    private string? NotRenewed()
    {
        if (scene.World.FirstExpiry() is var (place, notAfter) && notAfter < _began.AddDays(360))
            return $"{place} was not renewed";
        return null;
    }
}
