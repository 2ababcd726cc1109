using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Json;

namespace Masterplan.Activities.Upgrades;

[Activity("Masterplan", "Clusters",
    "Checks the values that later steps need, so that a workflow with a bad input stops before its first change.",
    DisplayName = "Check inputs")]
public sealed class CheckInputs : DurableActivity, IPreviewed
{
    [Input(DisplayName = "Values", Description = "An object with the workflow's inputs.", UIHint = InputUIHints.MultiLine)]
    public Input<object> Values { get; set; } = new("{}");

    [Input(DisplayName = "Clusters", Description = "The fields that must name an existing cluster, separated by commas.")]
    public Input<string> Clusters { get; set; } = new("");

    [Input(DisplayName = "Durations", Description = "The fields that must be a duration or empty, separated by commas.")]
    public Input<string> Durations { get; set; } = new("");

    [Output(DisplayName = "Checked", Description = "The same object.")]
    public Output<object> Checked { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(
        ActivityExecutionContext context, CancellationToken cancellationToken)
    {
        var registry = context.GetRequiredService<ClusterRegistry>();
        var values = JsonSerializer.SerializeToNode(context.Get(Values)) as JsonObject ?? [];
        var faults = new List<ConfigurationFault>();
        foreach (var field in Names(context.Get(Clusters)))
        {
            if (await registry.FindAsync($"{values[field]}", cancellationToken) is null)
                faults.Add(new(field, $"No cluster is called '{values[field]}'."));
        }

        foreach (var field in Names(context.Get(Durations)))
        {
            if ($"{values[field]}" is { Length: > 0 } text && DurationText.Parse(text) is null)
                faults.Add(new(field, $"'{text}' is not a duration. Write it as 90s, 1h30m or 2d."));
        }

        if (faults.Count > 0)
            throw new ConfigurationException("The workflow's input", faults);

        context.Set(Checked, context.Get(Values));
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope.Context, scope.CancellationToken);

    private static string[] Names(string? list) =>
        (list ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
