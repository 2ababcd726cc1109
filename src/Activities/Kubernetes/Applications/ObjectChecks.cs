using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>
/// Finds in a preview the objects that the API server would refuse, and the pods that would not start.
/// </summary>
internal sealed class ObjectChecks(ClusterScope scope, ClusterObjects objects)
{
    /// <summary>
    /// The kinds without a namespace that other checks look up. A new cluster has no discovery.
    /// </summary>
    private static readonly string[] Global =
        ["Namespace", "PriorityClass", "StorageClass", "PersistentVolume"];

    private readonly HashSet<WorkloadId> _refused = [];

    private ClusterMoment Moment => FutureCluster.Now(scope);

    /// <summary>An operator may create its CRDs when it starts.</summary>
    private bool MayGetKinds =>
        !Moment.Unknown.IsEmpty
        || Moment.Changes("CustomResourceDefinition", "APIService")
        || Moment.Objects.Exists(
            one => PodCheck.TemplateOf(one.Content).Strings("spec.serviceAccountName").Any());

    public async Task CheckUnservedAsync(JsonObject item, string space, string owner, string unserved)
    {
        var key = ObjectKey.Of(item, space);
        if (objects.Api != EmptyApiServer.Api && KeepsSchema(key))
            Report(new(unserved), owner);

        key = Global.Contains(key.Kind) ? key with { Namespace = "" } : key;
        var desired = ClusterObjects.Normalized(item, key);
        Note(desired, await NodePortCheck.FindAsync(scope, objects.Api, desired), owner);
    }

    /// <summary>For an existing object, the desired one is the result of the API server's dry run.</summary>
    public async Task CheckAsync(JsonObject desired, FoundObject found, string owner)
    {
        var hindrance = await NodePortCheck.FindAsync(scope, objects.Api, desired);
        if (found.Live is null)
            hindrance ??= await RefusalAsync(desired, found);

        Note(desired, hindrance, owner);
    }

    /// <summary>
    /// Follows all objects of an entry, because a pod waits for its ServiceAccount or claim.
    /// </summary>
    public async Task CheckPodsAsync(IEnumerable<ObjectKey> keys, string owner, bool awaitsRollouts)
    {
        foreach (var key
            in keys.Where(key => key is { Group: "apps" or "batch" } or { Group: "", Kind: "Pod" }))
            await CheckPodsAsync(key, owner, isAwaited: awaitsRollouts && key.Id().HasRollout());
    }

    public async Task CheckPodsAsync(ObjectKey key, string owner, bool isAwaited)
    {
        var live = (await objects.FindAsync(key))?.Live;
        if (_refused.Contains(key.Id()) || (Moment.Find(key.Id())?.Content ?? live) is not { } workload)
            return;

        if (await new PodCheck(scope, objects.Api, workload, live).FindAsync() is { } hindrance)
            Report(hindrance, owner, isAwaited);
    }

    private static bool IsBuiltIn(ObjectKey key) =>
        !key.Group.Contains('.') || key.Group is "networking.k8s.io" or "rbac.authorization.k8s.io";

    private bool KeepsSchema(ObjectKey key) =>
        AdmissionTrial.HasSameServers(scope) && (IsBuiltIn(key) || !MayGetKinds);

    private void Note(JsonObject desired, Hindrance? hindrance, string owner)
    {
        FutureCluster.Of(scope)!.NoteApplied(desired);
        if (hindrance is null)
            return;

        _refused.Add(FutureCluster.IdOf(desired));
        Report(
            hindrance with { Text = $"{ManifestText.Title(desired)} is refused: {hindrance.Text}" }, owner);
    }

    /// <summary>The API server quotes the values that it refuses.</summary>
    private void Report(Hindrance hindrance, string owner, bool isAwaited = true) =>
        (hindrance with { Text = $"In {owner}: {objects.Hide(hindrance.Text)}" }).Report(scope, isAwaited);

    private async Task<Hindrance?> RefusalAsync(JsonObject desired, FoundObject found)
    {
        var (space, token) = (found.Key.Namespace, scope.CancellationToken);
        var home = ApiPath.Of<V1Namespace>(space);
        var hasHome = space.Length == 0 || await objects.Api.GetAsync(home, token) is not null;
        var willHaveHome = Moment.Find(ObjectKey.OfNamespace(space).Id()) is { } change
            ? change.Content is not null
            : hasHome;
        if (!willHaveHome && Moment.Unknown.IsEmpty)
            return new($"the namespace '{space}' does not exist");

        var isValid = hasHome && AdmissionTrial.IsValid(scope, space);
        if (!isValid && found.Key is { Group: "", Kind: "Pod" })
        {
            var present = await FutureCluster.PresentAsync(scope, objects.Api);
            if (await new PodNeeds(scope, objects.Api, desired, present).RefusalAsync(isNew: true)
                is { } refused)
                return refused;
        }

        // Validation is the same in every namespace, so 'default' stands in for a new one.
        var trial = hasHome
            ? desired
            : ClusterObjects.Normalized(desired, found.Key with { Namespace = "default" });
        var place = hasHome ? found : await objects.FindAsync(trial, "");
        if (place is not { Live: null })
            return null;

        return await AdmissionTrial.RunAsync(
            scope, objects.Api, place.Path, trial, place.HasPredecessor) switch
        {
            { } lifted when AdmissionTrial.MayBeLifted(scope, space, lifted) => null,
            { Cause: RefusalCause.Invalid } invalid => new(invalid.Text, ValidatesAlike(found.Key, invalid)),
            { Cause: RefusalCause.Forbidden or RefusalCause.Quota } forbidden when isValid =>
                new(forbidden.Text),
            { } other when isValid =>
                new(other.Text, other.Cause == RefusalCause.Policy && Moment.Objects.IsEmpty),
            _ => null,
        };
    }

    /// <summary>An earlier step may change a schema, or release a port or an address.</summary>
    private bool ValidatesAlike(ObjectKey key, TrialRefusal refusal)
    {
        if (refusal.IsOfTakenAddress)
            return Moment.Unknown.IsEmpty && !Moment.Changes("Service");

        return KeepsSchema(key);
    }
}
