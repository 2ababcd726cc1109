using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.ControlPlane.Etcd;
using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Health.Diagnosis;

/// <summary>Looks at the machines, ports and logs that the cause of a wait points to.</summary>
internal sealed class WaitDiagnosis(ClusterRegistry registry) : IWaitDiagnosis
{
    /// <summary>A silent machine alone takes 25 s.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public async Task<LostMachines?> FindLostMachinesAsync(ActivityExecutionContext context, Cause cause)
    {
        if (!Suspects.MayConcern(cause))
            return null;

        return await LookAsync(context, scope => MachineDiagnosis.FindAsync(scope, cause));
    }

    public async Task<IReadOnlyList<(string Node, string Text)>> FindBusyPortsAsync(ActivityExecutionContext context, Cause cause)
    {
        var needsEtcd = cause
            is Cause.EtcdUnhealthy or Cause.MasterAway or Cause.ApiUnavailable or Cause.UpgradeBlocked or Cause.NodeNotReady;
        if (!needsEtcd)
            return [];

        var ports = await LookAsync(context, scope => ReadPortsAsync(scope, cause));
        return ports?.ConvertAll(port => (port.Node, port.Text)) ?? [];
    }

    public async Task<string> ReadLogsAsync(ActivityExecutionContext context, Cause cause)
    {
        if (context.Activity is ObjectSelection selection)
            return await LookAsync(context, async scope => await selection.ExplainAsync(scope)) ?? "";

        var hasLogs = cause
            is Cause.NodeNotReady or Cause.EtcdUnhealthy or Cause.MasterAway or Cause.ApiUnavailable or Cause.UpgradeBlocked;
        if (!hasLogs)
            return "";

        return await LookAsync(context, async scope => await NodeLogs.ReadAsync(scope, cause)) ?? "";
    }

    private static async Task<List<BusyEtcdPort>?> ReadPortsAsync(ClusterScope scope, Cause cause)
    {
        var masters = scope.Plan.Masters.Select(master => master.Name);
        if (cause is Cause.OfNode only)
            masters = masters.Where(master => master == only.Node);

        var known = (await scope.NodesAsync()).Where(row => row.HostKey is not null).Select(row => row.Name);
        var found = await Task.WhenAll(masters.Intersect(known).Select(master => BusyEtcdPort.ReadAsync(scope, master)));
        return [.. found.SelectMany(ports => ports)];
    }

    /// <summary>Null if the look fails. The step's own message is still true without it.</summary>
    private async Task<T?> LookAsync<T>(ActivityExecutionContext context, Func<ClusterScope, Task<T?>> look)
        where T : class
    {
        if (context.Activity is not NamedClusterActivity step)
            return null;

        using var late = new CancellationTokenSource(Patience, context.GetRequiredService<TimeProvider>());
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, context.CancellationToken);
        try
        {
            var plan = await registry.PlanAsync(step.ClusterOf(context), either.Token);
            return await look(new(context, plan, either.Token));
        }
        catch (Exception exception) when (ClusterFaults.IsOfOneCluster(exception, context.CancellationToken))
        {
            return null;
        }
    }
}
