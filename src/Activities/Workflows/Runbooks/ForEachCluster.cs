using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Runbooks;

[Activity("Masterplan", "Actions",
    "Runs its body for one cluster after another. The steps in the body work on that cluster.",
    DisplayName = "For each cluster")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
[GeneralStep]
public sealed class ForEachCluster : NameLoop, IComposite
{
    [Input(DisplayName = "Names", Order = -9,
        Description = "Only these clusters, in this order, such as staging, prod-*. Empty selects all.")]
    public Input<string> Names { get; set; } = new("");

    [Input(DisplayName = "Continue past failed clusters", Order = -8, DefaultValue = false,
        Description = "A failure in the body ends only that cluster's turn. "
            + "After the last cluster, the step then takes 'Failed' if that port is connected. Locks and gates still stop the run.")]
    public override Input<bool> ContinuePastFailures { get; set; } = new(false);

    [Output(DisplayName = "Results", Description = "A list with cluster, succeeded and error for each cluster.")]
    public override Output<object> Results { get; set; } = default!;

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public override Output<string> Error { get; set; } = default!;

    IEnumerable<IActivity> IComposite.Steps => [];

    protected override string Subject => "Cluster";

    bool IComposite.Supplies(IActivity step, string input) =>
        (step, input) is (NamedClusterActivity, nameof(NamedClusterActivity.Cluster));

    ValueTask IComposite.ScheduleAsync(ActivityExecutionContext context) => ExecuteAsync(context);

    protected override async Task<List<string>> SelectAsync(ActivityExecutionContext context)
    {
        var known = await context.GetRequiredService<ClusterRegistry>().ListAsync(context.CancellationToken);
        var patterns = new ClusterPatterns(new StepValues(context, cluster: "").GetName(Names, "Names"));
        var names = known.Select(cluster => cluster.Name).ToList();
        StepInputException.ThrowIfAny(patterns.FaultsAmong(names));

        var selected = patterns.Select(names);
        var runs = context.GetService<IUsersRuns>();
        foreach (var cluster in selected.ToList())
        {
            if (runs?.RefusalOf(context, () => cluster) is not { } refusal)
                continue;
            context.AddExecutionLogEntry("Warning", $"Cluster '{cluster}' is left out. {refusal}");
            selected.Remove(cluster);
        }

        if (selected.Count == 0)
            context.AddExecutionLogEntry("Warning", "'For each cluster' found no matching cluster.");
        return selected;
    }
}
