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
