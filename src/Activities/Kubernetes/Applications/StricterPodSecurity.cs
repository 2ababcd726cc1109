using k8s.Models;
using Masterplan.Activities.Kubernetes.Admission;
using Masterplan.Activities.Kubernetes.Workloads;
using Masterplan.Activities.Workflows.Scopes;

namespace Masterplan.Activities.Kubernetes.Applications;

/// <summary>A stricter level leaves running pods alone, so a workload fails only when it needs its next pod.</summary>
internal static class StricterPodSecurity
{
    private static readonly (string Group, string Kind, string Template)[] Kinds =
    [
        ("apps", "Deployment", "spec.template"),
        ("apps", "StatefulSet", "spec.template"),
        ("apps", "DaemonSet", "spec.template"),
        ("batch", "CronJob", "spec.jobTemplate.spec.template"),
    ];

    /// <summary>Follows the manifests of the plan, which may correct a workload or label its namespace.</summary>
    public static async Task WarnAsync(ClusterScope scope)
    {
        var (before, after) = (scope.SpecBeforePlan?.Kubernetes.PodSecurity, scope.Plan.Spec.Kubernetes.PodSecurity);
        if (before is null || (before.Level == after.Level && !before.AllExempt().Except(after.AllExempt()).Any()))
            return;

        var (api, moment) = (await scope.AnyApiServerAsync(), FutureCluster.Now(scope));
        var spaces = moment.Over("Namespace", await api.ItemsAsync(ApiPath.List<V1Namespace>(), scope.CancellationToken));
        foreach (var (group, kind, template) in Kinds)
        {
            var present = await api.ItemsAsync(ApiPath.List($"{group}/v1", ApiPath.PluralOf(kind)), scope.CancellationToken);
            foreach (var workload in moment.Over(kind, present))
            {
                var id = FutureCluster.IdOf(workload);
                var space = spaces.Find(one => one.String("metadata.name") == id.Namespace);
                var pod = workload.Field($"{template}.spec");
                var wasAdmitted = PodStandards.Refusal(before, id.Namespace, space, pod) is null;
                if (wasAdmitted && PodStandards.Refusal(after, id.Namespace, space, pod) is { } refusal)
                    scope.Warn($"{kind} '{id.Namespace}/{id.Name}' keeps its pods, but can start no new one: it {refusal}.");
            }
        }
    }
}
