using Masterplan.Activities.Kubernetes;

namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Clusters",
    "Finds the next node that needs a reboot and whose window is open long enough. Skips and reports nodes that are away.",
    DisplayName = "Next node to reboot")]
public sealed class NextNodeToReboot : ClusterActivity, IPreviewed
{
    /// <summary>Used until a reboot of the cluster was measured.</summary>
    private static readonly TimeSpan Unmeasured = TimeSpan.FromMinutes(10);

    [Input(DisplayName = "Ignore windows", Description = "Reboots now, also outside the windows.", DefaultValue = false)]
    public Input<bool> IgnoreWindows { get; set; } = new(false);

    [Output(DisplayName = "Next", Description = "The node's name; empty when there is none.")]
    public Output<string> Next { get; set; } = default!;

    [Output(DisplayName = "Is master", Description = "Whether it is a master.")]
    public Output<bool> IsMaster { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var busy = (await scope.OtherRunsAsync()).SelectMany(run => run.BusyNodes).Select(node => node.Name).ToList();
        var nodes = (await NodeSurvey.BuiltAsync(scope)).Where(node => !busy.Contains(node.Name)).ToList();
        var survey = await SurveyAsync(scope, nodes);
        if (survey.LookAgain(scope) is { } waiting)
            return waiting;

        var expected = scope.Tempo.ToReal(Expected(await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken)));
        var due = nodes.FindAll(node => survey.NeedReboot.Contains(node.Name));
        var sparedMasters = survey.IsMasterAway(scope.Plan) ? due.RemoveAll(node => node.Role == NodeRole.Master) : 0;
        if (due.Find(node => HasRoom(scope, node.Role, expected)) is { } next)
            return Found(scope, next.Name, next.Role);

        survey.ReportAway(scope);
        if (sparedMasters > 0)
            scope.Context.AddExecutionLogEntry("Warning", "No master is rebooted while another one is away.");
        var left = due.ConvertAll(node => node.Name);
        if (left.Count > 0)
            scope.Context.AddExecutionLogEntry("Warning", $"Left for the next window: {string.Join(", ", left)}: a "
                + $"node takes about {Math.Ceiling(expected.TotalMinutes)} min, and no window is open that long. {Opening(scope)}");
        return Found(scope, "", NodeRole.Worker);
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);

    private Progress Found(ClusterScope scope, string node, NodeRole role)
    {
        scope.Context.Set(Next, node);
        scope.Context.Set(IsMaster, role == NodeRole.Master);
        return Progress.Done;
    }

    /// <summary>A measured time counts for half of the window at most, so that the next reboot can correct it.</summary>
    private bool HasRoom(ClusterScope scope, NodeRole role, TimeSpan expected)
    {
        var now = scope.Clock.GetUtcNow();
        if (scope.Context.Get(IgnoreWindows))
            return true;
        if (MaintenanceWindow.Open(scope.Plan.Spec.Maintenance, role, now) is not { } window)
            return false;
        var longest = Math.Max((window.Closes - window.Opens).Ticks / 2, Unmeasured.Ticks);
        return window.HasRoom(now, TimeSpan.FromTicks(Math.Min(expected.Ticks, longest)));
    }

    /// <summary>In the cloud's time.</summary>
    private static TimeSpan Expected(IReadOnlyList<NodeRow> nodes) =>
        nodes.Max(row => row.RebootMinutes) is { } minutes ? TimeSpan.FromMinutes(minutes) : Unmeasured;

    /// <summary>A node that is not Ready counts as away: its pods would not end, and nothing would prove its reboot.</summary>
    private static async Task<NodeSurvey> SurveyAsync(ClusterScope scope, IReadOnlyList<PlannedNode> nodes)
    {
        if (await scope.FindApiServerAsync() is not { } api)
            return new(scope.Plan.Masters.ToDictionary(master => master.Name, _ => "No API server is ready, so no node is rebooted."), []);
        var registered = await api.NodesAsync(scope.CancellationToken);
        var unready = registered.Unready(nodes.Select(node => node.Name))
            .ToDictionary(node => node.Name, node => $"It is not Ready ({node.Why}).", StringComparer.Ordinal);
        var survey = await NodeSurvey.TakeAsync(scope, nodes.Where(node => !unready.ContainsKey(node.Name)));
        return survey with { Away = unready.Concat(survey.Away).ToDictionary(StringComparer.Ordinal) };
    }

    private static string Opening(ClusterScope scope)
    {
        var windows = scope.Plan.Spec.Maintenance;
        var now = scope.Clock.GetUtcNow();
        return $"Masters' next opens at {MaintenanceWindow.Next(windows, NodeRole.Master, now).Opens:u}, workers' "
            + $"at {MaintenanceWindow.Next(windows, NodeRole.Worker, now).Opens:u}.";
    }
}

[Activity("Masterplan", "Nodes", "Reboots a node that needs it, and waits until all its units run again.", DisplayName = "Reboot node")]
public sealed class RebootNode : NodeActivity, IPreviewed
{
    /// <summary>update-engine creates it when a new version waits for a reboot. It is in memory, so a boot clears it.</summary>
    public const string Flag = "/run/reboot-required";

