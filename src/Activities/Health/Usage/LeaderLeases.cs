using k8s.Models;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Nodes.Files;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Usage;

/// <summary>A master renews the leases of the controller manager and of the scheduler.</summary>
internal static class LeaderLeases
{
    private const int UsualSeconds = 15;

    /// <summary>A leader renews its lease every two seconds.</summary>
    private static readonly TimeSpan Renewal = TimeSpan.FromSeconds(3);

    public static async Task<TrafficPath[]> TestAsync(UsageProbe probe) =>
    [
        await TestAsync(probe, StaticPods.ControllerManager),
        await TestAsync(probe, StaticPods.Scheduler),
    ];

    /// <summary>Null if the lease is sound. A successor needs up to one term after its end.</summary>
    public static string? FaultOf(JsonNode? lease, ClusterPlan plan, string component, DateTimeOffset now)
    {
        if (RenewalOf(lease) is not { } renewed)
            return "has no holder";

        var holder = lease.String("spec.holderIdentity");
        var machine = holder.Split('_', '.')[0];
        if (holder.Length > 0 && plan.Masters.All(master => master.Name != machine))
            return $"is held by '{holder}', which is on no master";

        var kubernetes = plan.Spec.Kubernetes;
        var own = component == StaticPods.Scheduler ? kubernetes.Scheduler : kubernetes.ControllerManager;
        var mayBeLonger = own.Flags.ContainsKey("leader-elect-lease-duration") || own.Files.Count > 0;
        var seconds = Math.Max(UsualSeconds, lease.Integer("spec.leaseDurationSeconds") ?? 0);
        if (seconds > UsualSeconds && !mayBeLonger)
            return $"is held by '{holder}' for {seconds} s instead of {UsualSeconds} s";

        var age = (now - renewed).Duration();
        return age.TotalSeconds > 2.0 * seconds ? $"is not renewed by its holder '{holder}'" : null;
    }

    private static DateTimeOffset? RenewalOf(JsonNode? lease) =>
        (DateTimeOffset?)lease.Field("spec.renewTime");

    private static Task<TrafficPath> TestAsync(UsageProbe probe, string component)
    {
        var path = UsageProbe.PathTo(component, UsageKinds.Leader);
        var url = ApiPath.Of<V1Lease>("kube-system", component);
        var (plan, clock) = (probe.Scope.Plan, probe.Scope.Clock);
        return probe.TryAsync(
            ReadAsync,
            error => path.Unknown($"The lease of {component} could not be read: {error.Text}."));

        async Task<TrafficPath> ReadAsync(CancellationToken token)
        {
            var first = await probe.Api.GetAsync(url, token);
            if (FaultOf(first, plan, component, clock.GetUnshiftedNow()) is null)
                return path;

            // A renewal counts whatever the two clocks say.
            await probe.WaitAsync(Renewal, token);
            var second = await probe.Api.GetAsync(url, token);
            var renewed = RenewalOf(second) == RenewalOf(first) ? null : RenewalOf(second);
            return FaultOf(second, plan, component, renewed ?? clock.GetUnshiftedNow()) is { } fault
                ? path.Failed($"No {component} works, so new pods do not start. Its lease {fault}.")
                : path;
        }
    }
}
