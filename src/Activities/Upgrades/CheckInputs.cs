using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Clusters",
    "Checks the values that later steps need, so that a workflow with a bad input stops before its first change.",
    DisplayName = "Check inputs")]
public sealed class CheckInputs : DurableActivity, IUnplanned
{
    [Input(DisplayName = "Clusters", Description = "The names of clusters that must exist, separated by commas.")]
    public Input<string> Clusters { get; set; } = new("");

    [Input(DisplayName = "Duration", Description = "A duration, as 2h. Empty is not checked.")]
    public Input<string> Duration { get; set; } = new("");

    protected override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var registry = context.GetRequiredService<ClusterRegistry>();
        var faults = new List<ConfigurationFault>();
        foreach (var name in Names(context.Get(Clusters)))
        {
            if (await registry.FindAsync(name, cancellationToken) is null)
                faults.Add(new("clusters", $"No cluster is called '{name}'."));
        }

        if (context.Get(Duration) is { Length: > 0 } text && DurationText.Parse(text) is null)
            faults.Add(new("duration", $"'{text}' is not a duration. Write it as 90s, 1h30m or 2d."));

        if (faults.Count > 0)
            throw new ConfigurationException("The workflow's input", faults);

        return Progress.Done;
    }

    private static string[] Names(string? list) =>
        string.IsNullOrEmpty(list) ? [] : list.Split(',', StringSplitOptions.TrimEntries);
}
