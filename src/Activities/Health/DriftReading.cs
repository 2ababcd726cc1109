using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Usage;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Health;

/// <summary>How the cloud, the add-ons and the nodes differ from what Masterplan has made, and the mistakes in users' objects.</summary>
internal sealed record DriftReading
{
    private static readonly ApiPath Slices = ApiPath.List<V1EndpointSlice>("default").WithLabels("kubernetes.io/service-name=kubernetes");

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public Observed<CloudState> Cloud { get; init; }

    public Observed<IReadOnlyList<ChangedObject>> Objects { get; init; }

    /// <summary>The EndpointSlices through which pods reach the API.</summary>
    public Observed<IReadOnlyList<JsonObject>> ApiSlices { get; init; }

    public Observed<IReadOnlyList<IngressConflict>> IngressConflicts { get; init; }

    public Observed<IReadOnlyList<UnservedObject>> Unserved { get; init; }

    public Observed<IReadOnlyList<UnboundClaim>> UnboundClaims { get; init; }

    public Observed<IReadOnlyList<ObjectReport>> Reports { get; init; }

    /// <summary>Only the nodes that answer over SSH.</summary>
    public IReadOnlyList<NodeInspection> Nodes { get; init; } = [];

    public IReadOnlyList<OwnedItem> Pending { get; init; } = [];

    /// <summary>
    /// A run has stopped halfway, or has just begun, and may be the cause of any difference.
    /// </summary>
    public bool IsBesideRun { get; init; }

    /// <summary>The nodes are inspected once the other readings over SSH have ended.</summary>
    public static async Task<DriftReading> ReadAsync(
        ClusterScope scope,
        ClusterObserver observer,
        ClusterSnapshot snapshot,
        Task<ClusterSnapshot> overSsh,
        Task<Observed<IReadOnlyList<V1Pod>>> pods)
    {
        var runs = await ChangingRunsAsync(scope);
        if (runs.Find(run => !run.IsQuiet) is { } working)
        {
            var reason = $"Nothing is compared while run '{working.Id}' changes the cluster.";
            var nodes =
                snapshot.Built.Select(node => new NodeInspection(node.Name, new(null, reason), new(null, reason)));
            return new()
            {
                Cloud = new(null, reason), Objects = new(null, reason), ApiSlices = new(null, reason), Nodes = [.. nodes],
                IngressConflicts = new(null, reason), UnboundClaims = new(null, reason), Reports = new(null, reason),
                Unserved = new(null, reason),
            };
        }

        var pending = await PendingChanges.ReadAsync(scope);
        var cloud = ReadCloudAsync(scope, observer.Api, snapshot);
        var objects = observer.ReadApiAsync("The objects of the add-ons", ChangedObject.FindAllAsync);
        return new()
        {
            Pending = pending,
            IngressConflicts = await observer.ReadApiAsync("The Ingresses", IngressConflict.FindAllAsync),
            Unserved = await observer.ReadApiAsync("The objects that add-ons serve", UnservedObjects.FindAllAsync),
            UnboundClaims = await observer.ReadApiAsync("The PVCs", UnboundClaim.FindAllAsync),
            Reports = await ReadReportsAsync(observer, snapshot, await pods),
            Nodes = await NodeInspection.ReadAllAsync(scope, await overSsh),
            Cloud = await cloud,
            Objects = await objects,
            ApiSlices = await observer.ReadApiAsync(
                "The API's endpoints", (own, api) => api.ItemsAsync(Slices, own.CancellationToken)),
            IsBesideRun = runs.Count > 0 || await ChangingRunsAsync(scope) is not [],
        };
    }

    /// <summary>Precedes the storing of the scope's spec. A new cluster has no current one.</summary>
    public static async Task ExpectChangesAsync(ClusterScope scope, ClusterSpec? current)
    {
        var changed = ItemsOf(scope.Plan).ToHashSet();
        if (current is not null)
            changed.SymmetricExceptWith(ItemsOf(new(current)));
        if (changed.Count > 0)
            await PendingChanges.AddAsync(scope, changed);
    }

    private static IEnumerable<OwnedItem> ItemsOf(ClusterPlan plan) =>
    [
        .. from owner in plan.Groups
           from rule in owner.Rules
           select new OwnedItem(owner.Name, rule.Description),
        .. from addOn in AddOn.All
           where addOn.IsWanted(plan.Spec)
           from item in addOn.Render(plan)
           select new OwnedItem(addOn.Name, ApiPath.Of(item)),
    ];

    private static async Task<Observed<IReadOnlyList<ObjectReport>>> ReadReportsAsync(
        ClusterObserver observer, ClusterSnapshot snapshot, Observed<IReadOnlyList<V1Pod>> pods)
    {
        if (pods.Value is null)
            return new(null, pods.Reason) { IsError = pods.IsError };

        var nodes = snapshot.Nodes.Value!.Values.Where(node => node.IsReady() && !snapshot.IsAbsent(node.Name())).ToList();
        return await observer.ReadApiAsync("The cluster's objects", (own, api) => ObjectReports.FindAllAsync(own, api, nodes, pods.Value));
    }

    private static async Task<Observed<CloudState>> ReadCloudAsync(
        ClusterScope scope, KubernetesApi? api, ClusterSnapshot snapshot)
    {
        if (snapshot.Instances.Value is null)
            return new(null, snapshot.Instances.Reason);

        return await Observed.ReadAsync(
            scope, "The cloud's resources", Patience, own => CloudState.ReadAsync(own, api, snapshot));
    }

    private static async Task<List<ActiveRun>> ChangingRunsAsync(ClusterScope scope) =>
    [
        .. from run in await scope.ActiveRunsAsync()
           where run.Footprint.Reach is Reach.Disruptive or Reach.Alone or Reach.Final
           select run,
    ];
}
