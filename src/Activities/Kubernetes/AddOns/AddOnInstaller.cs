using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Kubernetes.AddOns;

/// <summary>
/// Applies the objects of a wanted add-on, and deletes those of an add-on that is switched off.
/// </summary>
internal static class AddOnInstaller
{
    private static readonly Progress NewKindsUnserved = Progress.NotYet("The API servers do not serve the new kinds of objects yet");

    /// <summary>The API server's words for a field that cannot change.</summary>
    private static readonly string[] OfFixedFields =
        ["immutable", "cannot change", "may not change", "may not be changed", "are forbidden"];

    private static readonly (string ApiVersion, string Plural)[] KindsOfUsers =
    [
        ("v1", "secrets"),
        ("v1", "configmaps"),
        ("v1", "persistentvolumeclaims"),
        ("v1", "services"),
        ("apps/v1", "deployments"),
        ("apps/v1", "statefulsets"),
        ("apps/v1", "daemonsets"),
        ("gateway.networking.k8s.io/v1", "gateways"),
        ("gateway.networking.k8s.io/v1", "httproutes"),
    ];

    public static async Task<Progress> AdvanceAsync(ClusterScope scope, AddOn addOn) =>
        await AdvanceAsync(scope, await scope.AnyApiServerAsync(), addOn);

    public static async Task<Progress> AdvanceAsync(ClusterScope scope, KubernetesApi api, AddOn addOn)
    {
        if (!addOn.IsWanted(scope.Plan.Spec))
            return await RemoveAsync(scope, api, addOn);
        if (!addOn.CanInstall(scope))
            return Progress.Done;

        var progress = await ApplyAsync(scope, api, addOn);
        if (progress.IsDone)
            await PendingChanges.CompleteAsync(scope, addOn.Name);
        return progress;
    }

    private static async Task<Progress> ApplyAsync(ClusterScope scope, KubernetesApi api, AddOn addOn)
    {
        var (hasNewKinds, progress) = (false, Progress.Done);
        foreach (var expected in await addOn.DesiredAsync(scope, api))
        {
            var isKind = expected["kind"]!.GetValue<string>() == "CustomResourceDefinition";
            var serving = scope.WaitWhile(hasNewKinds && !isKind, NewKindsUnserved);
            if (!serving.IsDone)
                return serving;

            var isDeleted = FutureCluster.HasDeleted(scope, FutureCluster.IdOf(expected));
            var live = isDeleted ? null : await api.GetAsync(ApiPath.Of(expected), scope.CancellationToken);
            var handover = HandoverOf(expected, live);
            TunedFields.Keep(expected, handover?.Inherited ?? live);
            if (handover is null && ObjectDrift.IsAsDesired(expected, live))
                continue;
            if (await addOn.PrepareAsync(scope, api, $"{expected["kind"]}") is { } waiting)
            {
                progress = Progress.NotYet(new Cause.PodsNotReady(), waiting);
                continue;
            }

            await WriteAsync(scope, api, addOn, expected, live, handover);
            hasNewKinds |= isKind;
        }

        return progress;
    }

    private static async Task WriteAsync(
        ClusterScope scope, KubernetesApi api, AddOn addOn, JsonObject expected, JsonObject? live, Handover? handover)
    {
        var path = ApiPath.Of(expected);
        var fields = live is null ? null : ObjectDrift.Differences(expected, live).ToList();
        NoteOverwrite(scope, addOn, expected, live);
        if (handover is not null)
        {
            await CheckAsync(scope, api, handover, expected);
            fields!.AddRange(handover.Surplus(expected));
        }

        var change = Change.Of(Verbs.Apply, Subjects.ApiPath, path) with { Fields = fields };
        await scope.ChangeAsync([change], async () =>
        {
            if (handover is not null)
                await handover.TransferAsync(api, path, scope.CancellationToken);
            await api.ApplyAsync(path, expected, scope.CancellationToken);
        });
        FutureCluster.Of(scope)?.NoteApplied(expected, isOfAddOn: true);
    }

