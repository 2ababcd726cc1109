using Masterplan.Host.Elsa.Definitions.Shipped;

namespace Masterplan.Host.Pages;

/// <summary>Shows how an edited workflow differs from the shipped one, and lets an admin choose.</summary>
internal static class ShippedWorkflowPage
{
    private const string Base = "/shipped-workflows";

    public static void MapShippedWorkflowPage(this IEndpointRouteBuilder app)
    {
        app.MapGet(Base + "/{id}", (string id, HttpContext context) => ShowAsync(id, context, fault: null)).Demand(AccessRole.Viewer);
        app.MapPost(Base + "/{id}/take", (string id, HttpContext context, ShippedWorkflows shipped) =>
            ChooseAsync(id, context, shipped, shipped.TakeAsync)).AuditedWithId(WorkflowEndpoints.Take);
        app.MapPost(Base + "/{id}/keep", (string id, HttpContext context, ShippedWorkflows shipped) =>
            ChooseAsync(id, context, shipped, shipped.KeepAsync)).AuditedWithId(WorkflowEndpoints.Keep);
    }

    public static async Task<PageSection> NoticesAsync(ShippedWorkflows shipped) =>
        new("workflow-updates", Html.Each(await shipped.OfferedAsync(), id => Html.Of($"""
            <p class="notice">{WorkflowLine.Notice(id)} <a href="{Base}/{id}">Compare and choose</a></p>
            """)));

    private static async Task<IResult> ChooseAsync(
        string id, HttpContext context, ShippedWorkflows shipped, Func<string, CancellationToken, Task> choose)
    {
        if (!shipped.Has(id))
            return LivePage.Missing(context);
        try
        {
            await choose(id, context.RequestAborted);
        }
        catch (DefinitionException exception)
        {
            return await ShowAsync(id, context, exception.Message);
        }

        context.Response.Headers.Location = $"{Base}/{id}";
        return Results.StatusCode(StatusCodes.Status303SeeOther);
    }

    private static async Task<IResult> ShowAsync(string id, HttpContext context, string? fault)
    {
        var shipped = context.RequestServices.GetRequiredService<ShippedWorkflows>();
        if (!shipped.Has(id))
            return LivePage.Missing(context);
        var registry = context.RequestServices.GetRequiredService<IActivityRegistry>();
        var difference = WorkflowDifference.Of(await shipped.CompareAsync(id), registry);
        var line = difference.Workflow;
        var alert = fault is null ? Html.Empty : Html.Of($"<p class=\"error\" role=\"alert\">{fault}</p>");
        var notice = line.IsOffered ? Html.Of($"<p class=\"notice\">{WorkflowLine.Notice(id)}</p>") : Html.Empty;
        var edit = line.Edit == WorkflowEdit.None ? Html.Empty : Html.Of($"{Choices(line, context.User)}{Parts(difference)}");
        var body = Html.Of($"""
            <main id="main" tabindex="-1">
            <h1>Workflow {id}</h1>
            {alert}{notice}
            <p>{line.Situation} <a href="/studio/workflows/definitions/{id}/edit">Open it in Studio</a></p>
            {edit}
            </main>
            """);
        context.Response.Headers.CacheControl = "no-store";
        return HtmlPage.Of(context, $"Workflow {id}", body.Text, status: fault is null ? 200 : StatusCodes.Status409Conflict);
    }

    private static Html Choices(WorkflowLine line, ClaimsPrincipal user)
    {
        if (!user.IsAtLeast(AccessRole.Admin))
            return Html.Of($"<p class=\"quiet\">An admin can choose between the versions.</p>");
        var take = Choice(line, "take", "Take the shipped version", "Yours stays in the history, and runs under way keep theirs.");
        var keep = Choice(line, "keep", "Keep your version", "The notice returns when a release changes the workflow again.");
        return Html.Of($"<div class=\"choices\">{take}{(line.IsOffered ? keep : Html.Empty)}</div>");
    }

    private static Html Choice(WorkflowLine line, string name, string label, string about) => Html.Of($"""
        <form method="post" action="{Base}/{line.Workflow}/{name}">
        <button aria-describedby="about-{name}">{label}</button> <span id="about-{name}" class="quiet">{about}</span></form>
        """);

    private static Html Parts(WorkflowDifference difference)
    {
        if (difference.Parts.Count == 0)
            return Html.Of($"<p>{WorkflowDifference.NoParts}</p>");
        return Html.Of($"""
            <table class="difference">
            <thead><tr><th scope="col">Setting<th scope="col">Your version {difference.YourVersion}<th scope="col">Shipped version</tr>
            </thead>{Html.Each(difference.Parts, Part)}
            </table>
            """);
    }

    private static Html Part(PartDifference part) => Html.Of($"""
        <tbody><tr><th scope="rowgroup" colspan="3">{part.Part} <span class="quiet">{part.Remark}</span></tr>
        {Html.Each(part.Settings, Setting)}</tbody>
        """);

    private static Html Setting(SettingDifference setting) => Html.Of($"""
        <tr><th scope="row">{setting.Setting}<td class="yours">{setting.Yours}<td class="shipped">{setting.Shipped}</tr>
        """);
}
