using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Runbooks;

/// <summary>A step that selects Kubernetes objects of one kind.</summary>
[FlowNode(StepVerdict.Done, IMayFail.Port)]
[GeneralStep]
public abstract class ObjectSelection : ClusterActivity, IMayFail
{
    private const int MostSelected = 500;

    [Required]
    [Input(DisplayName = "Kind", Order = -9,
        Description = "As kubectl takes it: Deployment, pods or certificates.cert-manager.io.")]
    public Input<string> Kind { get; set; } = default!;

    [Input(DisplayName = "Namespace", Order = -8, Description = "Empty is 'default', and * is all namespaces.")]
    public Input<string> Namespace { get; set; } = new("");

    [Input(DisplayName = "Object name", Order = -7, Description = "Only the object with this name.")]
    public Input<string> ObjectName { get; set; } = new("");

    [Input(DisplayName = "Label", Order = -6, Description = "A label selector, such as app=shop.")]
    public Input<string> Label { get; set; } = new("");

    [Input(DisplayName = "Field", Order = -5, Description = "A field selector, such as status.phase=Failed.")]
    public Input<string> Field { get; set; } = new("");

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    private protected bool HasFilter(ActivityExecutionContext context) =>
        new[] { ObjectName, Label, Field }.Any(input => !string.IsNullOrWhiteSpace(context.Get(input)));

    /// <summary>Says why the step's wait does not end. Empty if nothing was found.</summary>
    internal async Task<string> ExplainAsync(ClusterScope scope)
    {
        var api = await scope.AnyApiServerAsync();
        if ((await SelectAsync(scope, api)).Find(one => IsAwaited(scope, one.Live!)) is not { } awaited)
            return "";

        var trouble = await new ObjectTrouble(api, scope.CancellationToken).ReadAsync(awaited.Live!);
        return new StepValues(scope.Context, scope.Cluster).Hide(trouble);
    }

    private protected virtual bool IsAwaited(ClusterScope scope, JsonObject live) => live.Field("metadata.deletionTimestamp") is not null;

    private protected async Task<List<FoundObject>> SelectAsync(ClusterScope scope, KubernetesApi api)
    {
        var found = await ReadAsync(scope, api).Take(MostSelected + 1).ToListAsync(scope.CancellationToken);
        if (found.Count > MostSelected)
            throw new StepInputException($"More than {MostSelected} objects match. Narrow the selection.");

        return found;
    }

    private protected async IAsyncEnumerable<FoundObject> ReadAsync(ClusterScope scope, KubernetesApi api)
    {
        var values = new StepValues(scope.Context, scope.Cluster);
        var kind = await ObjectKind.FindAsync(api, values.GetName(Kind, "Kind"), scope.CancellationToken);
        var space = values.GetName(Namespace, "Namespace") switch
        {
            "" => "default",
            "*" when Namespace.IsWritten() && scope.Context.Get(Namespace)!.Trim() == "*" => "",
            "*" => throw new StepInputException("Only the workflow itself can select all namespaces."),
            var named => named,
        };

        var name = values.GetName(ObjectName, "Object name");
        var fields = values.GetSelector(Field, "Field");
        if (name.Contains(','))
            throw new StepInputException("'Object name' takes one name, without a comma.") { Input = "Object name" };
        if (name.Length > 0)
            fields = $"metadata.name={name},{fields}".TrimEnd(',');

        var path = kind.PathIn(space).WithLabels(values.GetSelector(Label, "Label")).WithFields(fields);
        await foreach (var item in api.PagesAsync(path, scope.CancellationToken, size: 500))
            yield return kind.Describe(item);
    }
}
