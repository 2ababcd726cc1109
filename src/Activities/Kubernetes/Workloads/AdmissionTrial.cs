using System.Net;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Workloads;

internal enum RefusalCause
{
    Invalid,
    Forbidden,
    Quota,
    Policy,
    Other,
}

internal sealed record TrialRefusal(RefusalCause Cause, string Text)
{
    public bool IsOfTakenAddress => Text.Contains("already allocated", StringComparison.Ordinal);
}

/// <summary>Asks the API server with dryRun whether it would create an object.</summary>
internal static class AdmissionTrial
{
    private static readonly string[] DecidingKinds =
    [
        "ServiceAccount", "LimitRange", "ResourceQuota", "PriorityClass", "RuntimeClass",
        "MutatingWebhookConfiguration", "MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding",
        "ValidatingWebhookConfiguration", "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding",
    ];

    /// <summary>
    /// Whether the API servers have the minor version and the settings of now at this step.
    /// </summary>
    public static bool HasSameServers(ClusterScope scope)
    {
        if (scope.SpecBeforePlan?.Kubernetes is not { } now)
            return false;

        var then = scope.Plan.Spec.Kubernetes;
        var before = new ClusterSpec { Kubernetes = now with { Version = then.Version } };
        return KubernetesVersion.Parse(now.Version).Minor == KubernetesVersion.Parse(then.Version).Minor
            && SpecChanges.Between(before, before with { Kubernetes = then }).Count == 0;
    }

    /// <summary>Whether admission in this namespace still decides as it does now.</summary>
    public static bool IsValid(ClusterScope scope, string space)
    {
        var moment = FutureCluster.Now(scope);
        var near = moment.Objects.Select(change => change.Id)
            .Where(id => id.Namespace == space || id.Namespace is "");
        return moment.Unknown.IsEmpty
            && moment.Find(new("Namespace", "", space)) is null
            && !near.Any(id => DecidingKinds.Contains(id.Kind))
            && HasSameServers(scope);
    }

    /// <summary>
    /// Whether the plan has deleted a Service, policy or user of a quota that may cause the refusal.
    /// </summary>
    public static bool MayBeLifted(ClusterScope scope, string space, KubernetesException refusal) =>
        FutureCluster.Of(scope) is not null
        && refusal.Answer is var (status, text)
        && MayBeLifted(scope, space, new TrialRefusal(CauseOf(status, text), text));

    public static bool MayBeLifted(ClusterScope scope, string space, TrialRefusal refusal)
    {
        var deleted =
            FutureCluster.Now(scope).Objects.Where(one => one.Content is null).Select(one => one.Id);
        return refusal.Cause switch
        {
            RefusalCause.Quota => deleted.Any(id => id.Namespace == space),
            RefusalCause.Invalid =>
                refusal.IsOfTakenAddress && deleted.Any(id => id.Kind is "Service" or "Namespace"),
            _ =>
                deleted.Any(id => DecidingKinds.Contains(id.Kind) && (id.Namespace == space || id.Namespace is "")),
        };
    }

    /// <summary>
    /// An apply would be checked as an update of the predecessor, so its successor is tried as a creation.
    /// </summary>
    public static async Task<TrialRefusal?> RunAsync(
        ClusterScope scope, KubernetesApi api, string path, JsonObject item, bool hasPredecessor = false)
    {
        try
        {
            var token = scope.CancellationToken;
            if (hasPredecessor)
                await api.ValidateAsNewAsync(path, item, token);
            else
                await api.ApplyAsAsync(KubernetesApi.FieldManager, path, item, isDryRun: true, token);

            return null;
        }
        catch (KubernetesException refusal) when (refusal.Answer is var (status, text))
        {
            return new(CauseOf(status, text), text);
        }
    }

    /// <summary>
    /// Webhooks and policies choose their own status, so only the API server's words identify them.
    /// </summary>
    private static RefusalCause CauseOf(HttpStatusCode status, string text)
    {
        return status switch
        {
            _ when Says("does not support dry run") => RefusalCause.Other,
            _ when Says("denied the request") || Says("denied request") => RefusalCause.Policy,
            _ when Says("exceeded quota") => RefusalCause.Quota,
            HttpStatusCode.BadRequest or HttpStatusCode.UnprocessableEntity => RefusalCause.Invalid,
            HttpStatusCode.Forbidden => RefusalCause.Forbidden,
            _ => RefusalCause.Other,
        };

        bool Says(string words) => text.Contains(words, StringComparison.Ordinal);
    }
}
