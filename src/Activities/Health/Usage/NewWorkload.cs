using k8s.Models;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.AddOns;
using Masterplan.Activities.Kubernetes.Admission;

namespace Masterplan.Activities.Health.Usage;

/// <summary>An ordinary Deployment and its pod are admitted.</summary>
internal static class NewWorkload
{
    private const string Name = "masterplan-dry-run";

    public static Task<TrafficPath> TestAsync(UsageProbe probe)
    {
        const string Symptom = "A dry run of a workload in the namespace 'default'";
        var path = UsageProbe.PathTo("", UsageKinds.Creation);
        return probe.TryAsync(CreateAsync, error => error.Judge(path, $"{Symptom} fails"));

        async Task<TrafficPath> CreateAsync(CancellationToken token)
        {
            try
            {
                foreach (var item in ObjectsOf(probe))
                    await probe.Api.ValidateAsNewAsync(item.Path, item.Content, token);

                return path;
            }
            catch (KubernetesException refusal) when (Refusals.IsDecision(refusal))
            {
                return path.Skipped($"{Symptom} is refused: {UsageError.Of(refusal).Text}.");
            }
        }
    }

    /// <summary>The probe's pod meets the strictest Pod Security Standard.</summary>
    private static (string Path, JsonObject Content)[] ObjectsOf(UsageProbe probe)
    {
        var objects = AddOn.Named(TrafficProbeAddOn.Id).Render(probe.Scope.Plan);
        var deployment = objects.Single(item => item.String("kind") == "DaemonSet");
        deployment["kind"] = "Deployment";
        deployment["metadata"] = new JsonObject { ["name"] = Name };

        var pod = deployment.Field("spec.template")!.DeepClone().AsObject();
        (pod["apiVersion"], pod["kind"]) = ("v1", "Pod");
        pod["metadata"]!["name"] = Name;
        return
        [
            (ApiPath.Of<V1Deployment>("default", Name), deployment),
            (ApiPath.Of<V1Pod>("default", Name), pod),
        ];
    }
}
