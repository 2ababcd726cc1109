using Masterplan.Activities.Records;
using Masterplan.Activities.Steps;
using Masterplan.Host.Access;
using Masterplan.Host.Api;
using Masterplan.Host.Clusters.Operations;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Host.Pages.Forms;

/// <summary>Asks for the inputs of a user's own workflow, and starts it for a cluster.</summary>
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
        var workflow = (await context.Service<OwnWorkflows>().ListAsync(name, token)).FirstOrDefault(workflow => workflow.Id == id);
        if (workflow is null || await context.Service<ClusterRegistry>().FindAsync(name, token) is null)
            return Message.NotFound();
        if (HttpMethods.IsGet(context.Request.Method))
            return Ask(name, workflow, null, []);

        var form = await OperationPages.ReadAsync(context);
        try
        {
            var started = await OwnRunEndpoint.StartAsync(name, workflow.Read(form), context);
            return View.SeeOther($"/runs/{started.Run}", context);
        }
        catch (Exception exception) when (exception is MasterplanException or AlreadyRunningException)
        {
            return Ask(name, workflow, form, OperationPages.Faults(exception));
        }
    }

    private static IResult Ask(string cluster, OwnWorkflow workflow, FormValues? posted, IReadOnlyList<string> faults)
    {
        var fields = workflow.Fields.Append(workflow.Results).OfType<FormField>().Select(field => OperationPages.Filled(field, posted));
        var others = string.Concat(workflow.OtherClusters.Select(other => $" It also acts on cluster '{other}'."));
        return OperationPages.Show(new(new(cluster, workflow.Name), [.. fields], faults)
        {
            About = $"{workflow.Description} This workflow starts at once, without a plan.{others}",
            Button = "Start",
        });
    }
}
