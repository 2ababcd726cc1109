using Masterplan.Activities.Workflows.Runbooks;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Operations.Clusters.Runbooks;

/// <summary>Gives Elsa's HTTP requests the secrets of their run's cluster.</summary>
internal sealed class StepSecrets : IStepSecrets
{
    public string Expand(ActivityExecutionContext context, string text) => ValuesOf(context).Expand(text);

    public Func<string, string> MaskOf(ActivityExecutionContext context) => ValuesOf(context).Hide;

    private static StepValues ValuesOf(ActivityExecutionContext context)
    {
        var cluster = Turn.ClusterOf(context) ?? context.GetWorkflowInput<string>(RunInput.ClusterName);
        if (string.IsNullOrEmpty(cluster))
            throw new StepInputException("Secrets belong to a cluster, so the run needs the input 'Cluster'.");

        return new(context, cluster);
    }
}
