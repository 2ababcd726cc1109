using Masterplan.Activities.Clusters.Records;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Operations.Clusters.Workers;
using Masterplan.Runtime.Authoring.State;
using Masterplan.Runtime.Runs;
using Masterplan.Server.Elsa.Requests;
using Masterplan.Server.Pages.Clusters;

namespace Masterplan.Server.Pages.Forms;

/// <summary>Leads from an ended run to the form of its workflow, and fills that form with the run's inputs.</summary>
internal static class RunAgain
{
    private const string Query = "again";

    /// <summary>Null if the cluster has no form for the run's workflow.</summary>
    public static async Task<string?> PathAsync(WorkflowInstance run, string cluster, OwnWorkflows own, CancellationToken token)
    {
        // That form names one worker, so it would propose another removal.
        if (run.DefinitionId == WorkflowIds.WorkerRemove && RunInput.Of(run).Text(WorkerRemoveOperation.Nodes).Length == 0)
            return null;

        var page = Operation.Find(run.DefinitionId)?.Page;
        if (page is null && await own.FindAsync(cluster, run.DefinitionId, token) is not null)
            page = $"workflows/{Uri.EscapeDataString(run.DefinitionId)}";

        return page is null ? null : $"{ClusterPath.Below(cluster, page)}?{Query}={Uri.EscapeDataString(run.Id)}";
    }

    /// <summary>Null unless the request names a run of this workflow.</summary>
    public static async Task<WorkflowInstance?> FindRunAsync(HttpContext context, string workflow)
    {
        var id = context.Request.Text(Query);
        if (id is null)
            return null;

        var run = await context.Service<IWorkflowInstances>().FindAsync(id, context.RequestAborted);
        return run?.DefinitionId == workflow ? context.User.Shown(run) : null;
    }

    /// <summary>A field that is no input stays empty, such as the typed name of a teardown.</summary>
    public static FormField Filled(FormField field, Operation operation, WorkflowInstance run)
    {
        var input = operation.Inputs.FirstOrDefault(one => one.Label is not null && one.FormName == field.Name);
        var values = RunInput.Of(run);
        if (input is null || !input.Matters(values.Text(input)))
            return field;

        return OperationPages.WithValue(field, input.Kind == InputKind.Flag ? "true" : values.Text(input));
    }
}
