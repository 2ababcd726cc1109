using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Nodes;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Certificates;

[Activity("Masterplan", "Certificates",
    "Lists the nodes that can get new certificates now. "
    + "Skips and reports nodes that are down, or that another run is changing.",
    DisplayName = "Choose nodes to renew")]
public sealed class ChooseNodesToRenew : ClusterActivity, IPreviewed
{
    [Output(DisplayName = "Masters", Description = "The masters' names; none if one of them was skipped.")]
    public Output<ICollection<string>> Masters { get; set; } = default!;

    [Output(DisplayName = "Workers", Description = "The workers' names.")]
    public Output<ICollection<string>> Workers { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var busy = await BusyAsync(scope);
        var built = await NodeSurvey.BuiltAsync(scope);
        var free = built.Where(node => !busy.Contains(node.Name)).ToList();
        var survey = await NodeSurvey.TakeAsync(scope, free);
        var waiting = survey.LookAgain(scope);
        if (!waiting.IsDone)
            return waiting;

        var chosen = free
            .Where(node => !survey.Away.ContainsKey(node.Name))
            .ToLookup(node => node.Role, node => node.Name);
        var hasAllMasters = chosen[NodeRole.Master].Count() == scope.Plan.Masters.Count;
        if (!hasAllMasters && !chosen.Contains(NodeRole.Worker))
        {
            return Progress.UntilCommand(
                $"No node can be renewed now. `masterplan status {scope.Cluster}` shows its nodes and runs");
        }

        survey.ReportAway(scope);
        foreach (var node in busy)
        {
            var run = node.First();
            var warning = $"Node '{node.Key}' was skipped, because run '{run}' is changing it.";
            SkippedNodes.Report(scope, [node.Key], warning);
        }

        if (!hasAllMasters)
        {
            var isHeld = scope.Plan.Masters.Any(master => busy.Contains(master.Name));
            var remedy = isHeld ? "Let that run end or cancel it" : "Bring the skipped master back or replace it";
            var warning = "No master was renewed, because a restart is safe only with all of them. "
                + $"{remedy}, then renew again.";
            SkippedNodes.Report(scope, scope.Plan.Masters.Select(master => master.Name), warning);
        }

        scope.Context.Set(Masters, hasAllMasters ? chosen[NodeRole.Master].ToList() : []);
        scope.Context.Set(Workers, chosen[NodeRole.Worker].ToList());
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => scope.TryAsync(AttemptAsync);

    /// <summary>Runs by node. A reboot changes no files, whereas a renewal would take a half-upgraded node back.</summary>
    private static async Task<ILookup<string, string>> BusyAsync(ClusterScope scope)
    {
        var busy =
            from run in await scope.OtherRunsAsync()
            from node in run.BusyNodes
            where !node.KeepsFiles
            select (Node: node.Name, Run: run.Id);
        return busy.ToLookup(pair => pair.Node, pair => pair.Run, StringComparer.Ordinal);
    }
}
