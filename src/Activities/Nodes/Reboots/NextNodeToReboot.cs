using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Nodes.Reboots;

[Activity("Masterplan", "Clusters",
    "Finds the next node that needs a reboot and whose window is open long enough. "
    + "Skips and reports nodes that are down, or whose update has failed on another node.",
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
        var runs = await scope.OtherRunsAsync();
        var busy = runs.SelectMany(run => run.BusyNodes).Select(node => node.Name).ToList();
        var built = await NodeSurvey.BuiltAsync(scope);
        var nodes = built.Where(node => !busy.Contains(node.Name)).ToList();
        var survey = await SurveyAsync(scope, nodes);
        var waiting = scope.Wait(() => WaitForAnswers(scope, survey, built));
        if (!waiting.IsDone)
            return waiting;

        var rows = await scope.Registry.NodesAsync(scope.Cluster, scope.CancellationToken);
        var expected = scope.Tempo.ToReal(Expected(rows));
        var due = nodes.FindAll(node => survey.NeedReboot.Contains(node.Name));
        var stopped = await FailedUpdates.StoppedAsync(scope, due, survey);
        due.RemoveAll(node => stopped.ContainsKey(node.Name));
        var sparedMasters = 0;
        if (survey.IsMasterAway(scope.Plan))
            sparedMasters = due.RemoveAll(node => node.Role == NodeRole.Master);

        if (due.Find(node => HasRoom(scope, node.Role, expected)) is { } next)
            return Found(scope, next.Name, next.Role);

        survey.ReportAway(scope);
        foreach (var group in stopped.GroupBy(node => node.Value, node => node.Key))
            SkippedNodes.Report(scope, group, $"{group.Key.Describe()} {UpdateTrial.Advice(scope.Cluster)}");

        if (sparedMasters > 0)
        {
            var masters = scope.Plan.Masters.Select(master => master.Name);
            SkippedNodes.Report(scope, masters, "No master is rebooted while another one is away.");
        }

        if (due.Count > 0)
            ReportLeft(scope, due, expected);

        return Found(scope, "", NodeRole.Worker);
    }

    private static Progress WaitForAnswers(ClusterScope scope, NodeSurvey survey, IReadOnlyList<PlannedNode> built)
    {
        var waiting = survey.LookAgain(scope);
        if (!waiting.IsDone)
            return waiting;

        // A run that skips every node would succeed without having done anything.
        if (built.Count > 0 && built.All(node => survey.Away.ContainsKey(node.Name)))
            return Progress.NotYet(new Cause.NodeUnreachable(built[0].Name), $"No node answers. {survey.Away[built[0].Name]}");

        return Progress.Done;
    }

    private static void ReportLeft(ClusterScope scope, IEnumerable<PlannedNode> left, TimeSpan expected)
    {
        var names = string.Join(", ", left.Select(node => node.Name));
        var minutes = Math.Ceiling(expected.TotalMinutes);
        var reason = $"a node takes about {minutes} min, and no window is open that long";
        scope.Context.AddExecutionLogEntry("Warning", $"Left for the next window: {names}: {reason}. {Opening(scope)}");
    }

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

        var halfWindow = (window.Closes - window.Opens).Ticks / 2;
        var longest = Math.Max(halfWindow, Unmeasured.Ticks);
        var needed = TimeSpan.FromTicks(Math.Min(expected.Ticks, longest));
        return window.HasRoom(now, needed);
    }

    /// <summary>In the cloud's time.</summary>
    private static TimeSpan Expected(IReadOnlyList<NodeRow> nodes) =>
        nodes.Max(row => row.RebootMinutes) is { } minutes ? TimeSpan.FromMinutes(minutes) : Unmeasured;

    /// <summary>A node that is not Ready counts as away: its pods would not end, and nothing would prove its reboot.</summary>
    private static async Task<NodeSurvey> SurveyAsync(ClusterScope scope, IReadOnlyList<PlannedNode> nodes)
    {
        if (await scope.FindApiServerAsync() is not { } api)
        {
            const string Reason = "No API server is ready, so no node is rebooted.";
            return new(scope.Plan.Masters.ToDictionary(master => master.Name, _ => Reason), []);
        }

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
        var masters = MaintenanceWindow.Next(windows, NodeRole.Master, now);
        var workers = MaintenanceWindow.Next(windows, NodeRole.Worker, now);
        return $"Masters' next opens at {masters.Opens:u}, workers' at {workers.Opens:u}.";
    }
}
