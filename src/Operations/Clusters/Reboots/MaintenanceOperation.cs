using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Activities.Safeguards.Reservations;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Reboots;
using Masterplan.Operations.Runs.Goals;
using Masterplan.Rehearsal.Latencies;

[assembly: Operation(typeof(MaintenanceOperation))]

namespace Masterplan.Operations.Clusters.Reboots;

internal sealed class MaintenanceOperation : Operation
{
    public static OperationInput IgnoreWindows { get; } =
        new("IgnoreWindows", InputKind.Flag, "Reboot now, whatever the maintenance windows say.")
        {
            Option = "--now",
            Joining = Joining.SameOrNone,
        };

    public static OperationInput RetryUpdate { get; } =
        new(UpdateTrial.RetryInput, InputKind.Flag, "Also reboot into a version of Flatcar that has failed on another node.")
        {
            Option = "--retry-update",
            Joining = Joining.SameOrNone,
        };

    public override string Id => WorkflowIds.Maintenance;

    public override string Command => "maintenance";

    public override string Summary =>
        "Reboot the nodes that need a reboot, one at a time, inside the maintenance windows.";

    public override string Label => "Maintenance now";

    public override int Rank => 60;

    public override IReadOnlyList<OperationInput> Inputs => [IgnoreWindows, RetryUpdate];

    public override bool ServesAll => true;

    public override Footprint Footprint => Footprint.Routine with { Keeps = Parts.Drains };

    public override IReadOnlyList<string> Effects =>
        ["Nodes that wait for an update of their operating system are drained and rebooted one by one."];

    public override async Task CheckAsync(OperationScope scope)
    {
        var windows = (await scope.PlanAsync()).Spec.Maintenance;
        var now = scope.Get<TimeProvider>().GetUtcNow();
        var isOpen = Enum.GetValues<NodeRole>().Any(role => MaintenanceWindow.Open(windows, role, now) is not null);
        if (isOpen || scope.Input.Flag(IgnoreWindows))
            return;

        var masters = MaintenanceWindow.Next(windows, NodeRole.Master, now).Opens;
        var workers = MaintenanceWindow.Next(windows, NodeRole.Worker, now).Opens;
        var problem = $"No window is open: masters' next opens at {masters:u}, workers' at {workers:u}. "
            + "`--now` reboots outside of them.";
        throw new ConfigurationException($"The maintenance of cluster '{scope.Cluster}'", "maintenance", problem);
    }

    /// <summary>Inside the windows, a run may leave nodes for the next one.</summary>
    public override IReadOnlyList<Goal> GoalsOf(OperationScope scope) =>
        scope.Input.Flag(IgnoreWindows)
            ? [LiveGoals.OnEach(plan => plan.AllNodes, (node, token) => StillWaitingAsync(scope, node, token))]
            : [];

    public override string? ClosingText(RunSummary summary)
    {
        if (summary is { IsSuccess: true, Warnings.Count: > 0 })
            return summary.SeeWarnings;
        if (summary is not { IsSuccess: true, Changes: 0 })
            return null;

        var show = summary.Line("runs", "show", summary.Run);
        return $"No node was rebooted. A node reboots after an update of its system, in its window or with --now. Details: {show}";
    }

    public override Task<double> WaitChainAsync(OperationScope scope, IReadOnlyList<LatencyLog.Entry> waits)
    {
        var boots = waits.Where(wait => wait.Step == LatencySteps.Boot);
        return Task.FromResult(boots.Sum(wait => wait.Seconds));
    }

    public override Task<OperationPlan> PlanAsync(OperationScope scope, FormValues form)
    {
        var input = RunInput.Of(scope.Cluster, (IgnoreWindows, true));
        return Task.FromResult(new OperationPlan(this, input, Effects));
    }

    private static async Task<string?> StillWaitingAsync(OperationScope scope, INode node, CancellationToken token)
    {
        var flags = await node.InspectAsync([RebootNode.Flag], token);
        if (flags.Count == 0)
            return null;

        // A further update may arrive while the run reboots other nodes.
        var reboots = await scope.Get<ChangeLog>().TimesAsync(scope.Run, RebootNode.Reboot(node.Name), token);
        return reboots > 0 ? null : $"node '{node.Name}' still waits for its reboot";
    }
}
