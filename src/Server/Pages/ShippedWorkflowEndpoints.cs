using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Runtime.Definitions;
using Masterplan.Server.Api;
using Masterplan.Server.Elsa.Definitions.Shipped;
using Masterplan.Server.SignIn;

namespace Masterplan.Server.Pages;

/// <summary>Shows how an edited workflow differs from the shipped one, and lets an admin choose.</summary>
internal static class ShippedWorkflowEndpoints
{
    public const string Base = "/shipped-workflows";

    public static void MapShippedWorkflowPage(this IEndpointRouteBuilder app)
    {
        app.MapGet(Base + "/{id}", (string id, HttpContext context) => ShowAsync(id, context, fault: null)).Demand(AccessRole.Viewer);
        app.MapPost(Base + "/{id}/take", (string id, HttpContext context, ShippedWorkflows shipped) =>
            ChooseAsync(id, context, shipped, shipped.TakeAsync)).AuditedWithId(WorkflowEndpoints.Take);
        app.MapPost(Base + "/{id}/keep", (string id, HttpContext context, ShippedWorkflows shipped) =>
            ChooseAsync(id, context, shipped, shipped.KeepAsync)).AuditedWithId(WorkflowEndpoints.Keep);
        app.MapPost(Base + "/{id}/merge", (string id, HttpContext context, ShippedWorkflows shipped) =>
            ChooseAsync(id, context, shipped, shipped.MergeAsync)).AuditedWithId(WorkflowEndpoints.Merge);
    }

    private static async Task<IResult> ChooseAsync(
        string id, HttpContext context, ShippedWorkflows shipped, Func<string, CancellationToken, Task> choose)
    {
        if (!shipped.Has(id))
            return Message.NotFound();
        try
        {
            await choose(id, context.RequestAborted);
        }
        catch (Exception exception) when (exception is DefinitionException or ConfigurationException)
        {
            return await ShowAsync(id, context, exception.Message);
        }

        return View.SeeOther($"{Base}/{id}", context);
    }

    private static async Task<IResult> ShowAsync(string id, HttpContext context, string? fault)
    {
        var shipped = context.RequestServices.GetRequiredService<ShippedWorkflows>();
        if (!shipped.Has(id))
            return Message.NotFound();
        var difference = await shipped.DifferenceAsync(id, context.User);
        var status = fault is null ? StatusCodes.Status200OK : StatusCodes.Status409Conflict;
        return View.Of<ShippedWorkflowPage>(new ShippedWorkflowView(difference, fault)).Answer(status);
    }
}

internal sealed record ShippedWorkflowView(WorkflowDifference Difference, string? Fault);
