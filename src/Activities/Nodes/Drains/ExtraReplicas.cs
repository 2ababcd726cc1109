using k8s.Models;
using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Marks;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Drains;

/// <summary>One attempt of one drain: holds back a Deployment's pods until another replica serves, and adds one if there is none.</summary>
internal sealed class ExtraReplicas(ClusterScope scope, KubernetesApi api, V1Node node, LastReplicas last)
{

    private readonly DrainRecords _records = scope.Service<DrainRecords>();
    private readonly string _name = node.Name();
    private readonly CancellationToken _token = scope.CancellationToken;
    private IReadOnlyList<V1Node> _nodes = [];

    /// <summary>The Deployments that have a surge pod for this drain.</summary>
    public HashSet<WorkloadId> Raised { get; } = [];

    public static Change Adding(WorkloadId id) =>
        Change.Of(Verbs.ScaleUp, id.Kind, $"{id.Namespace}/{id.Name}");

    public static Change Removing(WorkloadId id) =>
        Change.Of(Verbs.ScaleBack, id.Kind, $"{id.Namespace}/{id.Name}");

    public static Task RestoreAsync(ClusterScope scope, KubernetesApi api, ExtraReplica extra) =>
        scope.ChangeAsync(
            [Removing(extra.Workload)],
            () => scope.Service<DrainRecords>().RestoreAsync(scope.Cluster, api, extra, scope.CancellationToken));

    /// <summary>Returns the workloads whose pods must not be evicted yet, each with the reason.</summary>
    public async Task<IReadOnlyDictionary<WorkloadId, string>> AdvanceAsync(IReadOnlyList<V1Pod> leaving)
    {
        var extras = await AdoptAsync();
        var own = extras.Where(extra => extra.Node == _name).ToList();
        var guarded = GuardedAmong(leaving);
        var workloads = await ReadNamespacesOfAsync(guarded.Concat(own.Select(extra => extra.Workload)));

        foreach (var extra in own)
        {
            if (HasLeft(extra, leaving, workloads.GetValueOrDefault(extra.Workload)))
                await RestoreAsync(scope, api, extra);
        }

        var held = new Dictionary<WorkloadId, string>();
        _nodes = guarded.Count == 0 ? [] : await api.NodesAsync(_token);
        foreach (var workload in guarded.Select(workloads.GetValueOrDefault).OfType<Workload>())
        {
            var extra = extras.Find(extra => extra.Workload == workload.Id);
            if (await HoldAsync(workload, extra) is { } reason)
                held[workload.Id] = reason;
        }

        return held;
    }

    private async Task<Dictionary<WorkloadId, Workload>> ReadNamespacesOfAsync(IEnumerable<WorkloadId> ids)
    {
        var workloads = new Dictionary<WorkloadId, Workload>();
        foreach (var space in ids.Select(id => id.Namespace).Distinct())
        {
            foreach (var workload in await Workload.ReadAsync(api, space, _token))
                workloads[workload.Id] = workload;
        }

        return workloads;
    }

    /// <summary>Undoes what ended runs have left. The drains of active runs share their surge pods.</summary>
    private async Task<List<ExtraReplica>> AdoptAsync()
    {
        var extras = await _records.ReplicasAsync(scope.Cluster, _token);
        if (extras.All(extra => extra.Run == scope.Run))
            return [.. extras];

        var others = await scope.OtherRunsAsync();
        var active = others.Select(run => run.Id).Append(scope.Run).ToList();
        var byReservation = extras.ToLookup(extra => active.Contains(extra.Run));
        foreach (var left in byReservation[false])
            await RestoreAsync(scope, api, left);

        return [.. byReservation[true]];
    }

    /// <summary>A pod that is not ready serves nobody, so its eviction leaves no gap.</summary>
    private List<WorkloadId> GuardedAmong(IEnumerable<V1Pod> leaving)
    {
        if (!scope.Plan.Spec.Maintenance.ExtraReplicas || !node.IsReady())
            return [];

        var serving = leaving
            .Where(pod => pod.Metadata.DeletionTimestamp is null && Workload.IsReady(pod))
            .Select(WorkloadId.Of);
        return [.. serving.Where(id => id.Kind == WorkloadId.Deployment && !IsGivenUp(id)).Distinct()];
    }

