using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Records;
using Masterplan.Activities.Scopes;
using Masterplan.Activities.Specs;
using Masterplan.Activities.Steps;

namespace Masterplan.Activities.Runbooks;

[Activity("Masterplan", "Actions", "Reads Kubernetes objects. The values of a Secret are left out.",
    DisplayName = "Get objects")]
public sealed class GetObjects : ObjectSelection, IPreviewed
{
    [Output(DisplayName = "Objects", IsSerializable = false, Description = "The matching objects.")]
    public Output<object> Objects { get; set; } = default!;

    [Output(DisplayName = "Names", Description = "Their names.")]
    public Output<List<string>> Names { get; set; } = default!;

    [Output(DisplayName = "Count", Description = "Their number.")]
    public Output<int> Count { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var found = await SelectAsync(scope, await scope.AnyApiServerAsync());
        var items = found.ConvertAll(one => one.Live!);
        foreach (var secret in items.Where(ManifestText.IsSecret))
        {
            // kubectl keeps a copy of the values in an annotation.
            secret.Remove("data");
            secret["metadata"]!.AsObject().Remove("annotations");
        }

        var values = new StepValues(scope.Context, scope.Cluster);
        var shown = new JsonArray([.. items.Select(item => StepValues.Map(item, values.Hide))]);
        scope.Context.Set(Objects, shown);
        scope.Context.Set(Names, found.ConvertAll(one => one.Key.Name));
        scope.Context.Set(Count, found.Count);
        return Progress.Done;
    }

    Task IPreviewed.PreviewAsync(ClusterScope scope) => AttemptAsync(scope);
}