    private static void NoteOverwrite(ClusterScope scope, AddOn addOn, JsonObject expected, JsonObject? live)
    {
        if (live is not null
            && !live.IsAppliedByUs()
            && scope.SpecBeforePlan is { } stored
            && !addOn.IsWanted(stored))
        {
            var title = ManifestText.Title(expected);
            scope.Foresee(new(LossKind.Workload, $"{title}/content", $"{title} exists, and is overwritten by the add-on {addOn.Name}."));
        }
    }

    /// <summary>
    /// What people add to an add-on's object stays, and so does their own correct copy of it.
    /// </summary>
    private static Handover? HandoverOf(JsonObject expected, JsonObject? live)
    {
        const string Successor = KubernetesApi.FieldManager;
        if (live.IsAppliedByUs())
            return Handover.Find(live, Successor, Handover.Manifests);

        return ObjectDrift.IsAsDesired(expected, live)
            ? Handover.Find(live, Successor, Handover.Manifests, Handover.Helm)
            : Handover.Find(live, Successor, Handover.Installers);
    }

    /// <summary>
    /// The predecessor's object may have another selector, for example, which nobody can change.
    /// </summary>
    private static async Task CheckAsync(
        ClusterScope scope, KubernetesApi api, Handover handover, JsonObject expected)
    {
        try
        {
            var (manager, path) = (handover.TrialManager, ApiPath.Of(expected));
            await api.ApplyAsAsync(manager, path, expected, isDryRun: true, scope.CancellationToken);
        }
        catch (KubernetesException refusal) when (refusal.Answer is var (_, reason))
        {
            // Any other refusal may be due to a field or port that the run removes first.
            if (!OfFixedFields.Any(reason.Contains))
                return;

            var advice =
                "First apply a spec that has neither the add-on nor that object, or delete the object.";
            throw new KubernetesException(
                $"An add-on cannot take over {ManifestText.Title(expected)}: {reason}. {advice}",
                isTransient: false);
        }
    }

    /// <summary>An add-on that Masterplan did not install stays.</summary>
    private static async Task<Progress> RemoveAsync(ClusterScope scope, KubernetesApi api, AddOn addOn)
    {
        // Objects are deleted in reverse, so the first one shows whether the add-on exists.
        var paths = addOn.Render(scope.Plan).Select(ApiPath.Of).ToList();
        var first = await api.GetAsync(paths[0], scope.CancellationToken);
        if (!first.IsAppliedByUs() || first!["metadata"]!["deletionTimestamp"] is not null)
            return Progress.Done;
        await addOn.GuardRemovalAsync(scope, api);
        if (await addOn.PrepareAsync(scope, api, kind: null) is { } waiting)
            return Progress.NotYet(new Cause.PodsNotReady(), waiting);

        foreach (var path in paths.AsEnumerable().Reverse())
        {
            var live = await api.GetAsync(path, scope.CancellationToken);
            if (live is null || !live.IsAppliedByUs() || await HoldsOthersAsync(scope, api, live))
                continue;

            FutureCluster.Of(scope)?.NoteDeleted(FutureCluster.IdOf(live));
            await scope.ChangeAsync(
                [Change.Of(Verbs.Delete, Subjects.ApiPath, path)],
                () => api.DeleteAsync(path, scope.CancellationToken),
                isMade => isMade);
        }

        return Progress.Done;
    }

    /// <summary>The deletion of a namespace would take a user's objects along.</summary>
    private static async Task<bool> HoldsOthersAsync(ClusterScope scope, KubernetesApi api, JsonObject live)
    {
        if ((string?)live["kind"] != "Namespace")
            return false;
        var (space, others) = ($"{live["metadata"]!["name"]}", new List<string>());
        foreach (var (version, kind) in KindsOfUsers)
        {
            var items = await api.ItemsAsync(ApiPath.List(version, kind).In(space), scope.CancellationToken);
            others.AddRange(
                items
                    .Where(item => !item.AsObject().IsAppliedByUs())
                    .Select(item => $"{kind}/{item["metadata"]!["name"]}"));
        }

        others.Remove("configmaps/kube-root-ca.crt");
        if (others.Count > 0)
        {
            var names = string.Join(", ", others);
            scope.Warn($"The namespace '{space}' stays, because it holds other objects: {names}.");
        }

        return others.Count > 0;
    }
}