    private const string BootIdPath = "/proc/sys/kernel/random/boot_id";
    private const string BootBefore = "BootBefore";

    /// <summary>The kubelet delays a shutdown while it ends its pods. Meanwhile, logind refuses another reboot.</summary>
    private static readonly NodeCommand IsShuttingDown = new(
        "busctl", "get-property", "org.freedesktop.login1", "/org/freedesktop/login1", "org.freedesktop.login1.Manager",
        "PreparingForShutdown");

    protected override async Task<Progress> AttemptAsync(ClusterScope scope, string name)
    {
        await using var node = await scope.OpenAsync(name);
        var boot = (await node.MustRunAsync(scope.CancellationToken, "cat", BootIdPath)).Trim();
        if ((await node.InspectAsync([Flag], scope.CancellationToken)).Count > 0)
            return await RebootAsync(scope, node, boot);
        if (await StoppedAsync(scope, node) is { } stopped)
            return Progress.NotYet($"Node '{name}' has booted; {stopped} is not active yet");
        return await HasReportedAsync(scope, name, boot) ? Progress.Done
            : Progress.NotYet($"Node '{name}' has booted; its kubelet has not reported since");
    }

    async Task IPreviewed.PreviewAsync(ClusterScope scope)
    {
        await using var node = await scope.OpenAsync(NodeOf(scope));
        if ((await node.InspectAsync([Flag], scope.CancellationToken)).Count == 0)
            return;

        await scope.ListAsync(Reboot(node.Name));
        scope.Preview!.Part<AssumedFiles>().Remove(node.Name, [Flag]);
    }

    private static Change Reboot(string node) => new(ChangeKind.Restart, $"{node}: reboot");

    /// <summary>Stores the boot id first, so that a repeat knows whether the node has rebooted.</summary>
    private static async Task<Progress> RebootAsync(ClusterScope scope, INode node, string boot)
    {
        if (scope.Context.GetProperty<string>(BootBefore) is not { } before)
        {
            scope.Context.SetProperty(BootBefore, boot);
            return Progress.NotYet($"Node '{node.Name}' is about to reboot", TimeSpan.Zero);
        }

        if (before != boot)
            throw new NodeException($"Node '{node.Name}' has rebooted (boot {boot} after {before}) and asks for "
                + $"another reboot: {Flag} exists. Look at `journalctl -u update-engine` there, then retry the step.", isTransient: false);
        if ((await node.RunAsync(IsShuttingDown, scope.CancellationToken)).Output.Trim() != "b true")
        {
            if (await LastApiServer.ObstacleAsync(scope, node.Name) is { } needed)
                return needed;
            await scope.ChangeAsync([Reboot(node.Name)],
                () => node.MustRunAsync(scope.CancellationToken, "systemctl", "reboot"));
        }

        return Progress.NotYet($"Node '{node.Name}' is rebooting", TimeSpan.FromSeconds(5));
    }

    private static async Task<string?> StoppedAsync(ClusterScope scope, INode node)
    {
        var units = (await scope.ConfigurationAsync(node.Name)).Units.Select(unit => unit.Name).ToList();
        return (await node.InactiveAsync(units, scope.CancellationToken)) is [var first, ..] ? first : null;
    }

    /// <summary>Until the node's lease expires, the API may report its state from before the reboot.</summary>
    private static async Task<bool> HasReportedAsync(ClusterScope scope, string name, string boot) =>
        (await (await scope.AnyApiServerAsync()).NodeAsync(name, scope.CancellationToken))?.Status?.NodeInfo?.BootID == boot;
}

[Activity("Masterplan", "Clusters",
    "Finds the clusters with an open maintenance window and a node that waits for a reboot. Skips clusters with a conflicting run.",
    DisplayName = "Find open windows")]
public sealed class FindOpenWindows : FindClusters
{
    private protected override string Workflow => WorkflowIds.Maintenance;

    /// <summary>A run without need would keep people from starting theirs.</summary>
    protected override async Task<bool> IsDueAsync(ActivityExecutionContext context, ClusterPlan plan, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        if (Enum.GetValues<NodeRole>().All(role => MaintenanceWindow.Open(plan.Spec.Maintenance, role, now) is null))
            return false;
        var scope = new ClusterScope(context, plan, cancellationToken);
        foreach (var node in await NodeSurvey.BuiltAsync(scope))
        {
            // The run reports a node that does not answer. Stopping at the first one keeps a silent cluster from delaying the others.
            var survey = await NodeSurvey.TakeAsync(scope, [node]);
            if (survey.NeedReboot.Count > 0)
                await AwaitedReboot.NoteAsync(scope, node.Name);
            if (survey is { Away.Count: > 0 } or { NeedReboot.Count: > 0 })
                return true;
        }

        await AwaitedReboot.NoteAsync(scope, node: null);
        return false;
    }
}
