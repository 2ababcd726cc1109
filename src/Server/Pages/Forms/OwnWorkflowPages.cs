using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Catalog;
using Masterplan.Runtime.Authoring;
using Masterplan.Server.Api;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Pages.Forms;

/// <summary>A user's own workflow has a form, then a plan, and then starts its run for a cluster.</summary>
internal static class OwnWorkflowPages
{
    private const string Path = "/clusters/{name}/workflows/{id}";

    public static void MapOwnWorkflows(this IEndpointRouteBuilder app)
    {
        app.MapGet(Path, AnswerAsync).Demand(AccessRole.Operator);
        app.MapPost(Path, AnswerAsync).Audited("Start a workflow", AccessRole.Operator);
    }

    private static async Task<IResult> AnswerAsync(string name, string id, HttpContext context)
    {
        var token = context.RequestAborted;
        var workflow = await context.Service<OwnWorkflows>().FindAsync(name, id, token);
        if (workflow is null || await context.Service<ClusterRegistry>().FindAsync(name, token) is null)
            return Message.NotFound();
        if (HttpMethods.IsGet(context.Request.Method))
            return Ask(name, workflow, workflow.FieldsOf(await RunAgain.FindRunAsync(context, id)), posted: null, []);

        var form = await OperationPages.ReadAsync(context);
        if (form[OperationPages.Back].Length > 0)
            return Ask(name, workflow, workflow.FieldsOf(null), form, []);
        try
        {
            return await OperationPages.StartOrShowAsync(
                form, () => StartAsync(name, workflow, form, context), () => ShowPlanAsync(name, workflow, form, context));
        }
        catch (Exception exception) when (exception is MasterplanException or AlreadyRunningException)
        {
            return Ask(name, workflow, workflow.FieldsOf(null), form, OperationPages.Faults(exception));
        }
    }

    private static async Task<IResult> ShowPlanAsync(string cluster, OwnWorkflow workflow, FormValues form, HttpContext context)
    {
        AuditTrail.Describe($"Show the plan of '{workflow.Name}'");
        var preview = await OwnRunEndpoint.PlanAsync(cluster, workflow.Read(form), context);
        return new PlanView(new(cluster, workflow.Name), form, [], preview).Show();
    }

    private static async Task<IResult> StartAsync(string cluster, OwnWorkflow workflow, FormValues form, HttpContext context)
    {
        var started = await OwnRunEndpoint.StartAsync(cluster, workflow.Read(form), form.Answer.ShownPlan, context);
        RunOrigin.Explain(form[OperationPages.Reason]);
        return View.SeeOther($"/runs/{started.Run}", context);
    }

    private static IResult Ask(
        string cluster, OwnWorkflow workflow, IEnumerable<FormField> inputs, FormValues? posted, IReadOnlyList<string> faults)
    {
        var fields = inputs.Append(workflow.Results).OfType<FormField>().Select(field => OperationPages.Filled(field, posted));
        var others = string.Concat(workflow.OtherClusters.Select(other => $" It also acts on cluster '{other}'."));
        return OperationPages.Show(new(new(cluster, workflow.Name), [.. fields], faults) { About = workflow.Description + others });
    }
}