    /// <summary>
    /// The ReplicaSet must have seen the eviction before it shrinks, or it would delete the new pod. Its replacement of the evicted pod
    /// proves that, and is the first to go.
    /// </summary>
    private static bool HasLeft(ExtraReplica extra, IEnumerable<V1Pod> leaving, Workload? workload)
    {
        var here = leaving.Where(pod => WorkloadId.Of(pod) == extra.Workload).ToList();
        var isReplaced = workload is null || workload.Pods.Count >= workload.Replicas;
        var areEvicted = here.TrueForAll(pod => pod.Metadata.DeletionTimestamp is not null);
        return here.Count == 0 || (isReplaced && areEvicted);
    }

    private async Task<string?> HoldAsync(Workload workload, ExtraReplica? extra)
    {
        var rules = new DrainForecast(scope.Plan, [_name]);
        var isOwn = extra?.Node == _name;
        if (rules.Exemption(workload) is not null || workload.Budgets.Count > 1)
        {
            if (isOwn)
                await RestoreAsync(scope, api, extra!);
            return null;
        }

        if (extra is null)
            return await BeginAsync(workload);
        if (isOwn && !await KeepRaisedAsync(extra))
            return Awaited(workload);
        if (workload.Budget?.AllowsNow == false || !await IsServedElsewhereAsync(workload))
            return await WaitAsync(workload, isOwn ? extra : null);

        AwaitedWorkloads.TimerOf(scope.Context, workload.Id).Reset();
        if (isOwn)
            Raised.Add(workload.Id);
        return null;
    }

    private async Task<string?> BeginAsync(Workload workload)
    {
        var hasRoom = NodeFit.HasRoom(workload, _nodes, _name);
        if (workload.Budget is { DemandsAll: true } blocking)
        {
            var canHelp = blocking.AllowsWithOneMore && hasRoom;
            return canHelp ? await AddAsync(workload) : null;
        }

        if (workload.Budget?.KeepsOneOf(workload.Replicas) == true || await IsServedElsewhereAsync(workload))
            return null;
        if (await last.IsAcceptedAsync(workload.Id))
            return null;
        if (!hasRoom && !Elsewhere(workload).Any(pod => pod.Spec.NodeName is not null))
            return null;

        // A replica that an earlier drain has evicted may still be starting.
        if (Elsewhere(workload).Any())
            return await WaitAsync(workload, null);

        return await AddAsync(workload);
    }

    private async Task<string> AddAsync(Workload workload)
    {
        var extra = new ExtraReplica(workload.Id, scope.Run, _name, RaisedField.ForOneMore(workload));
        if (_records.TryAdd(scope.Cluster, extra))
            await RaiseAsync(extra);
        return Awaited(workload);
    }

    private async Task RaiseAsync(ExtraReplica extra)
    {
        try
        {
            await scope.ChangeAsync([Adding(extra.Workload)], async () =>
            {
                foreach (var field in extra.Fields)
                    await field.RaiseAsync(api, _token);
            });
        }
        catch (OperationCanceledException)
        {
            // The cleanup of a cancelled parent may have dropped the reservation before the number was raised.
            _records.TryAdd(scope.Cluster, extra);
            throw;
        }

        _records.Save(scope.Cluster, extra with { IsMade = true });
    }

    /// <summary>False if it had to raise a number. One reset may be a coincidence; a second one is a controller.</summary>
    private async Task<bool> KeepRaisedAsync(ExtraReplica extra)
    {
        if (!extra.IsMade)
        {
            await RaiseAsync(extra);
            return false;
        }

        foreach (var field in extra.Fields)
        {
            if (await field.ResetByAsync(api, _token) is not { } managers)
                continue;

            if (extra.Resets > 0)
            {
                await RestoreAsync(scope, api, extra);
                throw new ReplicasResetException(ResetText(extra, field, managers));
            }

            var again = extra with { IsMade = false, Resets = 1 };
            _records.Save(scope.Cluster, again);
            await RaiseAsync(again);
            return false;
        }

        return true;
    }

