namespace Masterplan.Activities.Lifecycle;

[Activity("Masterplan", "Clusters", "Lists the workers that other runs have added meanwhile. Waits while a run is still adding some.",
    DisplayName = "Find added workers")]
public sealed class FindAddedWorkers : ClusterActivity
{
    [Input(DisplayName = "Known", Description = "The names of the workers that the cluster had when this run began.")]
    public Input<List<string>> Known { get; set; } = new(new List<string>());

    [Output(DisplayName = "Added", Description = "The names of the other workers.")]
    public Output<ICollection<string>> Added { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        if ((await scope.OtherRunsAsync()).FirstOrDefault(run => run.Workflow == WorkflowIds.WorkerAdd) is { } adding)
            return Progress.NotYet($"Run '{adding.Id}' is adding workers");
        var workers = (await NodeSurvey.BuiltAsync(scope)).Where(node => node.Role == NodeRole.Worker).Select(node => node.Name);
        scope.Context.Set(Added, workers.Except(scope.Context.Get(Known) ?? []).ToList());
        return Progress.Done;
    }
}
