using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Kubernetes;

[Activity("Masterplan", "Kubernetes", "Waits until every member of both etcd clusters is healthy, and every API server is ready.",
    DisplayName = "Wait for control plane")]
public sealed class WaitForControlPlane : ClusterActivity, IPreviewed, ISafeguard
{
    protected override async Task<Progress> AttemptAsync(ClusterScope scope) =>
        await ObstacleAsync(scope) is { } obstacle ? Progress.NotYet(Cause.AllMasters, obstacle) : Progress.Done;

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.GateAsync(AttemptAsync);

    private static async Task<string?> ObstacleAsync(ClusterScope scope)
    {
        var faults = (await EtcdObserver.FaultsAsync(scope)).ToList();
        foreach (var master in scope.Plan.Masters)
        {
            var api = await scope.ApiServerAsync(master.Name);
            if (await api.ReadinessAsync(scope.CancellationToken) is { Error: { } error })
                faults.Add($"the API server of '{master.Name}' is not ready ({error})");
        }

        return faults.Count == 0 ? null : $"The control plane is not healthy: {string.Join("; ", faults)}";
    }
}
