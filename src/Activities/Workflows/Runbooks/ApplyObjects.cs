using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Kubernetes;
using Masterplan.Activities.Kubernetes.Applications;
using Masterplan.Activities.Nodes.Commands;
using Masterplan.Activities.Workflows.Scopes;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Runtime.Authoring.Verdicts;

namespace Masterplan.Activities.Workflows.Runbooks;

[Activity("Masterplan", "Actions",
    "Creates or changes Kubernetes objects with server-side apply. Fields that the manifest omits stay.",
    DisplayName = "Apply objects")]
[FlowNode(StepVerdict.Done, IMayFail.Port)]
[GeneralStep]
public sealed class ApplyObjects : ClusterActivity, IPreviewed, IOnlyChanges, IMayFail
{
    internal const string Owner = "the workflow";

    [Required]
    [Input(DisplayName = "Manifest", Order = -9, UIHint = InputUIHints.MultiLine,
        Description = "YAML or JSON. Its strings may contain ${secret:NAME} and ${input:NAME}.")]
    public Input<string> Manifest { get; set; } = default!;

    [Input(DisplayName = "Namespace", Order = -8, Description = "For objects without one; empty is 'default'.")]
    public Input<string> Namespace { get; set; } = new("");

    [Input(DisplayName = "Remove null fields", Order = -7, DefaultValue = false,
        Description = "A field, label or annotation with the value null is removed from the object. This does not apply inside lists.")]
    public Input<bool> RemoveNullFields { get; set; } = new(false);

    [Output(DisplayName = "Error", Description = IMayFail.AboutError)]
    public Output<string> Error { get; set; } = default!;

    protected override async Task<Progress> AttemptAsync(ClusterScope scope)
    {
        var values = new StepValues(scope.Context, scope.Cluster);
        var space = values.GetName(Namespace, "Namespace") is { Length: > 0 } named ? named : "default";
        var items = Read(scope.Context, values);
        var objects = new ClusterObjects(scope, await scope.AnyApiServerAsync()) { Hide = values.Hide };
        try
        {
            foreach (var item in ClusterObjects.InOrder(items))
            {
                if (await objects.FindAsync(item, space) is { } found)
                    await ApplyAsync(scope, objects, item, found);
                else
                    await objects.ApplyUnservedAsync(item, space, Owner);
            }

            var keys = items.Select(item => ObjectKey.Of(item, space));
            await scope.ForecastAsync(() => objects.Checks.CheckPodsAsync(keys, Owner, awaitsRollouts: false));
        }
        catch (MasterplanException refusal) when (refusal is KubernetesException or ApplicationFailedException)
        {
            // The API server quotes the values that it refuses.
            var message = values.Hide(refusal.Message);
            throw refusal.IsTransient ? new KubernetesException(message, true) : new RunbookException(message);
        }

        return Progress.Done;
    }

    /// <summary>With a shared field manager, each step would remove the fields of the others.</summary>
    private static string ManagerOf(ActivityExecutionContext context)
    {
#if ELSA
        var workflow = context.WorkflowExecutionContext.Workflow.Identity.DefinitionId;
#else
        var workflow = context.WorkflowExecutionContext.DefinitionId;
#endif
        return $"workflow-{CommandUnit.IdOf(workflow, context.Activity.Id)}";
    }

    private async Task ApplyAsync(ClusterScope scope, ClusterObjects objects, JsonObject item, FoundObject found)
    {
        var nulls = scope.Context.Get(RemoveNullFields) ? NullFields.Extract(item) : [];

        // In a plan, an earlier step may be the one that sets the field.
        var mayBeSet = nulls.Count > 0 && scope.PlannedChanges.Count > 0;
        await objects.ApplyAsync(item, found, ManagerOf(scope.Context), Owner, isChanged: true);
        if (!mayBeSet && !NullFields.AreIn(nulls, found.Live))
            return;

        var change = ObjectKey.Of(item, "").ChangeBy(Verbs.Update, Owner);
        await scope.ChangeAsync([change], () => objects.Api.PatchAsync(found.Path, nulls, scope.CancellationToken));
    }

    /// <summary>References are expanded after parsing, so a value can add no field.</summary>
    private List<JsonObject> Read(ActivityExecutionContext context, StepValues values)
    {
        var (items, faults) = ManifestText.ReadContent(context.Get(Manifest)!);
        if (items.Count + faults.Count == 0)
            faults.Add("The manifest has no object.");
        if (Manifest.IsWritten() && items.Select(ManifestText.Title).Any(StepValues.NamesSecret))
            faults.Add("The name of an object appears in journals, so it cannot take a secret.");

        StepInputException.ThrowIfAny(faults);
        if (!Manifest.IsWritten())
            return items;

        var manifest = new ManifestValues(values.ValueOf);
        return items.ConvertAll(item => manifest.Expand(item)!.AsObject());
    }
}
