using System.Collections.Immutable;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Workloads;

/// <summary>Collects what the steps of a preview would have done in Kubernetes by now.</summary>
internal sealed class FutureCluster
{
    private ImmutableList<FutureObject> _objects = [];
    private ImmutableHashSet<WorkloadId> _deleted = [];
    private ImmutableHashSet<string> _unknown = [];
    private ImmutableDictionary<(string Node, bool IsNew), bool> _cordons =
        ImmutableDictionary<(string, bool), bool>.Empty;

    private Task<PresentCluster>? _present;

    /// <summary>The plan whose labels and taints the nodes have got.</summary>
    public ClusterPlan? Labelled { get; set; }

    /// <summary>Null in a run.</summary>
    public static FutureCluster? Of(ClusterScope scope) => scope.Assumed<FutureCluster>();

    public static bool HasChanged(ClusterScope scope, string kind) => Of(scope) is not null && Now(scope).Changes(kind);

    public static ClusterMoment Now(ClusterScope scope)
    {
        var (preview, own) = (scope.Preview!, Of(scope)!);
        var names = preview.AllNodes.ToList();
        var cordons = own._cordons.Where(one => one.Key.IsNew == scope.IsAssumed(one.Key.Node));
        return new(preview.Plan)
        {
            Labelled = own.Labelled,
            New = [.. names.Where(scope.IsAssumed).Select(preview.Plan.FindNode).OfType<PlannedNode>()],
            Gone = [.. names.Where(name => preview.IsGone(ResourceKinds.Instance, name))],
            Cordons = cordons.ToDictionary(one => one.Key.Node, one => one.Value),
            Objects = own._objects,
            Unknown = preview.NotPreviewed.IsEmpty ? own._unknown : own._unknown.Add(ClusterMoment.Anywhere),
        };
    }

    public static void NoteCordon(ClusterScope scope, string node, bool isSet)
    {
        var machine = (node, scope.IsAssumed(node));
        ImmutableInterlocked.Update(ref Of(scope)!._cordons, all => all.SetItem(machine, isSet));
    }

    /// <summary>It is read once for a plan, and only if the plan moves or creates pods.</summary>
    public static Task<PresentCluster> PresentAsync(ClusterScope scope, KubernetesApi api) =>
        Of(scope)!._present ??= ReadAsync(scope, api);

    public void NoteApplied(JsonObject item, bool isOfAddOn = false) => Add(new(IdOf(item), item, isOfAddOn));

    public void NoteDeleted(WorkloadId id)
    {
        Add(new(id, null));
        ImmutableInterlocked.Update(ref _deleted, all => all.Add(id));
    }

    /// <summary>Whether today's object is gone by now, alone or with its namespace. False in a run.</summary>
    public static bool HasDeleted(ClusterScope scope, WorkloadId id) =>
        Of(scope)?._deleted.Overlaps([id, new("Namespace", "", id.Namespace)]) == true;

    /// <summary>For a chart or a command, whose changes a plan cannot see.</summary>
    public void NoteUnknown(string space = ClusterMoment.Anywhere) =>
        ImmutableInterlocked.Update(ref _unknown, all => all.Add(space));

    public static WorkloadId IdOf(JsonObject item) =>
        new(item.String("kind"), item.String("metadata.namespace"), item.String("metadata.name"));

    private static async Task<PresentCluster> ReadAsync(ClusterScope scope, KubernetesApi api)
    {
        var present = await PresentCluster.ReadAsync(api, scope.CancellationToken);
        return present with { Types = await scope.Cloud.InstanceTypes.ListAsync(scope.CancellationToken) };
    }

    private void Add(FutureObject change) =>
        ImmutableInterlocked.Update(ref _objects, all => all.Add(change));
}

/// <summary>The content is null if the run deletes the object.</summary>
internal sealed record FutureObject(WorkloadId Id, JsonObject? Content, bool IsOfAddOn = false);

/// <summary>How the cluster differs from the present one, at one step of a run.</summary>
internal sealed record ClusterMoment(ClusterPlan Plan)
{
    public const string Anywhere = "*";

    public ClusterPlan? Labelled { get; init; }

    /// <summary>The nodes with a new machine, which may have the name of a present one.</summary>
    public IReadOnlyList<PlannedNode> New { get; init; } = [];

    public HashSet<string> Gone { get; init; } = [];

    /// <summary>False for a node that the run has uncordoned.</summary>
    public Dictionary<string, bool> Cordons { get; init; } = [];

    /// <summary>In the order of the run.</summary>
    public ImmutableList<FutureObject> Objects { get; init; } = [];

    /// <summary>The namespaces with changes that the plan cannot see.</summary>
    public ImmutableHashSet<string> Unknown { get; init; } = [];

    /// <summary>Passing troubles of nodes are over.</summary>
    public bool IsDone { get; init; }

    public ClusterMoment Settled() => this with { IsDone = true, Cordons = [] };

    public bool Knows(string space) => !Unknown.Contains(space) && !Unknown.Contains(Anywhere);

    public bool Changes(params string[] kinds) => Objects.Exists(change => kinds.Contains(change.Id.Kind));

    public FutureObject? Find(WorkloadId id) => Objects.FindLast(change => change.Id == id);

    /// <summary>The items of a list have no field kind.</summary>
    public List<JsonObject> Over(string kind, IEnumerable<JsonObject> present)
    {
        var all = present.ToDictionary(
            item => FutureCluster.IdOf(item) with { Kind = kind }, JsonObject? (item) => item);
        foreach (var change in Objects)
        {
            if (change.Id.Kind == kind)
                all[change.Id] = change.Content;
            else if (change is { Id.Kind: "Namespace", Content: null })
                all = all.Where(one => one.Key.Namespace != change.Id.Name).ToDictionary();
        }

        return [.. all.Values.OfType<JsonObject>()];
    }
}
