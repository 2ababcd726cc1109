using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Runbooks;

[Activity("Masterplan", "Actions", "Selects nodes by role, pool, label, name or age.",
    DisplayName = "List nodes")]
public sealed class ListNodes : NodeSelection, IPreviewed
{
    [Output(DisplayName = "Nodes", Description = "The nodes' names.")]
    public Output<List<string>> Nodes { get; set; } = default!;

    [Output(DisplayName = "Count", Description = "The number of nodes.")]
    public Output<int> Count { get; set; } = default!;

    [Output(DisplayName = "First", Description = "The first node's name; empty when there is none.")]
    public Output<string> First { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var names = (await SelectAsync(scope)).ConvertAll(node => node.Name);
        scope.Context.Set(Nodes, names);
        scope.Context.Set(Count, names.Count);
        scope.Context.Set(First, names.FirstOrDefault(""));
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);
}