    private string ResetText(ExtraReplica extra, RaisedField field, IReadOnlyList<string> managers)
    {
        var names = string.Join("', '", managers);
        var who = managers.Count == 0 ? "an unknown field manager" : $"the field manager '{names}'";
        var what = field.Name == RaisedField.Replicas ? "its replicas" : $"the {field.Name} of its autoscaler";

        return $"{extra.Workload} needs a surge pod for the drain of '{_name}', but {who} has reset {what} twice. "
            + "Its pod was not evicted.";
    }

    private async Task<string?> WaitAsync(Workload workload, ExtraReplica? extra)
    {
        var waited = AwaitedWorkloads.TimerOf(scope.Context, workload.Id).Measure();
        var minutes = scope.Plan.Spec.Maintenance.ExtraReplicaMinutes;
        var patience = TimeSpan.FromMinutes(minutes) + TimeSpan.FromSeconds(MinReadySeconds(workload));
        if (waited < patience)
            return Awaited(workload);

        var objection = await last.ObjectAsync(workload.Id);
        if (extra is not null)
            await RestoreAsync(scope, api, extra);
        if (objection is not null)
            throw objection;

        AwaitedWorkloads.TimerOf(scope.Context, workload.Id).Reset();
        scope.Context.Set(GivenUpAt(workload.Id), _name);
        scope.Warn($"No other replica of {workload.Id} was ready after {minutes} min{Cause(workload)}. "
            + $"The drain of '{_name}' continues without one.");

        // The next attempt sees the budget without the surge pod.
        return Awaited(workload);
    }

    private bool IsGivenUp(WorkloadId id) => scope.Context.Get(GivenUpAt(id)) is not null;

    private static StepProperty<string> GivenUpAt(WorkloadId id) => new($"ReplicaGivenUp {id}");

    private string Awaited(Workload workload) =>
        $"{workload.Id} waits for a ready replica on another node{Cause(workload)}";

    private string Cause(Workload workload) =>
        StartObstacles.Of(Elsewhere(workload)) is { } obstacle ? $" ({obstacle})" : "";

    /// <summary>Pods on nodes that Masterplan has cordoned are about to be evicted too.</summary>
    private IEnumerable<V1Pod> Elsewhere(Workload workload) =>
        workload.Pods.Where(pod => pod.Spec.NodeName != _name && !HasOurCordon(pod.Spec.NodeName));

    private bool HasOurCordon(string name) =>
        _nodes.Any(other => other.Name() == name && other.GetAnnotation(Cordon.Annotation) is not null);

    private static int MinReadySeconds(Workload workload) =>
        (int?)workload.Deployment!["spec"]!["minReadySeconds"] ?? 0;

    private async Task<bool> IsServedElsewhereAsync(Workload workload)
    {
        var ready = Elsewhere(workload).Where(Workload.IsReady).ToList();
        var available = (int?)workload.Deployment!["status"]?["availableReplicas"] ?? 0;
        if (ready.Count == 0)
            return false;

        var readyOnDrainedNodes = workload.Pods.Count(Workload.IsReady) - ready.Count;
        if (MinReadySeconds(workload) > 0 && available <= readyOnDrainedNodes)
            return false;

        var space = workload.Id.Namespace;
        foreach (var service in await api.ItemsAsync(ApiPath.List<V1Service>(space), _token))
        {
            var selector = service["spec"]?["selector"] as JsonObject;
            var selected = ready.FindAll(pod => selector?.Count > 0 && LabelRules.HaveAll(pod.Metadata.Labels, selector));
            if (selected.Count == 0 || $"{service["spec"]!["type"]}" == "ExternalName")
                continue;

            if (!await HasEndpointAsync(service, selected))
                return false;
        }

        return true;
    }

    private async Task<bool> HasEndpointAsync(JsonObject service, List<V1Pod> pods)
    {
        var path = ApiPath.List<V1EndpointSlice>(pods[0].Namespace()).WithLabels($"kubernetes.io/service-name={Workload.NameOf(service)}");
        var slices = await api.ItemsAsync(path, _token);

        return slices
            .SelectMany(slice => slice["endpoints"] as JsonArray ?? [])
            .Where(endpoint => (bool?)endpoint?["conditions"]?["ready"] != false)
            .Any(endpoint => pods.Exists(pod => pod.Name() == $"{endpoint?["targetRef"]?["name"]}"));
    }
}
